package io.highwater.broker.backup.store;

import java.io.IOException;

/** The store works, and an object is not what a backup has written. */
public final class AlteredObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    AlteredObjectException(String location, String sign) {
        super(location + " has been altered: " + sign);
    }
}
