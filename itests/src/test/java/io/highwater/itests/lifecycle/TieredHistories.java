package io.highwater.itests.lifecycle;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Histories that cross tiered storage with other features. The topic was compacted before it is tiered, and a share group
 * reads it. Each disturbance meets records that are only in the store, and is followed by new ones.
 */
final class TieredHistories {
    private static final String TOPIC = "a";
    private static final Step REMOTE = new TieringSteps.AwaitRemote(TOPIC, 0);
    private static final Step WRITE =
            new RecordSteps.Produce(TOPIC, 0, new Batch(20, 100, Batch.Producer.IDEMPOTENT, false), true);
    private static final List<List<Step>> DISTURBANCES = List.of(
            List.of(new RecordSteps.DeleteRecords(TOPIC, 0, 30), new BrokerSteps.Kill(1)),
            List.of(new TopicSteps.CopyAnew(TOPIC, 0, 3), new BrokerSteps.Elect(3)),
            List.of(
                    new DiskSteps.MoveToDisk(TOPIC, 0, 2, 0),
                    new DiskSteps.MoveToDisk(TOPIC, 0, 2, 1),
                    new BrokerSteps.Elect(2)),
            List.of(
                    new TopicSteps.Configure(TOPIC, Map.of("local.retention.ms", "-2", "local.retention.bytes", "-2")),
                    WRITE,
                    new DiskSteps.DamageReplica(TOPIC, 1),
                    new TieringSteps.SwitchOn(TOPIC)),
            List.of(new BrokerSteps.PowerCut(2, 1)),
            List.of(new TieringSteps.SwitchOff(TOPIC), WRITE, new TieringSteps.SwitchOn(TOPIC)),
            List.of(
                    new TieringSteps.StoreOutage(300),
                    new TransactionSteps.RunTransactions(
                            "t", TOPIC, 0, new Batch(3, 100, Batch.Producer.IDEMPOTENT, false), 3, false)));

    private TieredHistories() {}

    /** All disturbances, in an order of the seed. */
    static History generate(long seed) {
        Step overwrite =
                new RecordSteps.Produce(TOPIC, 0, new Batch(20, 100, Batch.Producer.IDEMPOTENT, false, 4), true);
        List<Step> steps = new ArrayList<>(List.of(
                new TopicSteps.CreateTopic(
                        TOPIC,
                        1,
                        3,
                        Map.of(
                                "cleanup.policy",
                                "compact",
                                "internal.segment.bytes",
                                "4000",
                                "min.cleanable.dirty.ratio",
                                "0")),
                overwrite,
                overwrite,
                overwrite,
                overwrite,
                new TieringSteps.AwaitCompaction(TOPIC),
                new TieringSteps.SwitchOn(TOPIC)));
        List<List<Step>> order = new ArrayList<>(DISTURBANCES);
        Collections.shuffle(order, new Random(seed));
        for (List<Step> disturbance : order) {
            steps.addAll(List.of(WRITE, REMOTE, new GroupSteps.ConsumeShared(TOPIC, 0)));
            steps.addAll(disturbance);
        }
        steps.addAll(List.of(
                WRITE,
                REMOTE,
                new BrokerSteps.Return(),
                new TopicSteps.DeleteTopic(TOPIC),
                new TieringSteps.AwaitEmptyStore()));
        return new TieredTopics(Set.of())
                .in(new History(3, Map.of("log.cleaner.backoff.ms", "50", "replica.fetch.backoff.ms", "100"), steps));
    }
}
