package io.highwater.wire.frame;

/** Grants the heap that one request may become. Asked while the request is decoded, on the thread that does that. */
@FunctionalInterface
public interface RequestRoom {
    /** No limit but {@link RequestReader#MAX_COST_BYTES}. */
    RequestRoom ANY = costBytes -> Long.MAX_VALUE;

    /**
     * The request costs this much so far.
     *
     * @return up to which cost it need not ask again; at least {@code costBytes}
     * @throws LimitException if the request is refused
     */
    long growTo(long costBytes);

    /**
     * The request will take milliseconds or more, whatever its size.
     *
     * @throws LimitException if this thread must not spend them
     */
    default void takesLong() {}
}
