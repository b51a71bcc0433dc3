package io.highwater.tiering.read;

import static io.highwater.broker.fuzz.SampleBatches.TIME_MS;

import io.highwater.broker.fuzz.Input;
import io.highwater.broker.fuzz.Parser;
import io.highwater.broker.fuzz.SampleBatches;
import io.highwater.broker.fuzz.SampleLog;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.plan.Lineage;
import io.highwater.tiering.plan.RemoteLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/** For fuzzing: the batches and indexes that a remote store returns, without checksums for the indexes. */
public final class RemoteParsers {
    private static final int RANGE_BYTES = 200;
    private static final RangeBuffers HEAP = new RangeBuffers(RANGE_BYTES, 0, 64 << 20);
    private static final List<IndexType> INDEXES =
            List.of(IndexType.OFFSET, IndexType.TIMESTAMP, IndexType.TRANSACTION);

    private RemoteParsers() {}

    /** Describes the first segment of {@link SampleLog}. */
    public static RemoteLogSegmentMetadata segment(int sizeBytes, Optional<CustomMetadata> custom) {
        return new RemoteLogSegmentMetadata(
                new RemoteLogSegmentId(new TopicIdPartition(Uuid.ONE_UUID, 0, "orders"), Uuid.ONE_UUID),
                0,
                SampleLog.SECOND_SEGMENT - 1,
                TIME_MS + SampleLog.SECOND_SEGMENT,
                1,
                TIME_MS,
                sizeBytes,
                custom,
                RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                Map.of(0, 0L, 1, 6L));
    }

    public static Parser range() {
        return Parser.of("Range", SampleBatches.segments(), input -> {
                    byte[] batches = SampleBatches.mended(input);
                    if (batches.length == 0) {
                        return false;
                    }
                    RemoteStore store = new RemoteStore(new OneSegment(batches, Map.of()), Clock.SYSTEM);
                    Range range = Range.read(
                            store, HEAP, segment(batches.length, Optional.empty()), 0, (1 + input.variant()) * 20);
                    return range.slice(range.endOffset() - 1, Long.MAX_VALUE, RANGE_BYTES)
                            .hasRemaining();
                })
                .declaring(RemoteDamageException.class);
    }

    /** The variant is the index that is replaced. The search by time uses those for offsets and times. */
    public static Parser indexes(SampleLog sample) throws IOException {
        byte[] batches = sample.file(SegmentFiles.name(0, SegmentFiles.LOG));
        Map<IndexType, byte[]> good = Map.of(
                IndexType.OFFSET, sample.file(SegmentFiles.name(0, SegmentFiles.OFFSET_INDEX)),
                IndexType.TIMESTAMP, sample.file(SegmentFiles.name(0, SegmentFiles.TIME_INDEX)),
                IndexType.TRANSACTION, sample.file(SegmentFiles.name(0, SegmentFiles.TXN_INDEX)));
        RemoteLogSegmentMetadata segment = segment(batches.length, Optional.empty());
        TieredLog log = tiered(sample, segment);
        List<Input> seeds = INDEXES.stream()
                .map(type -> new Input(INDEXES.indexOf(type), good.get(type)))
                .toList();
        return Parser.of("an index of a remote segment", seeds, input -> {
                    Map<IndexType, byte[]> indexes = new HashMap<>(good);
                    indexes.put(input.among(INDEXES), input.bytes());
                    RemoteStore store = new RemoteStore(new OneSegment(batches, indexes), Clock.SYSTEM);
                    List<AbortedTxn> aborted = new ArrayList<>();
                    Aborts.read(store, segment).collect(log.requireSpanAt(0), 0, SampleLog.SECOND_SEGMENT, aborted);
                    return new TimestampSearch(store, HEAP, log, TIME_MS + 7, RANGE_BYTES)
                                    .below(SampleLog.SECOND_SEGMENT)
                                    .isPresent()
                            && !aborted.isEmpty();
                })
                .declaring(RemoteDamageException.class);
    }

    /** Only the start and the epochs of the local log are used, which it knows without its files. */
    private static TieredLog tiered(SampleLog sample, RemoteLogSegmentMetadata segment) throws IOException {
        try (PartitionLog local = sample.restored()) {
            return new TieredLog(
                    local, RemoteLog.of(List.of(segment), new Lineage(local.epochs(), local.logEndOffset()), 0));
        }
    }

    private static final class OneSegment implements RemoteStorageManager {
        private final byte[] batches;
        private final Map<IndexType, byte[]> indexes;

        OneSegment(byte[] batches, Map<IndexType, byte[]> indexes) {
            this.batches = batches;
            this.indexes = indexes;
        }

        @Override
        public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int endInclusive) {
            return new ByteArrayInputStream(batches, start, endInclusive + 1 - start);
        }

        @Override
        public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) {
            return fetchLogSegment(segment, start, batches.length - 1);
        }

        @Override
        public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) {
            return new ByteArrayInputStream(indexes.get(type));
        }

        @Override
        public Optional<CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData files) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }
}
