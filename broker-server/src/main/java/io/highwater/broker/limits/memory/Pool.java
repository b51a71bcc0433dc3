package io.highwater.broker.limits.memory;

import java.util.Locale;

/** The table of all that is counted in the {@link MemoryBudget}. The metrics and the manual's table are made from it. */
@SuppressWarnings("ImmutableEnumChecker") // a share is a record of numbers
public enum Pool {
    FRAMES(
            HeapShare.of(1, 2).atLeastMiB(16),
            Use.PASSING,
            "requests of over 4 KiB while they arrive, and their records until they are written",
            "Connections are not read. `queued.max.request.bytes` sets this pool"),
    REQUESTS(
            HeapShare.of(1, 4).atLeastMiB(32),
            Use.PASSING,
            "decoded requests until they are answered",
            "Requests wait, and waiting fetches are answered early"),
    RESPONSES(
            HeapShare.of(1, 4).atLeastMiB(16),
            Use.PASSING,
            "responses that their clients have not read, without the records",
            "Requests wait"),
    REWRITES(
            HeapShare.of(1, 8),
            Use.PASSING,
            "batches that get another codec, until they are written",
            "Their requests wait"),
    REPLICATION(
            HeapShare.of(1, 4),
            Use.LASTING,
            "responses of leaders while they arrive, and their records while these wait for a disk",
            "Records that would have to wait are fetched again later"),
    HTTP(
            HeapShare.of(1, 8).atLeastMiB(8),
            Use.PASSING,
            "HTTP answers that their clients have not read",
            "Answers wait"),
    HTTP_REQUESTS(
            HeapShare.of(1, 8).atLeastMiB(8),
            Use.PASSING,
            "HTTP requests until they are answered",
            "A request of over 8 KiB gets 503"),
    CONNECTIONS(HeapShare.of(1, 4), Use.LASTING, "open connections", "New connections wait, and idle ones are closed"),
    LOGINS(
            HeapShare.of(1, 8),
            Use.LASTING,
            "large SASL authentications until their connections end",
            "Large authentications wait"),
    STATE(
            HeapShare.of(1, 2),
            Use.LASTING,
            "partitions, groups, producers and transactional ids",
            "New ones are refused. `highwater.state.max.bytes` sets this pool"),
    METADATA(
            HeapShare.of(1, 4),
            Use.LASTING,
            "the controller's settings, ACLs, quotas, users and tokens",
            "New ones are refused"),
    FETCH_SESSIONS(
            HeapShare.of(1, 32),
            Use.LASTING,
            "the partitions of fetch sessions",
            "Further consumers fetch without a session"),
    SHARE_SESSIONS(
            HeapShare.of(1, 4),
            Use.LASTING,
            "the partitions of share sessions",
            "The largest session of the user who has most ends"),
    SHARE_LOADS(
            HeapShare.of(1, 16),
            Use.LASTING,
            "share partitions that wait for their state",
            "Further ones are loaded at a later fetch"),
    SHARE_DELIVERIES(
            HeapShare.of(1, 16),
            Use.LASTING,
            "the states of records in flight in share groups",
            "Each partition delivers 16 offsets at a time"),
    TIERED_CACHE(
            HeapShare.of(1, 8).atMostMiB(128),
            Use.LASTING,
            "what was read from tiered storage",
            "What was used longest ago is dropped. `highwater.tiered.cache.bytes` sets this pool");

    /** How long memory is held. */
    enum Use {
        /** For a request. Such a pool is smaller while the others fill the budget. */
        PASSING,

        /** For as long as clients like, so that waiting for other pools would not help. */
        LASTING
    }

    final HeapShare share;
    final Use use;
    private final String contents;
    final String whenFull;

    Pool(HeapShare share, Use use, String contents, String whenFull) {
        this.share = share;
        this.use = use;
        this.contents = contents;
        this.whenFull = whenFull;
    }

    /** Its name in metrics and messages. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What it holds, in words. */
    public String contents() {
        return contents;
    }
}
