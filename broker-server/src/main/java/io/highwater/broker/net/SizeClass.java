package io.highwater.broker.net;

import io.highwater.broker.api.Client;

/**
 * The requests of one client wait for memory in three lines, each with a part of the reserve. So the heartbeats and
 * ordinary writes of a fleet do not wait behind its large uploads.
 */
enum SizeClass {
    SMALL,
    ORDINARY,
    LARGE;

    static final int SMALL_BYTES = 8 << 10;

    /** A client's default {@code max.request.size}, and the cost of 2,000 partitions. */
    static final int ORDINARY_BYTES = 1 << 20;

    private record Line(Client.Owner owner, SizeClass size) {}

    /** The client as a memory pool knows it. */
    static Object lineOf(Client.Owner owner, long bytes) {
        return new Line(owner, bytes <= SMALL_BYTES ? SMALL : bytes <= ORDINARY_BYTES ? ORDINARY : LARGE);
    }
}
