package io.highwater.benchmark.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.benchmark.network.RecordTimes.Writer;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecordTimesTest {
    private final RecordTimes times = new RecordTimes(2);

    @Test
    void clientsFlowOnlyIfEachWriterIsReadThroughEachPartition() {
        for (Writer stalled : Writer.values()) {
            for (int stalledPartition = 0; stalledPartition < 2; stalledPartition++) {
                RecordTimes fresh = new RecordTimes(2);
                int unread = -1;
                for (Writer writer : Writer.values()) {
                    for (int partition = 0; partition < 2; partition++) {
                        int id = fresh.onSent(writer, partition, 0);
                        fresh.onAnswered(id, true, 1);
                        if (writer == stalled && partition == stalledPartition) {
                            unread = id;
                        } else {
                            fresh.onRead(id, 2);
                        }
                    }
                }
                assertThat(fresh.flows(2)).isFalse();

                fresh.onRead(unread, 3);

                assertThat(fresh.flows(RecordTimes.FRESH_MS)).isTrue();
                assertThat(fresh.flows(RecordTimes.FRESH_MS + 1)).isFalse();
            }
        }
    }

    @Test
    void aWaitCountsIfItEndsAfterTheFaultBeganOrNever() {
        times.onAnswered(times.onSent(Writer.QUICK, 0, 0), true, 9000);
        times.onAnswered(times.onSent(Writer.QUICK, 0, 9900), false, 12_900);
        times.onSent(Writer.DEFAULT, 1, 11_000);

        assertThat(times.longestWaitMs(Writer.QUICK, 10_000, 50_000)).isEqualTo(3000);
        assertThat(times.longestWaitMs(Writer.DEFAULT, 10_000, 50_000)).isEqualTo(39_000);
        assertThat(times.failed()).isEqualTo(1);
        assertThat(times.isAllAnswered()).isFalse();
    }

    @Test
    void theReaderIsLateOnlyForWhatWasAcknowledgedWithAcksAll() {
        acknowledged(Writer.ACKS_ONE, 0);
        times.onAnswered(times.onSent(Writer.QUICK, 0, 0), false, 0);
        int id = acknowledged(Writer.DEFAULT, 1000);
        assertThat(times.longestDelayMs(0, 9000)).isEqualTo(8000);

        times.onRead(id, 3000);
        times.onRead(id, 7000);

        assertThat(times.longestDelayMs(0, 9000)).isEqualTo(2000);
    }

    @Test
    void aRecordIsLostIfItWasAcknowledgedAndIsNotStored() {
        acknowledged(Writer.ACKS_ONE, 0);
        acknowledged(Writer.ACKS_ONE, 9999);
        int stored = acknowledged(Writer.ACKS_ONE, 11_000);
        times.onRead(acknowledged(Writer.DEFAULT, 11_000), 11_001);
        times.onAnswered(times.onSent(Writer.ACKS_ONE, 0, 11_000), false, 12_000);

        assertThat(times.lost(Writer.ACKS_ONE, 10_000, Set.of(stored))).isEqualTo(1);
        assertThat(times.lost(Writer.DEFAULT, 10_000, Set.of(stored))).isEqualTo(1);
    }

    private int acknowledged(Writer writer, long nowMs) {
        int id = times.onSent(writer, 0, nowMs);
        times.onAnswered(id, true, nowMs);
        return id;
    }
}
