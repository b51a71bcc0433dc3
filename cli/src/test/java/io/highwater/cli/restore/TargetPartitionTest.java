package io.highwater.cli.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.cli.restore.SimulatedLeader.Fate;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TargetPartitionTest {
    private static final long PRODUCER = RestoreProducer.idOf("backup", "topic", 0, List.of(), List.of());
    private static final int RECORDS = 6;
    private static final int MAX_ATTEMPTS = 30;

    /** A run that makes so few attempts is killed at its first, second or third failure in a row. */
    private static final List<Integer> ATTEMPTS_OF_A_RUN = List.of(1, 2, 3, MAX_ATTEMPTS);

    @Test
    void eachBatchIsCommittedOnceWhateverBecomesOfFourWritesAndTheirRuns() throws Exception {
        int kinds = Fate.values().length;
        for (int choice = 0; choice < kinds * kinds * kinds * kinds; choice++) {
            for (int attempts : ATTEMPTS_OF_A_RUN) {
                SimulatedLeader leader = new SimulatedLeader();
                for (int rest = choice; leader.fates.size() < 4; rest /= kinds) {
                    leader.fates.add(List.of(Fate.values()).get(rest % kinds));
                }
                String what = leader.fates + " with " + attempts + " attempts";

                for (int runs = 1; !completes(leader, attempts); runs++) {
                    assertThat(runs).as(what).isLessThan(MAX_ATTEMPTS);
                }

                assertThat(leader.isCommitted()).as(what).isTrue();
                assertThat(leader.log.stream().map(RecordBatch::baseSequence).toList())
                        .as(what)
                        .isEqualTo(List.of(0, 2, 4));
            }
        }
    }

    @Test
    void aRunThatWasOvertakenWritesNothing() throws Exception {
        SimulatedLeader leader = new SimulatedLeader();
        TargetPartition slow = partition(leader, 1);
        slow.write(batch(PRODUCER, 0), 0);
        assertThat(completes(leader, 1)).isTrue();

        slow.write(batch(PRODUCER, 2), 2);

        assertThat(leader.log).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"ANSWERED", "NEVER_ARRIVES", "COMMITTED", "COMMITTED_LATER", "WAITS_FOR_THE_DISK"})
    void anotherClientIsBlamedOnlyForItsOwnRecords(Fate fate) throws Exception {
        for (long intruder : List.of(PRODUCER, 7L)) {
            SimulatedLeader leader = new SimulatedLeader();
            TargetPartition partition = partition(leader, MAX_ATTEMPTS);
            partition.write(batch(PRODUCER, 0), 0);
            leader.intruder = batch(intruder, 0);
            leader.fates.add(fate);

            assertThatThrownBy(() -> partition.write(batch(PRODUCER, 2), 2))
                    .isInstanceOf(KafkaException.class)
                    .hasMessageContaining(intruder == PRODUCER ? "has a batch twice" : "another client writes");
        }
    }

    @Test
    void aDelayedWriteBehindTheLastBatchIsNoticedButAClientMayWriteThere() throws Exception {
        SimulatedLeader delayed = new SimulatedLeader();
        SimulatedLeader used = new SimulatedLeader();
        assertThat(completes(delayed, 1) && completes(used, 1)).isTrue();

        delayed.append(batch(PRODUCER, 2));
        used.append(batch(7, 0));

        partition(used, MAX_ATTEMPTS).checkNoneIsRepeated(RECORDS, PRODUCER);
        assertThatThrownBy(() -> partition(delayed, MAX_ATTEMPTS).checkNoneIsRepeated(RECORDS, PRODUCER))
                .hasMessageContaining("has a batch twice");
        assertThatThrownBy(() -> partition(new SimulatedLeader(), MAX_ATTEMPTS).checkNoneIsRepeated(RECORDS, PRODUCER))
                .hasStackTraceContaining("has lost records");
    }

    private static boolean completes(SimulatedLeader leader, int attempts) throws InterruptedException {
        TargetPartition partition = partition(leader, attempts);
        try {
            for (long offset = partition.restoredCount(id -> id == PRODUCER); offset < RECORDS; offset += 2) {
                partition.write(batch(PRODUCER, offset), offset);
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static TargetPartition partition(SimulatedLeader leader, int attempts) {
        return new TargetPartition(new TopicPartition("orders", 0), leader, (what, attempt) -> {
            for (int made = 1; ; made++) {
                try {
                    return attempt.run();
                } catch (IOException | ExecutionException e) {
                    if (made == attempts) {
                        throw new IOException(what, e);
                    }
                }
            }
        });
    }

    private static MemoryRecords batch(long producerId, long offset) {
        SimpleRecord record = new SimpleRecord(1, new byte[1]);
        return MemoryRecords.withIdempotentRecords(
                Compression.NONE, producerId, (short) 0, RestoreProducer.sequenceOf(offset), record, record);
    }
}
