package io.highwater.coordination.txn;

import static io.highwater.coordination.txn.Coordinating.NEW;
import static io.highwater.coordination.txn.Coordinating.OLD;
import static io.highwater.coordination.txn.Coordinating.ORDERS;
import static io.highwater.coordination.txn.Coordinating.PAYMENTS;
import static org.apache.kafka.common.requests.TransactionResult.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A producer's second transaction, after one in three partitions. It has added the first of them. */
class ExpectedPartitionsTest {
    private static final TopicPartition REFUNDS = new TopicPartition("refunds", 1);

    private final Coordinating coordinator = new Coordinating();
    private Producer producer = Producer.NONE;

    @BeforeEach
    void beginTheSecond() {
        Producer first = coordinator.begun(NEW);
        coordinator.add(first, NEW, PAYMENTS, REFUNDS);
        producer = coordinator.end(first, COMMIT, NEW).producer();
        coordinator.markers.clear();
        coordinator.add(producer, NEW, ORDERS);
    }

    @Test
    void onlyAPartitionThatIsNewToTheProducerWaitsForTheLog() {
        coordinator.replicating(false);

        assertThat(coordinator.addLater(producer, NEW, PAYMENTS)).isCompletedWithValue(Errors.NONE);
        assertThat(coordinator.addLater(producer, NEW, new TopicPartition("other", 0)))
                .isNotDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit", "timeout", "takeover"})
    void aPartitionThatWasNotAddedIsNeitherShownNorMarked(String end) {
        coordinator.add(producer, NEW, PAYMENTS);
        assertThat(coordinator.state()).extracting(TransactionState::partitions).isEqualTo(Set.of(ORDERS, PAYMENTS));
        assertThat(coordinator.verify(producer, REFUNDS)).containsEntry(REFUNDS, Errors.TRANSACTION_ABORTABLE);

        switch (end) {
            case "commit" -> coordinator.end(producer, COMMIT, NEW);
            case "timeout" -> coordinator.time.advance(2 * Coordinating.TIMEOUT_MS);
            default -> coordinator.init(null);
        }

        assertThat(coordinator.markers)
                .flatMap(marker -> marker.partitions())
                .containsExactlyInAnyOrder(ORDERS, PAYMENTS);
    }

    @Test
    void anotherCoordinatorMarksAllThatMayHaveBeenAdded() {
        coordinator.add(producer, NEW, PAYMENTS);
        coordinator.failOver();

        coordinator.end(producer, COMMIT, NEW);

        assertThat(coordinator.markers)
                .flatMap(marker -> marker.partitions())
                .containsExactlyInAnyOrder(ORDERS, PAYMENTS, REFUNDS);
    }

    @Test
    void anotherCoordinatorLogsAnAdditionSoThatTheFirstCannotReturnWithoutIt() {
        coordinator.failOver();
        coordinator.replicating(false);

        assertThat(coordinator.addLater(producer, NEW, PAYMENTS)).isNotDone();
    }

    @Test
    void aRequestOfTheOlderProtocolAddsAnExpectedPartitionToo() {
        coordinator.add(producer, OLD, REFUNDS);

        coordinator.end(producer, COMMIT, NEW);

        assertThat(coordinator.markers)
                .flatMap(marker -> marker.partitions())
                .containsExactlyInAnyOrder(ORDERS, REFUNDS);
    }
}
