package io.highwater.cli.copy;

import io.highwater.cli.transfer.BatchReader;
import io.highwater.cli.transfer.RawRecord;
import io.highwater.cli.transfer.SourceBatch;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;

/** Reads committed records by their places. One fetch serves all that are near each other. For one thread. */
final class ScatteredRecords {
    /** If the next record is further away than so many offsets, a fetch asks for a single batch. */
    private static final int NEAR_OFFSETS = 2_000;

    private static final int NEAR_BYTES = 1 << 20;

    private final BatchReader reader;

    interface Visitor {
        void onFound(Place place, RawRecord record) throws IOException, InterruptedException;

        void onMissing(Place place, Unsent reason) throws IOException, InterruptedException;
    }

    ScatteredRecords(BatchReader reader) {
        this.reader = reader;
    }

    /** The places must be below the stable offsets of their partitions. Each is visited once, in their order. */
    void read(NavigableSet<Place> places, Visitor visitor) throws IOException, InterruptedException {
        for (Place first = places.isEmpty() ? null : places.first(); first != null; ) {
            TopicIdPartition partition = first.partition();
            Place near = new Place(partition, first.offset() + NEAR_OFFSETS);
            int maxBytes = places.subSet(first, false, near, true).isEmpty() ? 1 : NEAR_BYTES;
            BatchReader.Chunk chunk = reader.fetch(
                    partition,
                    new BatchReader.Range(first.offset(), Long.MAX_VALUE),
                    maxBytes,
                    IsolationLevel.READ_COMMITTED);
            Place end = new Place(partition, chunk.next());
            Deque<Place> wanted = new ArrayDeque<>(places.subSet(first, end));
            for (SourceBatch batch : chunk.batches()) {
                if (!wanted.isEmpty()
                        && wanted.getFirst().offset() <= batch.header().lastOffset()) {
                    visit(reader.recordsOf(batch), wanted, visitor);
                }
            }
            for (Place missing : wanted) {
                visitor.onMissing(missing, chunk.isDeleted() ? Unsent.EXPIRED : Unsent.COMPACTED);
            }
            first = places.ceiling(end);
        }
    }

    private static void visit(List<RawRecord> records, Deque<Place> wanted, Visitor visitor)
            throws IOException, InterruptedException {
        for (RawRecord record : records) {
            while (!wanted.isEmpty() && wanted.getFirst().offset() <= record.offset()) {
                Place place = wanted.removeFirst();
                if (place.offset() == record.offset()) {
                    visitor.onFound(place, record.detached());
                } else {
                    visitor.onMissing(place, Unsent.COMPACTED);
                }
            }
        }
    }
}
