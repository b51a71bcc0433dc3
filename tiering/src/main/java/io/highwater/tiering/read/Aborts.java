package io.highwater.tiering.read;

import io.highwater.storage.segment.AbortedTxn;
import io.highwater.tiering.access.Activity;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.plan.Span;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/** Aborted transactions, ascending by the offset of their marker. */
record Aborts(List<AbortedTxn> list) implements RemoteCache.Value {
    private static final int ENTRY_BYTES = 34;
    private static final int OBJECT_BYTES = 56;

    /** Reads the transaction index of a segment. */
    static Aborts read(RemoteStore store, RemoteLogSegmentMetadata segment) throws IOException {
        ByteBuffer index;
        try {
            index = store.index(Activity.FETCH, segment, IndexType.TRANSACTION);
        } catch (IOException e) {
            if (e.getCause() instanceof RemoteResourceNotFoundException) {
                // Kafka before 4.0 did not note which segments have none. A lost segment has no time index either.
                store.index(Activity.FETCH, segment, IndexType.TIMESTAMP);
                return new Aborts(List.of());
            }
            throw e;
        }
        List<AbortedTxn> all = new ArrayList<>();
        while (index.hasRemaining()) {
            if (index.remaining() < ENTRY_BYTES || index.getShort() != 0) {
                throw new RemoteDamageException(
                        "the transaction index of " + RemoteStore.nameOf(segment) + " is damaged");
            }
            all.add(new AbortedTxn(index.getLong(), index.getLong(), index.getLong(), index.getLong()));
        }
        return new Aborts(all);
    }

    /**
     * Adds those that have records in [start, end) and their marker in the span.
     *
     * @return whether no later span can have more
     */
    boolean collect(Span span, long start, long end, List<AbortedTxn> found) {
        for (AbortedTxn txn : list) {
            if (txn.lastOffset() >= Math.max(start, span.startOffset()) && txn.lastOffset() < span.endOffset()) {
                if (txn.firstOffset() < end) {
                    found.add(txn);
                }
                if (txn.allEndedBelow() >= end) {
                    return true;
                }
            }
        }
        return false;
    }

    @Override
    public long sizeBytes() {
        return (long) list.size() * OBJECT_BYTES;
    }
}
