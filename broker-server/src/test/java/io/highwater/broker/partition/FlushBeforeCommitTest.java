package io.highwater.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.Leadership;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With {@code flush.messages}, consumers get nothing that a power failure of the leader could take back. */
class FlushBeforeCommitTest {
    @TempDir
    Path directory;

    private PartitionRoom room;
    private final CountDownLatch disk = new CountDownLatch(1);

    @BeforeEach
    void aBusyDisk() {
        room = new PartitionRoom(directory);
        var unused = room.disk.run(disk::await);
    }

    @AfterEach
    void close() {
        disk.countDown();
        room.close();
    }

    @ParameterizedTest
    @ValueSource(shorts = {-1, 0, 1})
    void theHighWatermarkWaitsForTheLeadersFlushThoughTheFollowerHasTheRecord(short acks) {
        Partition partition = room.withFollower(Map.of("flush.messages", "1"));
        Future<AppendOutcome> response = produce(partition, acks);
        partition.fetch(PartitionRoom.replica(2, 1)).slice().release();
        assertThat(partition.highWatermark()).isZero();

        disk.countDown();

        assertThat(response.await().error()).isEqualTo(Errors.NONE);
        assertThat(partition.highWatermark()).isOne();
    }

    @Test
    void onlyTheRecordsFromTheOneThatNeedsAFlushOnWait() {
        Partition partition = room.partition(0, Map.of("flush.messages", "3"));
        partition.lead(new Leadership(0, 0, List.of(1), List.of(1)));
        List<Future<AppendOutcome>> responses =
                Stream.generate(() -> produce(partition, (short) -1)).limit(4).toList();
        assertThat(partition.highWatermark()).isEqualTo(2);

        disk.countDown();
        Future.all(responses).await();

        assertThat(produce(partition, (short) -1).result().nextOffset()).isEqualTo(5);
        assertThat(partition.highWatermark()).isEqualTo(5);
    }

    @Test
    void theRegularFlushStandsInForOneThatWasNotDone() throws IOException {
        Partition partition = room.partition(0, Map.of("flush.messages", "1"));
        partition.lead(new Leadership(0, 0, List.of(1), List.of(1)));
        var unused = produce(partition, (short) 1);
        partition.log().flush();

        partition.maintenance().flushIfDue();

        assertThat(partition.highWatermark()).isOne();
    }

    private Future<AppendOutcome> produce(Partition partition, short acks) {
        return partition
                .leaderSide()
                .produce(
                        Batches.of(room.clock.wallMs(), "a"),
                        VerificationGuards.NONE,
                        acks,
                        1_000,
                        ValidationBudget.unbounded());
    }
}
