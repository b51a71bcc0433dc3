package io.highwater.broker.interleaving.scenario;

import java.util.List;
import java.util.Map;

/** All that the sweep tries. */
public final class Scenarios {
    private static final String ANYWHERE = ".*";
    private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact,delete");

    private Scenarios() {}

    public static List<Scenario<?>> all() {
        var log = new SweptLog.Template(COMPACTED, "a");
        var twoDisks = new SweptLog.Template(COMPACTED, "a", "b");
        var tiered =
                new SweptLog.Template(Map.of("remote.storage.enable", "true", "local.retention.bytes", "500"), "a");
        return List.of(
                of(
                        "log",
                        log,
                        1,
                        ANYWHERE,
                        "fetch fetch-start fetch-end fetch-uncommitted fetch-checked replicate list-offsets backup scrub resend"
                                + " flush checkpoint roll transact evict retain compact truncate unclean begin-anew close"),
                of("two-passes", log, 1, ANYWHERE, "compact-twice fetch backup").about("compact-twice"),
                of(
                        "waits",
                        log,
                        1,
                        ANYWHERE,
                        "wait wait-for-more follower-wait begin-rest rest append commit reelect truncate close"),
                // With two switches, both threads stand still once.
                of(
                        "wake-ups",
                        log,
                        2,
                        "(DelayedFetch|FetchSession\\.).*",
                        "wait-for-more follower-wait rest append commit"),
                of(
                        "cleaner",
                        log,
                        2,
                        "(LogTruncation|LogCompaction|ProducerStates).*|DirectoryCheckpoints.write",
                        "compact unclean"),
                of(
                                "cuts",
                                log,
                                2,
                                "(LogTruncation|LogState|LogView|LogReader|ReplicaRole|PartitionReads|socket).*",
                                "fetch fetch-end truncate unclean begin-anew")
                        .about("truncate|unclean|begin-anew"),
                of(
                                "held",
                                home -> LogOperations.truncateUnderResponse(twoDisks.open(home)),
                                1,
                                ANYWHERE,
                                "release fetch-end scrub backup flush evict compact move close")
                        .about("release|evict"),
                of(
                                "held-tiered",
                                home -> LogOperations.truncateUnderResponse(tiered.open(home)),
                                1,
                                ANYWHERE,
                                "release copy retain-locally")
                        .about("release"),
                new Scenario<>(
                        "open-transaction",
                        home -> MovingBounds.openTransaction(log.open(home)),
                        MovingBounds.OF_TRANSACTION,
                        1,
                        ANYWHERE,
                        ".*"),
                new Scenario<>(
                        "promotion",
                        home -> MovingBounds.follow(log.open(home)),
                        MovingBounds.OF_FOLLOWER,
                        1,
                        ANYWHERE,
                        ".*"),
                of("moves", twoDisks, 1, ANYWHERE, "move fetch-end wait backup transact retain compact truncate close")
                        .about("move"),
                of(
                        "checkpoints",
                        twoDisks,
                        2,
                        "(DirectoryCheckpoints\\.write:|DataDirectory|ReplicaStore).*",
                        "checkpoint move"),
                of(
                                "repair",
                                log,
                                1,
                                ANYWHERE,
                                "repair fetch fetch-checked replicate list-offsets backup scrub transact evict retain compact truncate unclean")
                        .about("repair"),
                of(
                                "tiering",
                                tiered,
                                1,
                                ANYWHERE,
                                "copy retain-locally expire fetch fetch-middle list-offsets backup roll truncate")
                        .about("copy|retain-locally|expire|fetch"),
                of(
                                "shares",
                                log,
                                1,
                                ANYWHERE,
                                "share-fetch share-accept share-leave share-all commit retain compact-twice truncate")
                        .about("share.*"),
                of("group-coordinator", CoordinatorKind.GROUP),
                of("share-coordinator", CoordinatorKind.SHARE),
                of("transaction-coordinator", CoordinatorKind.TRANSACTION));
    }

    private static Scenario<SweptCoordinator> of(String name, CoordinatorKind kind) {
        return new Scenario<>(
                name, home -> new SweptCoordinator(kind, home), SweptCoordinator.OPERATIONS, 1, ANYWHERE, ".*");
    }

    private static Scenario<SweptLog> of(
            String name, Fixture.Factory<SweptLog> fixtures, int switches, String places, String operations) {
        return new Scenario<>(name, fixtures, LogOperations.named(operations), switches, places, ".*");
    }
}
