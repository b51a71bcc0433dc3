package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.Leadership;
import io.highwater.replication.Membership;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A write with acks=1 comes to a leader that may have been replaced. */
class HeldAcknowledgementTest implements Membership {
    private static final int TIMEOUT_MS = 30_000;

    private boolean mayBeReplaced = true;
    private boolean isCutOff;

    @ParameterizedTest
    @CsvSource({
        "commit, NONE",
        "certainty, NONE",
        "shrink, NONE",
        "successor, NOT_LEADER_OR_FOLLOWER",
        "cut, REQUEST_TIMED_OUT",
        "timeout, REQUEST_TIMED_OUT"
    })
    void itWaitsUntilTheLeaderKnowsMore(String event, Errors answer, @TempDir Path directory) {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            room.membership = this;
            Partition partition = room.withFollower(Map.of("min.insync.replicas", "2"));
            Future<AppendOutcome> response = produce(partition, (short) 1);
            room.clock.advance(1_000);
            assertThat(response.isComplete()).isFalse();

            switch (event) {
                case "commit" ->
                    partition.fetch(PartitionRoom.replica(2, 1)).slice().release();
                case "shrink" -> partition.lead(new Leadership(0, 1, List.of(1, 2), List.of(1), List.of(), List.of()));
                case "certainty" -> mayBeReplaced = false;
                case "successor" -> partition.stop(Errors.NOT_LEADER_OR_FOLLOWER);
                case "cut" -> {
                    isCutOff = true;
                    room.clock.advance(TIMEOUT_MS);
                }
                default -> room.clock.advance(TIMEOUT_MS);
            }
            room.clock.advance(100);

            assertThat(response.result().error()).isEqualTo(answer);
            assertThat(partition.leaderSide().hasUncommittedAcks())
                    .isEqualTo(answer == Errors.NONE && !event.equals("commit"));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 3, 1", "1, 1, 1", "1, 1, 2", "1, 2, 3"})
    void itDoesNotWaitIfNobodyListensOrNoCommitCanTellAnything(
            short acks, int inSync, String minInSync, @TempDir Path directory) {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            room.membership = this;
            Partition partition = room.partition(0, Map.of("min.insync.replicas", minInSync));
            partition.lead(
                    new Leadership(0, 0, List.of(1, 2, 3), List.of(1, 2, 3).subList(0, inSync), List.of(), List.of()));

            assertThat(produce(partition, acks).result().error()).isEqualTo(Errors.NONE);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, commit", "1, commit", "-1, commit", "1, successor"})
    void aLeaderKnowsWhetherASuccessorCouldLackAnAcknowledgedRecord(short acks, String event, @TempDir Path directory) {
        try (PartitionRoom room = new PartitionRoom(directory)) {
            Partition partition = room.withFollower(Map.of());

            var unused = produce(partition, acks);
            assertThat(partition.leaderSide().hasUncommittedAcks()).isEqualTo(acks != -1);

            if (event.equals("commit")) {
                partition.fetch(PartitionRoom.replica(2, 1)).slice().release();
            } else {
                partition.follow(2, 1, 1);
                partition.lead(new Leadership(2, 2, List.of(1, 2), List.of(1, 2), List.of(), List.of()));
            }
            assertThat(partition.leaderSide().hasUncommittedAcks()).isFalse();
        }
    }

    private static Future<AppendOutcome> produce(Partition partition, short acks) {
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1]));
        return partition
                .leaderSide()
                .produce(records, VerificationGuards.NONE, acks, TIMEOUT_MS, ValidationBudget.unbounded());
    }

    @Override
    public boolean mayBeReplaced(long nowMs) {
        return mayBeReplaced;
    }

    @Override
    public boolean isCutOff() {
        return isCutOff;
    }

    @Override
    public boolean isActive(int brokerId) {
        return true;
    }

    @Override
    public long brokerEpoch(int brokerId) {
        return -1;
    }
}
