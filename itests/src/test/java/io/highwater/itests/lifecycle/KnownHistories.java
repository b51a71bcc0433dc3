package io.highwater.itests.lifecycle;

import io.highwater.itests.lifecycle.Batch.Producer;
import io.highwater.itests.lifecycle.BrokerSteps.Elect;
import io.highwater.itests.lifecycle.BrokerSteps.Kill;
import io.highwater.itests.lifecycle.BrokerSteps.Leave;
import io.highwater.itests.lifecycle.BrokerSteps.PowerCut;
import io.highwater.itests.lifecycle.BrokerSteps.Restart;
import io.highwater.itests.lifecycle.BrokerSteps.Return;
import io.highwater.itests.lifecycle.RecordSteps.DeleteRecords;
import io.highwater.itests.lifecycle.RecordSteps.Produce;
import io.highwater.itests.lifecycle.RecordSteps.ProduceEverywhere;
import io.highwater.itests.lifecycle.TopicSteps.Configure;
import io.highwater.itests.lifecycle.TopicSteps.CreateTopic;
import io.highwater.itests.lifecycle.TopicSteps.DeleteTopic;
import io.highwater.itests.lifecycle.TransactionSteps.EndTransaction;
import io.highwater.itests.lifecycle.TransactionSteps.WriteInTransaction;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Short histories in which earlier versions have lost acknowledged records or topics. */
final class KnownHistories {
    private KnownHistories() {}

    /** The new log was opened with the log start offset of the deleted one, behind its own end. */
    static History recreatedTopicAndKill() {
        return new History(
                1,
                Map.of(),
                List.of(
                        new CreateTopic("a", 1, 1, Map.of()),
                        new Produce("a", 0, records(200), true),
                        new DeleteRecords("a", 0, 60),
                        new Restart(1),
                        new DeleteTopic("a"),
                        new CreateTopic("a", 1, 1, Map.of()),
                        new Produce("a", 0, records(10), true),
                        new Kill(1)));
    }

    /** A controller without its disk formatted itself, and voted for a controller without the metadata of the topic. */
    static History powerCutAndMissingDisk() {
        return new History(
                3,
                Map.of(),
                List.of(
                        new Leave(3, true),
                        new CreateTopic("a", 1, 2, Map.of()),
                        new Produce("a", 0, records(10), true),
                        new PowerCut(2, 1)));
    }

    /** A replica missed tombstones and an abort marker, and served the deleted and the aborted records when it led. */
    static History awayUntilTombstonesExpire() {
        Map<String, String> eager = Map.of(
                "cleanup.policy",
                "compact",
                "segment.ms",
                "50",
                "min.cleanable.dirty.ratio",
                "0",
                "delete.retention.ms",
                "500");
        return new History(
                3,
                Map.of("log.cleaner.backoff.ms", "20"),
                List.of(
                        new CreateTopic("a", 1, 3, eager),
                        new Produce("a", 0, new Batch(20, 100, Producer.IDEMPOTENT, false, 4), true),
                        new WriteInTransaction("t", "a", 0, records(3)),
                        new Leave(3, true),
                        new Produce("a", 0, new Batch(20, Batch.TOMBSTONE, Producer.IDEMPOTENT, false, 4), true),
                        new EndTransaction("t", false),
                        new ProduceEverywhere(records(1), 20, 100),
                        new WriteInTransaction("t", "a", 0, records(3)),
                        new EndTransaction("t", true),
                        new Return(),
                        new Kill(3),
                        new Elect(3)));
    }

    /** A flipped bit in a follower or a leader stayed there, and stopped consumers. */
    static History damagedReplicas() {
        return new History(
                3,
                Map.of(),
                List.of(
                        new CreateTopic("a", 1, 3, Map.of()),
                        new Produce("a", 0, records(200), true),
                        new Elect(1),
                        new DiskSteps.DamageReplica("a", 2),
                        new Kill(2),
                        new Produce("a", 0, records(200), true),
                        new DeleteRecords("a", 0, 60),
                        new DiskSteps.DamageReplica("a", 1),
                        new Restart(1)));
    }

    /**
     * Not from a fault. A replica restarts behind remote segments, which end in an open transaction, and then leads. Each
     * check reads from the store.
     */
    static History tieredTopic() {
        Step remote = new TieringSteps.AwaitRemote("a", 0);
        Step outage = new TieringSteps.StoreOutage(300);
        return new TieredTopics(Set.of("a"))
                .in(new History(
                        3,
                        Map.of("replica.fetch.backoff.ms", "100"),
                        List.of(
                                new CreateTopic("a", 1, 3, Map.of("internal.segment.bytes", "20000")),
                                new TransactionSteps.RunTransactions("t", "a", 0, records(3), 3, false),
                                outage,
                                new Produce("a", 0, records(200), true),
                                remote,
                                new WriteInTransaction("t", "a", 0, records(3)),
                                new DeleteRecords("a", 0, 2),
                                new TopicSteps.CopyAnew("a", 0, 3),
                                new Elect(3),
                                new EndTransaction("t", false),
                                new Produce("a", 0, records(10), true),
                                remote,
                                new DiskSteps.MoveToDisk("a", 0, 3, 0),
                                new DiskSteps.MoveToDisk("a", 0, 3, 1),
                                new Configure("a", Map.of("local.retention.ms", "-2")),
                                new Produce("a", 0, records(1), true),
                                new DiskSteps.DamageReplica("a", 3),
                                new Kill(3),
                                new Elect(3),
                                outage,
                                new DeleteTopic("a"),
                                new TieringSteps.AwaitEmptyStore())));
    }

    private static Batch records(int count) {
        return new Batch(count, 100, Producer.IDEMPOTENT, false);
    }
}
