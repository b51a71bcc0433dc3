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
    REWRITTEN_BATCH(HeapShare.of(1, 5), "one batch that gets another codec; a larger one is refused as too large"),
    ONE_HTTP_ANSWER(HeapShare.of(1, 8).atLeastMiB(8), "one JSON answer over HTTP, or one event of a stream"),
    SEARCHED_BATCH(
            HeapShare.of(1, 32).atLeastMiB(8).atMostMiB(32),
            "one stored batch that the live view searches, or one value that it saves"),
    DECODED(
            HeapShare.of(1, 128).atLeastMiB(2).atMostMiB(8),
            "one key or value that the live view decodes, its JSON, and the texts of all schemas of the last minute"),
    READS(HeapShare.of(1, 8), "the last reads of all connections; with many connections, each read is smaller"),
    CLEANER_KEYS(
            HeapShare.of(1, 4), "the keys of all compactions, also if `log.cleaner.dedupe.buffer.size` allows more"),
    CLEANER_BATCH(
            HeapShare.of(1, 5),
            "the records of one batch, with 160 bytes for each record and header; a partition with a larger one is not compacted"),
    TIERED_BATCH(
            HeapShare.of(1, 8), "one batch that is read from tiered storage; a larger one is taken for corruption"),
    TIERED_CACHE_SETTING(HeapShare.of(1, 2), "the value of `highwater.tiered.cache.bytes`"),
    BACKUP(
            HeapShare.of(1, 4),
            "a backup, with 24 MiB of buffers and 200 bytes for each piece of the logs that the broker leads; a larger one fails"),
    DEAD_LETTER(HeapShare.of(1, 16).atMostMiB(1023), "one record that is copied into a dead letter"),
    SHARE_STATE_REQUESTS(
            HeapShare.of(1, 4),
            "requests that describe or delete the offsets of share groups, with 2 KiB for each partition that waits"),
    WRITE_BUFFERS(HeapShare.of(1, 4), "the coordinators' write buffers; below 64 MiB, none is kept between writes"),
    DELETED_FILES(HeapShare.of(1, 32).atMostMiB(40), "files that wait for their deletion, with 1 KiB each"),
    MBEANS(HeapShare.of(1, 8), "MBeans, with 2 KiB each"),
    TELEMETRY(HeapShare.of(1, 8), "series of clients, with 4 KiB each, unless `highwater.telemetry.max.series` is set"),
    VERIFIED_KEYS(HeapShare.of(1, 5), "the keys that `highwater verify` compares at once, with 200 bytes each");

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
