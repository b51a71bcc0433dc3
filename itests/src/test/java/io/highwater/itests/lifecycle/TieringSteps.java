package io.highwater.itests.lifecycle;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.OffsetSpec;

/** Steps that concern the remote store. */
final class TieringSteps {
    private TieringSteps() {}

    /** Waits until the leader has all stable records of a partition only in the store. */
    record AwaitRemote(String topic, int partition) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.awaitAcknowledgements();
            ExpectedLog log = Objects.requireNonNull(tested.log(topic, partition));
            ClientFutures.await(
                    "the local start of %s reaches %d".formatted(log.name(), log.stableEnd()),
                    () -> localStart(tested, log),
                    offset -> offset >= log.stableEnd());
        }
    }

    /** Makes a topic tiered that was not, or is compacted. */
    record SwitchOn(String topic) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            new TopicSteps.Configure(topic, Map.of("cleanup.policy", "delete")).run(tested);
            new TopicSteps.Configure(topic, TieredTopics.OF_TOPICS).run(tested);
        }
    }

    /** Gives up the remote records, which may be all of them. */
    record SwitchOff(String topic) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedTopic expected = tested.topics().get(topic);
            if (expected != null && expected.isTiered()) {
                tested.awaitAllReplicas();
                expected.logs().forEach(log -> log.onDeletionAsked(log.end()));
                new TopicSteps.Configure(
                                topic,
                                Map.of(TieredTopics.TOPIC_SWITCH, "false", "remote.log.delete.on.disable", "true"))
                        .run(tested);
            }
        }
    }

    /** Waits until the cleaner has removed a record of the first partition. */
    record AwaitCompaction(String topic) implements Step {
        @Override
        public void run(TestedCluster tested) {
            ClientFutures.await(
                    "a compaction of " + topic,
                    () -> {
                        tested.check();
                        return tested.coverage().isCurrent(Coverage.Event.RECORD_COMPACTED);
                    },
                    isCompacted -> isCompacted);
        }
    }

    /** The store is away while the next steps run. */
    record StoreOutage(int forMs) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.store().takeAway(forMs);
        }
    }

    /** For a history that has deleted all its tiered topics. */
    record AwaitEmptyStore() implements Step {
        @Override
        public void run(TestedCluster tested) {
            ClientFutures.await("the store is empty", tested.store()::objects, List::isEmpty);
        }
    }

    /** The leader reads the records below it from the store. */
    static long localStart(TestedCluster tested, ExpectedLog log) throws InterruptedException, ExecutionException {
        return ClientFutures.of(tested.admin()
                        .listOffsets(Map.of(log.name(), OffsetSpec.earliestLocal()))
                        .partitionResult(log.name()))
                .offset();
    }
}
