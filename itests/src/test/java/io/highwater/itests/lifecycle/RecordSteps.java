package io.highwater.itests.lifecycle;

import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.RecordsToDelete;

/** Steps that write or delete records. */
final class RecordSteps {
    private RecordSteps() {}

    /** @param waits whether to wait for the acknowledgements before the next step */
    record Produce(String topic, int partition, Batch batch, boolean waits) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedLog log = tested.log(topic, partition);
            if (log != null) {
                tested.send(log, batch);
                if (waits) {
                    tested.awaitAcknowledgements();
                }
            }
        }
    }

    /** @param percent of the records in the log */
    record DeleteRecords(String topic, int partition, int percent) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedLog log = tested.log(topic, partition);
            if (log != null
                    && Objects.requireNonNull(tested.topics().get(topic)).deletes()) {
                long before = Math.max(log.latestStart(), log.offsetAt(percent));
                log.onDeletionAsked(before);
                ClientFutures.of(tested.admin()
                        .deleteRecords(Map.of(log.name(), RecordsToDelete.beforeOffset(before)))
                        .all());
                log.onDeleted(before);
            }
        }
    }

    /** Steady traffic on all partitions, slow enough that retention and compaction run between its rounds. */
    record ProduceEverywhere(Batch batch, int rounds, int pauseMs) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            for (int i = 0; i < rounds; i++) {
                tested.forEachLog(log -> tested.send(log, batch));
                tested.awaitAcknowledgements();
                Thread.sleep(pauseMs);
            }
        }
    }

    /** See {@link OldProducer}. */
    record ProduceWithOldSequences(String topic, int partition, Batch batch, int count) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedLog log = tested.log(topic, partition);
            if (log != null) {
                for (int i = 0; i < count; i++) {
                    tested.oldProducer().write(log, batch);
                }
            }
        }
    }
}
