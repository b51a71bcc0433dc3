package io.highwater.tiering.store;

import java.io.IOException;

/** The store works, and does not have the object. */
public final class MissingObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    MissingObjectException(String location) {
        super(location + " does not exist");
    }
}
