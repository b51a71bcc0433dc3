package io.highwater.coordination.txn;

import static io.highwater.coordination.txn.Coordinating.NEW;
import static io.highwater.coordination.txn.Coordinating.OLD;
import static io.highwater.coordination.txn.Coordinating.ORDERS;
import static io.highwater.coordination.txn.Coordinating.PAYMENTS;
import static io.highwater.coordination.txn.Coordinating.TIMEOUT_MS;
import static io.highwater.coordination.txn.Coordinating.get;
import static org.apache.kafka.common.requests.TransactionResult.ABORT;
import static org.apache.kafka.common.requests.TransactionResult.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorLoadInProgressException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a request makes of a transactional id, by the tables of Kafka 4.4. */
class TransactionShardTest {
    private final Coordinating coordinator = new Coordinating();

    // -- InitProducerId

    @Test
    void eachProducerThatTakesAnIdHasTheNextEpoch() {
        Producer first = coordinator.init(null).producer();

        assertThat(first).isEqualTo(new Producer(1_000, (short) 0));
        assertThat(coordinator.init(null).producer()).isEqualTo(first.next());
    }

    @Test
    void aProducerRenewsItsEpochAndMayAskTwice() {
        Producer producer = coordinator.init(null).producer();

        assertThat(coordinator.init(producer).producer()).isEqualTo(producer.next());
        assertThat(coordinator.init(producer).producer()).as("asked again").isEqualTo(producer.next());
    }

    @Test
    void aProducerWhoseIdWasTakenIsFenced() {
        Producer producer = coordinator.init(null).producer();
        coordinator.init(null);

        assertThat(coordinator.init(producer).error()).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(coordinator.init(new Producer(7, (short) 0)).error()).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void takingAnIdAbortsItsOpenTransaction() {
        Producer old = coordinator.begun(NEW);

        assertThat(coordinator.init(null).error()).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);
        Producer next = coordinator.init(null).producer();

        assertThat(next.epoch()).as("one for the abort, one for the taker").isEqualTo((short) (old.epoch() + 2));
        assertThat(coordinator.markers).singleElement().satisfies(marker -> {
            assertThat(marker.transactionResult()).isEqualTo(ABORT);
            assertThat(marker.producerEpoch()).isEqualTo((short) (old.epoch() + 1));
        });
        assertThat(coordinator.end(old, COMMIT, NEW).error()).isEqualTo(Errors.PRODUCER_FENCED);
    }

    /** Kafka lets it abort the transaction, and refuses it only when it asks again. */
    @Test
    void aFencedProducerDoesNotAbortTheTransactionOfItsSuccessor() {
        Producer old = coordinator.init(null).producer();
        Producer successor = coordinator.init(null).producer();
        coordinator.add(successor, NEW, ORDERS);

        assertThat(coordinator.init(old).error()).isEqualTo(Errors.PRODUCER_FENCED);

        assertThat(coordinator.end(successor, COMMIT, NEW).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void aProducerWithoutEpochsLeftGetsANewId() {
        Producer last = lastEpoch();

        Producer next = coordinator.init(last).producer();

        assertThat(next).isEqualTo(new Producer(1_001, (short) 0));
        assertThat(coordinator.init(last).producer()).as("asked again").isEqualTo(next);
    }

    @Test
    void withoutAProducerIdAtHandTheClientAsksAgain() {
        coordinator.producerIdsAtHand = false;

        assertThat(coordinator.initLater(null))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(CoordinatorLoadInProgressException.class);
    }

    // -- AddPartitionsToTxn

    @Test
    void aTransactionKnowsItsPartitions() {
        Producer producer = coordinator.begun(NEW);

        assertThat(coordinator.verify(producer, ORDERS, PAYMENTS))
                .isEqualTo(Map.of(ORDERS, Errors.NONE, PAYMENTS, Errors.TRANSACTION_ABORTABLE));
    }

    @Test
    void aKnownPartitionIsAddedWithoutARecord() {
        Producer producer = coordinator.begun(NEW);
        int end = coordinator.log.end();

        assertThat(coordinator.add(producer, NEW, ORDERS)).isEqualTo(Errors.NONE);

        assertThat(coordinator.log.end()).isEqualTo(end);
    }

    @Test
    void onlyTheValidProducerAddsPartitions() {
        Producer producer = coordinator.init(null).producer();

        assertThat(coordinator.add(producer.next(), NEW, ORDERS)).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(coordinator.add(new Producer(7, (short) 0), NEW, ORDERS))
                .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
    }

    @Test
    void aPartitionIsVerifiedWhenItIsCommitted() {
        Producer producer = coordinator.init(null).producer();
        coordinator.replicating(false);

        CompletableFuture<Errors> added = coordinator.addLater(producer, NEW, ORDERS);

        CompletableFuture<Map<TopicPartition, Errors>> verified = coordinator.verifyLater(producer, ORDERS);
        assertThat(added).isNotDone();
        assertThat(verified).isNotDone();
        coordinator.replicating(true);
        assertThat(verified).isCompletedWithValue(Map.of(ORDERS, Errors.NONE));
    }

    // -- EndTxn

    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource({
        "EMPTY, COMMIT, INVALID_TXN_STATE",
        "EMPTY, ABORT, INVALID_TXN_STATE",
        "PREPARE_COMMIT, COMMIT, CONCURRENT_TRANSACTIONS",
        "PREPARE_COMMIT, ABORT, INVALID_TXN_STATE",
        "PREPARE_ABORT, COMMIT, INVALID_TXN_STATE",
        "PREPARE_ABORT, ABORT, CONCURRENT_TRANSACTIONS",
        "COMPLETE_COMMIT, COMMIT, NONE",
        "COMPLETE_COMMIT, ABORT, INVALID_TXN_STATE",
        "COMPLETE_ABORT, COMMIT, INVALID_TXN_STATE",
        "COMPLETE_ABORT, ABORT, NONE"
    })
    void anOldClientKeepsItsEpoch(TransactionStatus status, TransactionResult result, Errors expected) {
        Producer producer = at(status, OLD);

        assertThat(coordinator.end(producer, result, OLD)).isEqualTo(ProducerAnswer.of(expected));
    }

    /** By a client whose first request was decided, and which has not heard of it. */
    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource({
        "PREPARE_COMMIT, COMMIT, CONCURRENT_TRANSACTIONS",
        "PREPARE_COMMIT, ABORT, INVALID_TXN_STATE",
        "PREPARE_ABORT, COMMIT, PRODUCER_FENCED",
        "PREPARE_ABORT, ABORT, CONCURRENT_TRANSACTIONS",
        "COMPLETE_COMMIT, COMMIT, NONE",
        "COMPLETE_COMMIT, ABORT, INVALID_TXN_STATE",
        "COMPLETE_ABORT, COMMIT, PRODUCER_FENCED",
        "COMPLETE_ABORT, ABORT, NONE"
    })
    void aNewClientMayAskTwice(TransactionStatus status, TransactionResult result, Errors expected) {
        Producer producer = at(status, NEW);

        assertThat(coordinator.end(producer, result, NEW))
                .isEqualTo(expected == Errors.NONE ? ProducerAnswer.of(producer.next()) : ProducerAnswer.of(expected));
    }

    /** By a client that goes on with the epoch it was given, and has written nothing. */
    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource({
        "EMPTY, COMMIT, INVALID_TXN_STATE",
        "EMPTY, ABORT, NONE",
        "PREPARE_COMMIT, COMMIT, CONCURRENT_TRANSACTIONS",
        "PREPARE_ABORT, ABORT, CONCURRENT_TRANSACTIONS",
        "COMPLETE_COMMIT, COMMIT, INVALID_TXN_STATE",
        "COMPLETE_COMMIT, ABORT, NONE",
        "COMPLETE_ABORT, COMMIT, INVALID_TXN_STATE",
        "COMPLETE_ABORT, ABORT, NONE"
    })
    void aNewClientMayAbortNothing(TransactionStatus status, TransactionResult result, Errors expected) {
        Producer was = at(status, NEW);
        Producer producer = status == TransactionStatus.EMPTY ? was : was.next();
        int markers = coordinator.markers.size();

        assertThat(coordinator.end(producer, result, NEW))
                .isEqualTo(expected == Errors.NONE ? ProducerAnswer.of(producer.next()) : ProducerAnswer.of(expected));
        assertThat(coordinator.markers).hasSize(markers);
    }

    @Test
    void theClientGoesOnWithTheEpochBehindTheMarkers() {
        Producer producer = coordinator.begun(NEW);

        Producer next = coordinator.end(producer, COMMIT, NEW).producer();

        assertThat(next).isEqualTo(producer.next());
        assertThat(coordinator.markers)
                .singleElement()
                .satisfies(marker -> assertThat(marker.producerEpoch()).isEqualTo(next.epoch()));
        assertThat(coordinator.add(next, NEW, ORDERS)).isEqualTo(Errors.NONE);
    }

    @Test
    void behindTheLastEpochTheClientGoesOnWithANewId() {
        Producer last = lastEpoch();
        coordinator.add(last, NEW, ORDERS);

        Producer next = coordinator.end(last, COMMIT, NEW).producer();

        assertThat(next).isEqualTo(new Producer(1_001, (short) 0));
        assertThat(coordinator.markers).last().satisfies(marker -> {
            assertThat(marker.producerId()).isEqualTo(last.id());
            assertThat(marker.producerEpoch()).isEqualTo(Short.MAX_VALUE);
        });
        assertThat(coordinator.end(last, COMMIT, NEW).producer())
                .as("asked again")
                .isEqualTo(next);
        assertThat(coordinator.init(next).producer()).isEqualTo(next.next());
    }

    @Test
    void noMarkerIsWrittenBeforeTheDecisionIsCommitted() {
        Producer producer = coordinator.begun(NEW);
        coordinator.replicating(false);

        CompletableFuture<ProducerAnswer> ended = coordinator.endLater(producer, COMMIT, NEW);
        assertThat(ended).isNotDone();
        assertThat(coordinator.markers).isEmpty();
        coordinator.replicating(true);

        assertThat(get(ended).error()).isEqualTo(Errors.NONE);
        assertThat(coordinator.markers).hasSize(1);
    }

    @Test
    void aDecisionThatTheLogRefusesIsNone() {
        Producer producer = coordinator.begun(NEW);
        coordinator.log.refusing(true);
        assertThat(coordinator.endLater(producer, COMMIT, NEW)).isCompletedExceptionally();
        coordinator.log.refusing(false);

        assertThat(coordinator.end(producer, ABORT, NEW).producer()).isEqualTo(producer.next());

        assertThat(coordinator.markers)
                .extracting(TxnMarkerEntry::transactionResult)
                .containsExactly(ABORT);
    }

    // -- time

    @Test
    void aTransactionThatTakesTooLongIsAborted() {
        Producer producer = coordinator.begun(NEW);

        coordinator.time.advance(TIMEOUT_MS + 10_000);

        assertThat(coordinator.markers)
                .extracting(TxnMarkerEntry::transactionResult)
                .containsExactly(ABORT);
        assertThat(coordinator.end(producer, COMMIT, NEW).error()).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(coordinator.end(producer, ABORT, NEW).producer()).isEqualTo(producer.next());
        assertThat(coordinator.init(producer).producer()).isEqualTo(producer.next());
    }

    @Test
    void inAClusterOfOldRulesATimeoutFencesTheProducer() {
        coordinator.clusterVersion = TransactionVersion.TV_1;
        Producer producer = coordinator.begun(OLD);

        coordinator.time.advance(TIMEOUT_MS + 10_000);

        assertThat(coordinator.end(producer, ABORT, OLD).error()).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(coordinator.init(producer).error()).isEqualTo(Errors.PRODUCER_FENCED);
        assertThat(coordinator.init(null).producer()).isEqualTo(producer.next().next());
    }

    @Test
    void anUnusedIdIsForgottenAfterAWeek() {
        coordinator.init(null);
        coordinator.time.advance(6 * 86_400_000L);
        assertThat(coordinator.state()).isNotNull();

        coordinator.time.advance(86_400_000L + 3_600_000);

        assertThat(coordinator.state()).isNull();
        coordinator.failOver();
        assertThat(coordinator.state()).isNull();
        assertThat(coordinator.init(null).producer().id()).isEqualTo(1_001);
    }

    /** The id in that state; the producer is the one that brought it there. */
    private Producer at(TransactionStatus status, short clientVersion) {
        if (status == TransactionStatus.EMPTY) {
            return coordinator.init(null).producer();
        }
        Producer producer = coordinator.begun(clientVersion);
        if (status.isPrepared()) {
            coordinator.markerErrors.put(ORDERS, Errors.NOT_LEADER_OR_FOLLOWER);
        }
        boolean commit = status == TransactionStatus.PREPARE_COMMIT || status == TransactionStatus.COMPLETE_COMMIT;
        coordinator.end(producer, commit ? COMMIT : ABORT, clientVersion);
        return producer;
    }

    /** A producer that has one epoch left. */
    private Producer lastEpoch() {
        Producer producer = coordinator.init(null).producer();
        while (!producer.isExhausted()) {
            producer = coordinator.init(producer).producer();
        }
        return producer;
    }
}
