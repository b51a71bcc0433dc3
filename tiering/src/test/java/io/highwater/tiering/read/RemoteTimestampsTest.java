package io.highwater.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class RemoteTimestampsTest {
    private static final TopicIdPartition ORDERS = new TopicIdPartition(new Uuid(1, 2), 0, "orders");

    private final RemoteTimestamps timestamps = new RemoteTimestamps();
    private final AtomicInteger releases = new AtomicInteger();
    private final ByteBuffer batch = MemoryRecords.withRecords(
                    Compression.gzip().build(),
                    new SimpleRecord(1_000, new byte[1]),
                    new SimpleRecord(9_000, new byte[1]))
            .buffer();

    @Test
    void aRecordInsideABatchHasItsOwnTimestamp() {
        assertThat(at(0)).isEqualTo(1_000);
        assertThat(at(1)).isEqualTo(9_000);
    }

    @Test
    void aBatchThatCannotBeDecodedIsReadOnce() {
        batch.putShort(DefaultRecordBatch.RECORD_BATCH_OVERHEAD, (short) 0);

        assertThat(at(1)).isEqualTo(-1);
        assertThat(at(1)).isEqualTo(-1);
        assertThat(releases).hasValue(1);
    }

    private long at(long offset) {
        var records = new RemoteRecords(batch.duplicate(), null, bytes -> {}, releases::incrementAndGet);
        return timestamps.at(ORDERS, offset, () -> CompletableFuture.completedFuture(records));
    }
}
