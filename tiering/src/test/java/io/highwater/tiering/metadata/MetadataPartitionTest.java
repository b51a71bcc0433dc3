package io.highwater.tiering.metadata;

import static io.highwater.tiering.plan.Segments.PARTITION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.tiering.plan.Segments;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MetadataPartitionTest {
    private final List<byte[]> values = new ArrayList<>();
    private long start;

    /** Each record's timestamp is its offset. */
    private final MetadataTopic topic = new MetadataTopic() {
        @Override
        public void mendSettings() {}

        @Override
        public Description describe() {
            return new Description(Uuid.ONE_UUID, 1, Set.of(0));
        }

        @Override
        public void create() {}

        @Override
        public long append(int partition, byte[] value) {
            values.add(value);
            return values.size() - 1L;
        }

        @Override
        public @Nullable Read read(int partition, long offset) {
            if (offset < start) {
                return null;
            }
            return new Read(
                    offset == values.size()
                            ? MemoryRecords.EMPTY
                            : MemoryRecords.withRecords(
                                    offset, Compression.NONE, new SimpleRecord(values.get((int) offset))),
                    values.size());
        }

        @Override
        public long offsetFor(int partition, long timestampMs) {
            return timestampMs >= values.size() ? -1 : Math.max(start, timestampMs);
        }

        @Override
        public void deleteBefore(int partition, long offset) {
            start = offset;
        }
    };

    private final MetadataPartition leader = new MetadataPartition(topic, 0);
    private final MetadataPartition other = new MetadataPartition(topic, 0);

    @Test
    void aPartitionThatIsNewHereGetsItsOlderSegments() throws IOException {
        other.follow(Set.of(), false);
        RemoteLogSegmentMetadata segment = copy(0);
        topic.append(0, new byte[] {1, 2, 3});
        other.follow(Set.of(), false);
        assertThatThrownBy(() -> other.segmentsOf(PARTITION)).hasMessageContaining("has not been read yet");

        other.follow(Set.of(PARTITION), false);

        assertThat(other.stateOf(segment.remoteLogSegmentId())).isEqualTo(RemoteLogSegmentState.COPY_SEGMENT_FINISHED);
    }

    /** KAFKA-20033. */
    @Test
    void oldRecordsOfDeletedSegmentsAreRemovedAndAReaderThatMissedThemBeginsAgain() throws IOException {
        RemoteLogSegmentMetadata old = copy(0);
        other.follow(Set.of(PARTITION), false);
        leader.write(Segments.update(old, RemoteLogSegmentState.DELETE_SEGMENT_STARTED));
        leader.write(Segments.update(old, RemoteLogSegmentState.DELETE_SEGMENT_FINISHED));
        RemoteLogSegmentMetadata kept = copy(10);

        leader.trim(1);
        assertThat(start).isEqualTo(1);
        leader.trim(100);
        assertThat(start).isEqualTo(4);

        other.follow(Set.of(PARTITION), false);
        assertThat(other.segmentsOf(PARTITION).segments())
                .extracting(RemoteLogSegmentMetadata::remoteLogSegmentId)
                .containsExactly(kept.remoteLogSegmentId());
    }

    @Test
    void aFinishedCopyOfAnyPartitionShowsThatTheStoreWasUsed() throws IOException {
        leader.follow(Set.of(), true);
        leader.write(Segments.started(0, 10, Map.of(0, 0L)));
        assertThat(new PastCopies(topic).exist()).isFalse();

        copy(0);
        assertThat(new PastCopies(topic).exist()).isTrue();

        start = values.size();
        assertThat(new PastCopies(topic).exist()).isTrue();
    }

    private RemoteLogSegmentMetadata copy(long base) throws IOException {
        leader.follow(Set.of(), true);
        RemoteLogSegmentMetadata segment = Segments.started(base, base + 10, Map.of(0, base));
        leader.write(segment);
        leader.write(Segments.update(segment, RemoteLogSegmentState.COPY_SEGMENT_FINISHED));
        return segment;
    }
}
