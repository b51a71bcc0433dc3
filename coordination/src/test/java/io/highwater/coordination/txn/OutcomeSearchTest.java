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
import java.util.Objects;
import org.apache.kafka.common.requests.TransactionResult;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Each history of four transactions, which commit or abort, with or without the partition. Each of them is the orphan in
 * turn, while the coordinator's log lacks each beginning, as after a compaction, and each end, as after a power loss.
 */
class OutcomeSearchTest {
    private static final int TRANSACTIONS = 4;

    private record Ended(Orphan orphan, TransactionResult outcome, int decisionOffset) {}

    @ParameterizedTest
    @ValueSource(shorts = {OLD, NEW})
    void itFindsEachRecordedOutcomeAndNeverThatOfAnotherTransaction(short client) {
        for (int history = 0; history < 1 << (2 * TRANSACTIONS); history++) {
            Coordinating coordinator = new Coordinating();
            List<Ended> transactions = run(coordinator, history, client);
            for (int start = 0; start < coordinator.log.end(); start++) {
                OutcomeSearch search = new OutcomeSearch(
                        transactions.stream().map(Ended::orphan).toList());
                for (int last = start; last < coordinator.log.end(); last++) {
                    SimulatedLog.Entry entry = coordinator.log.entry(last);
                    search.onRecord(
                            entry.key().duplicate(),
                            Objects.requireNonNull(entry.value()).duplicate());
                    for (Ended ended : transactions) {
                        TransactionResult recorded = last >= ended.decisionOffset ? ended.outcome : null;
                        boolean isCompacted = start > (client == NEW ? ended.decisionOffset + 1 : 0);
                        assertThat(search.outcomes().get(ended.orphan))
                                .as("history %d, records %d to %d, %s", history, start, last, ended)
                                .isIn(recorded, isCompacted ? null : recorded);
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {-5, 5})
    void aMarkerWhoseTimeFitsNoTransactionTellsNothing(int skewMs) {
        Coordinating coordinator = new Coordinating();
        Orphan third = run(coordinator, 0b11_01_11_11, OLD).get(2).orphan;
        OutcomeSearch search = new OutcomeSearch(List.of(
                new Orphan(ORDERS, third.producerId(), third.producerEpoch(), third.previousMarkerMs() + skewMs)));

        for (int offset = 0; offset < coordinator.log.end(); offset++) {
            search.onRecord(
                    coordinator.log.entry(offset).key(),
                    coordinator.log.entry(offset).value());
        }

        assertThat(search.outcomes()).isEmpty();
    }

    private static List<Ended> run(Coordinating coordinator, int history, short client) {
        List<Ended> inPartition = new ArrayList<>();
        Producer producer = coordinator.init(null).producer();
        long markerMs = 0;
        for (int i = 0; i < TRANSACTIONS; i++) {
            boolean writesThere = ((history >> (2 * i)) & 1) == 1;
            TransactionResult outcome = ((history >> (2 * i)) & 2) == 2 ? COMMIT : ABORT;
            coordinator.add(producer, client, writesThere ? ORDERS : PAYMENTS);
            coordinator.time.advance(1);
            if (writesThere) {
                inPartition.add(new Ended(
                        new Orphan(ORDERS, producer.id(), producer.epoch(), markerMs), outcome, coordinator.log.end()));
                markerMs = coordinator.time.milliseconds();
            }
            Producer next = coordinator.end(producer, outcome, client).producer();
            producer = client == NEW ? next : producer;
            coordinator.time.advance(i == 2 ? 0 : 10);
        }
        coordinator.init(null);
        return inPartition;
    }
}
