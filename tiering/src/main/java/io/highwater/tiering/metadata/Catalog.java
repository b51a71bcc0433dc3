package io.highwater.tiering.metadata;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/** The segments that the records of one metadata partition describe. A record may be repeated or late. One thread. */
public final class Catalog {
    /** The broker id in the deletion of a segment that was no part of the log. It says nothing about the log start. */
    public static final int BESIDE_THE_LOG = -1;

    private final Map<TopicIdPartition, OfPartition> partitions = new HashMap<>();

    /** @param recordOffset of its first record */
    private record Entry(RemoteLogSegmentMetadata segment, long recordOffset) {}

    private static final class OfPartition {
        final Map<Uuid, Entry> entries = new LinkedHashMap<>();
        long deletedEndOffset;

        /** Null after a change. */
        @Nullable
        StoredSegments view;
    }

    /** Applies the record at an offset. Others than those about segments have no meaning in Kafka either. */
    public void apply(RemoteLogMetadata record, long offset) {
        if (record instanceof RemoteLogSegmentMetadata segment) {
            OfPartition known = partitions.computeIfAbsent(segment.topicIdPartition(), id -> new OfPartition());
            known.entries.putIfAbsent(segment.remoteLogSegmentId().id(), new Entry(segment, offset));
            known.view = null;
        } else if (record instanceof RemoteLogSegmentMetadataUpdate update) {
            update(update);
        }
    }

    private void update(RemoteLogSegmentMetadataUpdate update) {
        Uuid id = update.remoteLogSegmentId().id();
        OfPartition known = partitions.get(update.topicIdPartition());
        Entry old = known == null ? null : known.entries.get(id);
        if (known == null
                || old == null
                || !RemoteLogSegmentState.isValidTransition(old.segment.state(), update.state())) {
            return;
        }
        if (old.segment.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED
                && update.state() == RemoteLogSegmentState.DELETE_SEGMENT_STARTED
                && update.brokerId() != BESIDE_THE_LOG) {
            known.deletedEndOffset = Math.max(known.deletedEndOffset, old.segment.endOffset() + 1);
        }
        if (update.state() == RemoteLogSegmentState.DELETE_SEGMENT_FINISHED) {
            known.entries.remove(id);
        } else {
            known.entries.put(id, new Entry(old.segment.createWithUpdates(update), old.recordOffset));
        }
        known.view = null;
    }

    /** The same object for as long as nothing changes. */
    public StoredSegments of(TopicIdPartition partition) {
        OfPartition known = partitions.get(partition);
        if (known == null) {
            return StoredSegments.NONE;
        }
        if (known.view == null) {
            known.view = new StoredSegments(
                    known.entries.values().stream().map(Entry::segment).toList(), known.deletedEndOffset);
        }
        return known.view;
    }

    /** Null if the segment is unknown, or deleted. */
    public @Nullable RemoteLogSegmentState stateOf(RemoteLogSegmentId id) {
        OfPartition known = partitions.get(id.topicIdPartition());
        Entry entry = known == null ? null : known.entries.get(id.id());
        return entry == null ? null : entry.segment.state();
    }

    /** Those that have segments. */
    List<TopicIdPartition> partitions() {
        return partitions.entrySet().stream()
                .filter(each -> !each.getValue().entries.isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Forgets all other partitions; with {@code keepsSegments} only those without segments. */
    void retain(Set<TopicIdPartition> wanted, boolean keepsSegments) {
        partitions
                .entrySet()
                .removeIf(each -> !wanted.contains(each.getKey())
                        && (!keepsSegments || each.getValue().entries.isEmpty()));
    }

    /** No segment needs a record below it; {@link Long#MAX_VALUE} if there is no segment. */
    long firstNeededOffset() {
        return partitions.values().stream()
                .flatMap(known -> known.entries.values().stream().limit(1))
                .mapToLong(Entry::recordOffset)
                .min()
                .orElse(Long.MAX_VALUE);
    }
}
