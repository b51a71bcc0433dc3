package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RollByWorkerTest {
    @TempDir
    Path directory;

    @Test
    void anEventLoopLeavesTheRollToAWorkerWhichDoesNotCheckTheStampedBatchAgain() {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            Partition partition = full(room);

            AppendOutcome onLoop = produce(partition, ValidationBudget.postponedBeyond(1_000));

            assertThat(partition.log().segmentCount()).isOne();
            assertThat(Objects.requireNonNull(onLoop.rest()).get().result().baseOffset())
                    .isOne();
            assertThat(partition.log().segmentCount()).isEqualTo(2);
        }
    }

    @Test
    void aLeaderThatIsReplacedMeanwhileWritesNothing() {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            Partition partition = full(room);
            AppendOutcome onLoop = produce(partition, ValidationBudget.postponedBeyond(1_000));

            partition.follow(2, 1, 1);

            assertThat(Objects.requireNonNull(onLoop.rest()).get().result().error())
                    .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(partition.log().directory()).isDirectoryNotContaining("glob:**1.log");
        }
    }

    private static Partition full(PartitionRoom room) {
        Partition partition =
                room.withFollower(Map.of("internal.segment.bytes", "100", "message.timestamp.type", "LogAppendTime"));
        produce(partition, ValidationBudget.unbounded());
        return partition;
    }

    private static AppendOutcome produce(Partition partition, ValidationBudget budget) {
        return partition
                .leaderSide()
                .produce(Batches.of(1, "x"), VerificationGuards.NONE, (short) 1, 0, budget)
                .result();
    }
}
