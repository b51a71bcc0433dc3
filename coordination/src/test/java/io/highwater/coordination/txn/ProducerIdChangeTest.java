package io.highwater.coordination.txn;

import static io.highwater.coordination.txn.Coordinating.NEW;
import static io.highwater.coordination.txn.Coordinating.OLD;
import static io.highwater.coordination.txn.Coordinating.ORDERS;
import static io.highwater.coordination.txn.Coordinating.TIMEOUT_MS;
import static org.apache.kafka.common.requests.TransactionResult.ABORT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A producer that has used all epochs goes on with a new producer id, and notices nothing else. */
class ProducerIdChangeTest {
    private static final Producer LAST = new Producer(7, Producer.LAST_EPOCH);

    private final Coordinating coordinator = new Coordinating();

    @BeforeEach
    void useUpEpochs() {
        coordinator.log.append(CoordinatorRecord.record(
                new TransactionLogKey().setTransactionalId(Coordinating.ID),
                new ApiMessageAndVersion(
                        TransactionState.created(LAST, TIMEOUT_MS, coordinator.time.milliseconds()), (short) 1)));
        coordinator.failOver();
    }

    @ParameterizedTest
    @EnumSource
    void everyRequestWithTheNewIdWaitsForTheMarkers(TransactionResult result) {
        coordinator.add(LAST, NEW, ORDERS);
        coordinator.markerErrors.put(ORDERS, Errors.NOT_LEADER_OR_FOLLOWER);

        Producer next = coordinator.end(LAST, result, NEW).producer();

        assertThat(List.of(
                        coordinator.add(next, NEW, ORDERS),
                        coordinator.add(next, OLD, ORDERS),
                        coordinator.end(next, ABORT, NEW).error(),
                        coordinator.end(next, ABORT, OLD).error(),
                        coordinator.init(next).error(),
                        coordinator.end(LAST, result, NEW).error()))
                .containsOnly(Errors.CONCURRENT_TRANSACTIONS);
        assertThat(coordinator.verify(next, ORDERS)).containsEntry(ORDERS, Errors.CONCURRENT_TRANSACTIONS);
        coordinator.markerErrors.clear();
        coordinator.failOver();
        assertThat(coordinator.add(next, NEW, ORDERS)).isEqualTo(Errors.NONE);
    }

    @Test
    void aTimeoutInTheLastEpochIsLikeAnyOther() {
        coordinator.add(LAST, NEW, ORDERS);

        coordinator.time.advance(TIMEOUT_MS + 10_000);

        assertThat(coordinator.add(LAST, NEW, ORDERS)).isEqualTo(Errors.PRODUCER_FENCED);
        Producer next = coordinator.end(LAST, ABORT, NEW).producer();
        assertThat(coordinator.add(next, NEW, ORDERS)).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @EnumSource(names = {"TV_0", "TV_1", "TV_2"})
    void theRequestForANewIdMayComeManyTimes(TransactionVersion version) {
        coordinator.clusterVersion = version;

        Producer next = coordinator.init(LAST).producer();

        assertThat(next.id()).isNotEqualTo(LAST.id());
        assertThat(List.of(coordinator.init(LAST), coordinator.init(LAST))).containsOnly(ProducerAnswer.of(next));
    }

    @Test
    void theNextCoordinatorKnowsARepeatedRequest() {
        Producer next = coordinator.init(LAST).producer();

        coordinator.failOver();

        assertThat(coordinator.init(LAST)).isEqualTo(ProducerAnswer.of(next));
    }

    @Test
    void aRepeatedRequestIsFencedAfterARival() {
        Producer next = coordinator.init(LAST).producer();
        coordinator.init(null);

        coordinator.failOver();

        assertThat(List.of(coordinator.init(LAST), coordinator.init(next)))
                .containsOnly(ProducerAnswer.of(Errors.PRODUCER_FENCED));
    }
}
