package io.highwater.wire.frame;

/** A request or response would need more memory than it may have. The message names the limit. */
public final class LimitException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Without a stack trace: a client can cause it at will. */
    public LimitException(String message) {
        super(message, null, false, false);
    }
}
