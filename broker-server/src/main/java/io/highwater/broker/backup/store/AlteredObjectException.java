package io.highwater.broker.backup.store;

import io.highwater.tiering.store.UnreadableObjectException;

/** The store works, and an object is not what a backup has written. */
public final class AlteredObjectException extends UnreadableObjectException {
    private static final long serialVersionUID = 1L;

    AlteredObjectException(String location, String sign) {
        super(location + " has been altered: " + sign);
    }
}
