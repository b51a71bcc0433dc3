package io.highwater.tiering.store;

/** The store works, and does not have the object. */
public final class MissingObjectException extends UnreadableObjectException {
    private static final long serialVersionUID = 1L;

    MissingObjectException(String location) {
        super(location + " does not exist");
    }
}
