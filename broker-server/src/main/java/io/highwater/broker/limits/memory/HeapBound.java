package io.highwater.broker.limits.memory;

/**
 * The table of the bounds that follow the heap and need no counting: on one item, or on a cache. They do not depend on
 * who else is connected.
 */
@SuppressWarnings("ImmutableEnumChecker") // a share is a record of numbers
public enum HeapBound {
    ONE_FRAME(HeapShare.of(3, 4), "the bytes of one request, also if `socket.request.max.bytes` allows more"),
    ONE_REQUEST(
            HeapShare.of(1, 8).atLeastMiB(16).atMostMiB(256),
            "the heap that one request becomes, about 450 bytes for each partition"),
    ONE_RESPONSE(HeapShare.of(1, 4).atLeastMiB(64).atMostMiB(1024), "one response, without its records"),
    ONE_HTTP_ANSWER(HeapShare.of(1, 8).atLeastMiB(8), "one JSON answer over HTTP, or one event of a stream"),
    READS(HeapShare.of(1, 8), "the last reads of all connections; with many connections, each read is smaller");

    final HeapShare share;
    final String of;

    HeapBound(HeapShare share, String of) {
        this.share = share;
        this.of = of;
    }

    /** In this JVM. */
    public long bytes() {
        return share.bytes(MemoryBudget.maxHeapBytes());
    }
}
