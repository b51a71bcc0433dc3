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
