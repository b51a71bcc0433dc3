package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.replication.Leadership;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RollByWorkerTest {
    @TempDir
    Path directory;

    private final CompletableFuture<Void> workerIsFree = new CompletableFuture<>();
    private PartitionRoom room;
    private Partition partition;

    @BeforeEach
    void aFullSegmentAndABusyWorker() {
        room = new PartitionRoom(directory);
        partition =
                room.partition(0, Map.of("internal.segment.bytes", "100", "message.timestamp.type", "LogAppendTime"));
        partition.lead(
                new Leadership(0, 0, List.of(PartitionRoom.NODE), List.of(PartitionRoom.NODE), List.of(), List.of()));
        produce(ValidationBudget.unbounded());
        room.disk.submit(Lane.APPEND, room.disk(), workerIsFree::join);
    }

    @AfterEach
    void close() {
        workerIsFree.complete(null);
        room.close();
    }

    @Test
    void anEventLoopLeavesTheRollToAWorker() {
        AppendOutcome onLoop = produce(ValidationBudget.postponedBeyond(1_000));
        assertThat(partition.log().segmentCount()).isOne();

        workerIsFree.complete(null);

        assertThat(answerOnRelease(onLoop).baseOffset()).isOne();
        assertThat(partition.log().segmentCount()).isEqualTo(2);
    }

    @Test
    void aLeaderThatIsReplacedMeanwhileWritesNothing() {
        AppendOutcome onLoop = produce(ValidationBudget.postponedBeyond(1_000));

        partition.follow(2, 1, 1);
        workerIsFree.complete(null);

        assertThat(answerOnRelease(onLoop).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(partition.log().directory()).isDirectoryNotContaining("glob:**1.log");
    }

    @Test
    void aMarkerDoesNotOvertakeOneThatWaits() {
        Future<AppendOutcome> first = commit();
        ((PartitionLog) partition.log())
                .updateSettings(room.partition(1, Map.of("message.timestamp.type", "LogAppendTime"))
                        .log()
                        .settings());
        produce(ValidationBudget.unbounded()); // now the log is ready for a marker

        Future<AppendOutcome> again = commit();
        workerIsFree.complete(null);

        assertThat(first.await().baseOffset()).isEqualTo(2);
        assertThat(again.await().baseOffset()).isEqualTo(3);
    }

    private static AppendOutcome answerOnRelease(AppendOutcome outcome) {
        AppendOutcome.Queued queued = (AppendOutcome.Queued) outcome;
        return queued.released().map(released -> queued.answer().result()).await();
    }

    private Future<AppendOutcome> commit() {
        return partition
                .leaderSide()
                .endTransaction(
                        MemoryRecords.withEndTransactionMarker(
                                7, (short) 0, new EndTransactionMarker(ControlRecordType.COMMIT, 0)),
                        (short) 1,
                        1_000);
    }

    private AppendOutcome produce(ValidationBudget budget) {
        return partition
                .leaderSide()
                .produce(Batches.of(1, "x"), VerificationGuards.NONE, (short) 1, 0, budget)
                .result();
    }
}
