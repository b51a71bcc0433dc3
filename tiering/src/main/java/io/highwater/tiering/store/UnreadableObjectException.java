package io.highwater.tiering.store;

import java.io.IOException;

/** The store works, and cannot give the right bytes of one object. Trying again does not help. */
public class UnreadableObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    protected UnreadableObjectException(String message) {
        super(message);
    }
}
