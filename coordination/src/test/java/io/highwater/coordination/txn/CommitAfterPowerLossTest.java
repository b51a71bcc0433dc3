package io.highwater.coordination.txn;

import static io.highwater.coordination.txn.Coordinating.NEW;
import static io.highwater.coordination.txn.Coordinating.OLD;
import static io.highwater.coordination.txn.Coordinating.ORDERS;
import static io.highwater.coordination.txn.Coordinating.PAYMENTS;
import static org.apache.kafka.common.requests.TransactionResult.ABORT;
import static org.apache.kafka.common.requests.TransactionResult.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A producer outlives a power loss of its coordinator's log, or of a partition of its transaction. */
class CommitAfterPowerLossTest {
    /** Of a producer that has committed, aborted, and begun a third transaction. */
    private static final int RECORDS = 8;

    private final Coordinating coordinator = new Coordinating();

    static List<Arguments> protocols() {
        return List.of(
                Arguments.of(TransactionVersion.TV_0, OLD),
                Arguments.of(TransactionVersion.TV_1, OLD),
                Arguments.of(TransactionVersion.TV_2, OLD),
                Arguments.of(TransactionVersion.TV_2, NEW));
    }

    static List<Arguments> cuts() {
        List<Arguments> all = new ArrayList<>();
        for (Arguments protocol : protocols()) {
            for (int kept = 0; kept <= RECORDS; kept++) {
                for (int waitMs : List.of(0, 2 * Coordinating.TIMEOUT_MS)) {
                    all.add(Arguments.of(protocol.get()[0], protocol.get()[1], kept, waitMs, false));
                    all.add(Arguments.of(protocol.get()[0], protocol.get()[1], kept, waitMs, true));
                }
            }
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("cuts")
    void itsCommitIsRefusedWhereverTheLogEnds(
            TransactionVersion version, short client, int kept, int waitMs, boolean writesOn) {
        coordinator.clusterVersion = version;
        Producer producer = transact(transact(coordinator.init(null).producer(), COMMIT, client), ABORT, client);
        coordinator.add(producer, client, ORDERS);
        assertThat(coordinator.log.end()).isEqualTo(RECORDS);

        losePower(kept);
        coordinator.time.advance(waitMs);
        coordinator.failOver();
        if (writesOn) {
            coordinator.add(producer, client, PAYMENTS);
        }

        assertThat(coordinator.end(producer, COMMIT, client).error())
                .isEqualTo(kept == 0 ? Errors.INVALID_PRODUCER_ID_MAPPING : Errors.PRODUCER_FENCED);
        Producer restarted = coordinator.init(null).producer();
        assertThat(restarted.id()).isNotEqualTo(producer.id());
        transact(restarted, COMMIT, client);
    }

    @ParameterizedTest
    @MethodSource("protocols")
    void anIdleProducerAbortsOnceAndGoesOn(TransactionVersion version, short client) {
        coordinator.clusterVersion = version;
        Producer producer = transact(coordinator.init(null).producer(), COMMIT, client);
        losePower(coordinator.log.end());

        assertThat(coordinator.add(producer, client, ORDERS)).isNotEqualTo(Errors.NONE);
        ProducerAnswer aborted = coordinator.end(producer, ABORT, client);

        assertThat(aborted.error()).isEqualTo(client == NEW ? Errors.NONE : Errors.INVALID_PRODUCER_ID_MAPPING);
        Producer next = (client == NEW ? aborted : coordinator.init(producer)).producer();
        coordinator.failOver();
        transact(next, COMMIT, client);
    }

    @ParameterizedTest
    @CsvSource({"0, orders, PRODUCER_FENCED", "2, orders, PRODUCER_FENCED", "0, others, NONE", "2, others, NONE"})
    void aPartitionsLossConcernsOnlyItsOpenTransactions(short client, String topic, Errors answer) {
        Producer producer = coordinator.begun(client);
        coordinator.time.advance(1);
        long lossMs = coordinator.time.milliseconds();
        coordinator.powerLosses = partition -> partition.topic().equals(topic) ? lossMs : 0;

        assertThat(coordinator.end(producer, COMMIT, client).error()).isEqualTo(answer);
        assertThat(coordinator.markers)
                .extracting(TxnMarkerEntry::transactionResult)
                .containsExactly(answer == Errors.NONE ? COMMIT : ABORT);
        transact(coordinator.init(null).producer(), COMMIT, client);
    }

    private void losePower(int keptRecords) {
        coordinator.time.advance(1);
        long lossMs = coordinator.time.milliseconds();
        coordinator.log.losePower(keptRecords);
        coordinator.powerLosses = partition -> partition.equals(ORDERS) || partition.equals(PAYMENTS) ? 0 : lossMs;
        coordinator.inDoubt.add(0);
        coordinator.failOver();
    }

    private Producer transact(Producer producer, TransactionResult result, short client) {
        assertThat(coordinator.add(producer, client, ORDERS)).isEqualTo(Errors.NONE);
        ProducerAnswer ended = coordinator.end(producer, result, client);
        assertThat(ended.error()).isEqualTo(Errors.NONE);
        return client == NEW ? ended.producer() : producer;
    }
}
