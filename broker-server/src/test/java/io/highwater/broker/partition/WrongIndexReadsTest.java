package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WrongIndexReadsTest {
    @TempDir
    Path directory;

    @Test
    void onlyReadersOfCommittedRecordsStopAtAWrongIndex() {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            Partition partition = room.alone();
            List.of("a", "b", "c").forEach(value -> produce(partition, Batches.of(room.clock.wallMs(), value)));

            partition.log().damage().add(new Damage(Damage.Kind.INDEX, 0, 1, 2, "a test"));

            assertThat(room.read(partition, 1)).containsExactly("b", "c");
            assertThat(partition.reads().isDamagedAt(1, Isolation.LOG_END)).isFalse();
            assertThat(partition.reads().isDamagedAt(1, Isolation.LAST_STABLE_OFFSET))
                    .isTrue();
            assertThat(List.of(0, 1, 2))
                    .map(offset -> committed(partition, offset))
                    .containsExactly("[a]", "KAFKA_STORAGE_ERROR", "[c]");
            assertThat(room.failures).isEmpty();
        }
    }

    private static String committed(Partition partition, long offset) {
        FetchOutcome outcome = partition.fetch(PartitionRoom.consumer(offset, 1 << 20, Isolation.LAST_STABLE_OFFSET));
        try {
            return outcome.error() == Errors.NONE
                    ? Batches.values(outcome.slice().view()).toString()
                    : outcome.error().name();
        } finally {
            outcome.slice().release();
        }
    }

    private static void produce(Partition partition, MemoryRecords records) {
        AppendOutcome outcome = partition
                .leaderSide()
                .produce(records, VerificationGuards.NONE, (short) 1, 0, ValidationBudget.unbounded())
                .await();
        assertThat(outcome.error()).isEqualTo(Errors.NONE);
    }
}
