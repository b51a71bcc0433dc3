package io.highwater.coordination.txn;

import static io.highwater.coordination.txn.Coordinating.ID;
import static io.highwater.coordination.txn.Coordinating.NEW;
import static io.highwater.coordination.txn.Coordinating.OLD;
import static io.highwater.coordination.txn.Coordinating.ORDERS;
import static io.highwater.coordination.txn.Coordinating.PAYMENTS;
import static io.highwater.coordination.txn.Coordinating.TIMEOUT_MS;
import static org.apache.kafka.common.requests.TransactionResult.ABORT;
import static org.apache.kafka.common.requests.TransactionResult.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.coordinator.transaction.TransactionLog;
import org.apache.kafka.coordinator.transaction.TransactionMetadata;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.TxnTransitMetadata;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Test;

/** The log has the bytes that Kafka's own classes write for the same transitions. */
class KafkaRecordsTest {
    private final Coordinating coordinator = new Coordinating();
    private final TransactionMetadata kafka = new TransactionMetadata(
            ID,
            1_000,
            -1,
            -1,
            (short) -1,
            (short) -1,
            TIMEOUT_MS,
            TransactionState.EMPTY,
            Set.of(),
            -1,
            now(),
            TransactionVersion.TV_0);
    private int compared;

    @Test
    void ofNewClients() {
        Producer producer = coordinator.init(null).producer();
        next(kafka.prepareIncrementProducerEpoch(TIMEOUT_MS, Optional.empty(), now()));
        coordinator.time.advance(10);
        coordinator.add(producer, NEW, ORDERS);
        next(kafka.prepareAddPartitions(Set.of(ORDERS), now(), TransactionVersion.TV_2));
        coordinator.time.advance(10);
        coordinator.add(producer, NEW, PAYMENTS, new TopicPartition("orders", 7));
        next(kafka.prepareAddPartitions(
                Set.of(PAYMENTS, new TopicPartition("orders", 7)), now(), TransactionVersion.TV_2));
        coordinator.time.advance(10);
        producer = coordinator.end(producer, COMMIT, NEW).producer();
        next(kafka.prepareAbortOrCommit(TransactionState.PREPARE_COMMIT, TransactionVersion.TV_2, -1, now(), false));
        next(kafka.prepareComplete(now()));
        coordinator.time.advance(10);
        coordinator.end(producer, ABORT, NEW);
        next(kafka.prepareAbortOrCommit(TransactionState.PREPARE_ABORT, TransactionVersion.TV_2, -1, now(), true));
        next(kafka.prepareComplete(now()));

        assertThat(compared).isEqualTo(coordinator.log.end()).isEqualTo(7);
    }

    @Test
    void ofOldClients() {
        coordinator.clusterVersion = TransactionVersion.TV_1;
        Producer producer = coordinator.init(null).producer();
        next(kafka.prepareIncrementProducerEpoch(TIMEOUT_MS, Optional.empty(), now()));
        coordinator.add(producer, OLD, ORDERS);
        next(kafka.prepareAddPartitions(Set.of(ORDERS), now(), TransactionVersion.TV_0));
        coordinator.end(producer, ABORT, OLD);
        next(kafka.prepareAbortOrCommit(TransactionState.PREPARE_ABORT, TransactionVersion.TV_0, -1, now(), false));
        next(kafka.prepareComplete(now()));

        assertThat(compared).isEqualTo(coordinator.log.end()).isEqualTo(4);
    }

    @Test
    void ofAClusterAtTheOldestLevel() {
        coordinator.clusterVersion = TransactionVersion.TV_0;
        Producer producer = coordinator.init(null).producer();
        next(kafka.prepareIncrementProducerEpoch(TIMEOUT_MS, Optional.empty(), now()));
        coordinator.add(producer, OLD, ORDERS);
        next(kafka.prepareAddPartitions(Set.of(ORDERS), now(), TransactionVersion.TV_0));

        assertThat(compared).isEqualTo(coordinator.log.end()).isEqualTo(2);
    }

    @Test
    void ofTheLastEpoch() {
        Producer producer = coordinator.init(null).producer();
        next(kafka.prepareIncrementProducerEpoch(TIMEOUT_MS, Optional.empty(), now()));
        while (!producer.isExhausted()) {
            producer = coordinator.init(null).producer();
            next(kafka.prepareIncrementProducerEpoch(TIMEOUT_MS, Optional.empty(), now()));
        }
        coordinator.add(producer, NEW, ORDERS);
        next(kafka.prepareAddPartitions(Set.of(ORDERS), now(), TransactionVersion.TV_2));
        coordinator.end(producer, COMMIT, NEW);
        next(kafka.prepareAbortOrCommit(TransactionState.PREPARE_COMMIT, TransactionVersion.TV_2, 1_001, now(), false));
        next(kafka.prepareComplete(now()));

        assertThat(compared).isEqualTo(coordinator.log.end());
    }

    @Test
    void kafkaReadsARenewalAsIfItHadWrittenIt() {
        Producer producer = coordinator.init(null).producer();
        next(kafka.prepareIncrementProducerEpoch(TIMEOUT_MS, Optional.empty(), now()));
        byte[] kafkas = TransactionLog.valueToBytes(
                kafka.prepareIncrementProducerEpoch(TIMEOUT_MS, Optional.of(producer.epoch()), now()),
                coordinator.clusterVersion);

        coordinator.init(producer);

        SimulatedLog.Entry ours = coordinator.log.entry(1);
        assertThat(TransactionLog.read(ours.key().duplicate(), ours.value()))
                .isEqualTo(TransactionLog.read(ours.key().duplicate(), ByteBuffer.wrap(kafkas)));
    }

    private long now() {
        return coordinator.time.milliseconds();
    }

    /** Kafka makes the transition; the next record of ours has to be the same. */
    private void next(TxnTransitMetadata transition) {
        kafka.completeTransitionTo(transition);
        SimulatedLog.Entry ours = coordinator.log.entry(compared++);
        assertThat(ours.key()).isEqualTo(ByteBuffer.wrap(TransactionLog.keyToBytes(ID)));
        assertThat(ours.value())
                .as("record %s: %s", compared, transition)
                .isEqualTo(ByteBuffer.wrap(TransactionLog.valueToBytes(transition, coordinator.clusterVersion)));
    }
}
