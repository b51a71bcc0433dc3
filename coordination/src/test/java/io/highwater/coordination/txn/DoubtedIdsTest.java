package io.highwater.coordination.txn;

import static io.highwater.coordination.txn.Coordinating.NEW;
import static io.highwater.coordination.txn.Coordinating.OLD;
import static io.highwater.coordination.txn.Coordinating.ORDERS;
import static org.apache.kafka.common.requests.TransactionResult.ABORT;
import static org.apache.kafka.common.requests.TransactionResult.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A coordinator whose log may have lost its end, in each state of an id and under each protocol. */
class DoubtedIdsTest {
    private final Coordinating coordinator = new Coordinating();

    static List<Arguments> crashes() {
        List<Arguments> all = new ArrayList<>();
        for (TransactionVersion version : List.of(TransactionVersion.TV_1, TransactionVersion.TV_2)) {
            for (short client : version == TransactionVersion.TV_2 ? List.of(OLD, NEW) : List.of(OLD)) {
                for (TransactionStatus status : TransactionStatus.values()) {
                    all.add(Arguments.of(version, client, status, 0));
                    all.add(Arguments.of(version, client, status, 2));
                }
            }
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("crashes")
    void theNextProducerGetsANewIdOnceAndFencesTheOldOne(
            TransactionVersion version, short client, TransactionStatus status, int laterElections) {
        Producer old = crash(version, client, status, laterElections);

        ProducerAnswer answer = coordinator.init(null);
        Producer next = (answer.error() == Errors.CONCURRENT_TRANSACTIONS ? coordinator.init(null) : answer).producer();

        assertThat(next.id()).isGreaterThan(old.id());
        assertThat(next.epoch()).isGreaterThan(old.epoch());
        assertThat(List.of(
                        coordinator.add(old, client, ORDERS),
                        coordinator.verify(old, ORDERS).get(ORDERS),
                        coordinator.end(old, COMMIT, client).error(),
                        coordinator.init(old).error()))
                .containsOnly(Errors.PRODUCER_FENCED);
        coordinator.failOver();
        assertThat(coordinator.init(null).producer()).isEqualTo(next.next());
    }

    @ParameterizedTest
    @MethodSource("crashes")
    void aProducerThatHasSurvivedGoesOn(
            TransactionVersion version, short client, TransactionStatus status, int laterElections) {
        Producer producer = crash(version, client, status, laterElections);

        assertThat(coordinator.add(producer, client, ORDERS)).isEqualTo(Errors.NONE);
        assertThat(coordinator.end(producer, COMMIT, client).error()).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @CsvSource({"TV_0, 0", "TV_1, 0", "TV_2, 0", "TV_2, 2"})
    void everyFormerHolderStaysFenced(TransactionVersion version, short client) {
        coordinator.clusterVersion = version;
        List<Producer> holders = new ArrayList<>();
        Producer present = coordinator.init(null).producer();
        for (int crashes = 1; crashes <= 3 * DoubtedIds.MAX_REMEMBERED; crashes++) {
            holders.add(present);
            coordinator.time.advance(1);
            coordinator.inDoubt.add(0);
            coordinator.failOver();
            present = coordinator.init(null).producer();
            coordinator.failOver();

            for (Producer former : holders) {
                assertThat(List.of(
                                coordinator.add(former, client, ORDERS),
                                coordinator.verify(former, ORDERS).get(ORDERS),
                                coordinator.end(former, COMMIT, client).error(),
                                coordinator.end(former, ABORT, client).error(),
                                coordinator.init(former).error()))
                        .as("%s after %d crashes", former, crashes)
                        .containsOnly(Errors.PRODUCER_FENCED);
            }
            if (crashes <= DoubtedIds.MAX_REMEMBERED) {
                assertThat(coordinator.add(new Producer(7, (short) 0), client, ORDERS))
                        .isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING);
            }
        }
    }

    @Test
    void theCommitOfATransactionThatTheLogHasLostIsFenced() {
        Producer producer = crash(TransactionVersion.TV_2, NEW, TransactionStatus.COMPLETE_COMMIT, 0);

        assertThat(coordinator.end(producer, COMMIT, NEW).error()).isEqualTo(Errors.PRODUCER_FENCED);
    }

    @Test
    void theDoubtCountsWhileTheLogRefusesIt() {
        Producer old = coordinator.init(null).producer();
        coordinator.log.refusing(true);
        coordinator.inDoubt.add(0);
        coordinator.failOver();
        coordinator.log.refusing(false);

        assertThat(coordinator.inDoubt).containsExactly(0);
        assertThat(coordinator.init(null).producer().id()).isGreaterThan(old.id());
        coordinator.time.advance(1_000);
        assertThat(coordinator.inDoubt).isEmpty();
    }

    @Test
    void itIsStoredOnceTheFollowersAreBack() {
        coordinator.init(null);
        coordinator.takesWrites = false;
        coordinator.inDoubt.add(0);
        coordinator.failOver();
        coordinator.time.advance(5_000);
        assertThat(coordinator.log.end()).isEqualTo(1);

        coordinator.takesWrites = true;
        coordinator.time.advance(1_000);

        assertThat(coordinator.log.end()).isEqualTo(2);
        assertThat(coordinator.inDoubt).isEmpty();
    }

    @Test
    void aRepeatedRequestGetsTheSameProducerAfterACrash() {
        Producer first = coordinator.init(null).producer();
        Producer second = coordinator.init(first).producer();
        coordinator.inDoubt.add(0);
        coordinator.failOver();
        coordinator.failOver();

        assertThat(coordinator.init(first).producer()).isEqualTo(second);
    }

    /** Returns the producer that the client has then. */
    private Producer crash(TransactionVersion version, short client, TransactionStatus status, int laterElections) {
        coordinator.clusterVersion = version;
        Producer producer = coordinator.init(null).producer();
        if (status != TransactionStatus.EMPTY) {
            coordinator.add(producer, client, ORDERS);
        }
        if (status.isPrepared()) {
            coordinator.markerErrors.put(ORDERS, Errors.NOT_LEADER_OR_FOLLOWER);
        }
        if (status.isPrepared() || status.isComplete()) {
            boolean commits = status == TransactionStatus.PREPARE_COMMIT || status == TransactionStatus.COMPLETE_COMMIT;
            Producer after =
                    coordinator.end(producer, commits ? COMMIT : ABORT, client).producer();
            producer = client == NEW ? after : producer;
        }
        assertThat(coordinator.state()).extracting(TransactionState::status).isEqualTo(status);
        coordinator.markerErrors.clear();
        coordinator.inDoubt.add(0);
        coordinator.failOver();
        assertThat(coordinator.inDoubt).isEmpty();
        for (int i = 0; i < laterElections; i++) {
            coordinator.failOver();
        }
        return producer;
    }
}
