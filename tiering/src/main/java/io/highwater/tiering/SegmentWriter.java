package io.highwater.tiering;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochFile;
import io.highwater.storage.log.SegmentExport;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.metadata.Catalog;
import io.highwater.tiering.metadata.MetadataPartition;
import io.highwater.tiering.plan.Lineage;
import io.highwater.tiering.plan.RemoteLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/**
 * Changes the store, with a metadata record before and after each change. So whatever a crash leaves in the store is
 * known, and only complete segments are read.
 */
record SegmentWriter(RemoteStore store, MetadataPartition metadata, TieringSettings settings, LongSupplier wallMs) {
    /** Whether an attempt that has failed can be made again under its id. An outage then adds no metadata. */
    boolean isUnfinished(RemoteLogSegmentMetadata attempt) throws IOException {
        return metadata.stateOf(attempt.remoteLogSegmentId()) == RemoteLogSegmentState.COPY_SEGMENT_STARTED;
    }

    /** Checks the segment, and announces its copy. */
    RemoteLogSegmentMetadata begin(TopicIdPartition partition, SegmentExport export, Lineage lineage)
            throws IOException {
        if (export.damage() == null) {
            export.check();
        }
        refuseDamage(export);
        long start = export.version().baseOffset();
        Map<Integer, Long> epochs = lineage.within(start, export.endOffset());
        if (epochs.isEmpty()) {
            throw new IOException("the records of segment " + start + " have no leader epoch");
        }
        RemoteLogSegmentMetadata attempt = new RemoteLogSegmentMetadata(
                RemoteLogSegmentId.generateNew(partition),
                start,
                export.endOffset() - 1,
                export.maxTimestampMs(),
                settings.nodeId(),
                wallMs.getAsLong(),
                export.version().sizeBytes(),
                epochs,
                !export.hasAborted());
        metadata.write(attempt);
        return attempt;
    }

    /** Uploads the files. Returns the copy for {@link #confirm}; null if the segment has changed meanwhile. */
    @Nullable
    RemoteLogSegmentMetadata upload(RemoteLogSegmentMetadata attempt, SegmentExport export, List<LeaderEpoch> epochs)
            throws IOException {
        refuseDamage(export);
        Optional<CustomMetadata> custom = store.copy(attempt, files(attempt, export, epochs));
        RemoteLogSegmentMetadata copied =
                attempt.createWithUpdates(update(attempt, custom, RemoteLogSegmentState.COPY_SEGMENT_FINISHED));
        int customBytes = custom.map(bytes -> bytes.value().length).orElse(0);
        if (customBytes > settings.maxCustomMetadataBytes()) {
            store.delete(copied);
            throw new IOException("the store returns " + customBytes + " bytes of custom metadata, more than"
                    + " remote.log.metadata.custom.metadata.max.bytes=" + settings.maxCustomMetadataBytes());
        }
        if (!export.isUnchanged()) {
            store.delete(copied); // it was repaired, deleted or moved meanwhile
            return null;
        }
        return copied;
    }

    /** Also after a failure the copy may count, now or later. So its objects must never be uploaded again. */
    void confirm(RemoteLogSegmentMetadata copied) throws IOException {
        metadata.write(update(copied, copied.customMetadata(), RemoteLogSegmentState.COPY_SEGMENT_FINISHED));
        if (metadata.stateOf(copied.remoteLogSegmentId()) != RemoteLogSegmentState.COPY_SEGMENT_FINISHED) {
            store.delete(copied); // another broker has given the attempt up, perhaps before the objects were there
        }
    }

    /** As {@link #delete}, for a segment that is no part of the log, and may lie above its start. */
    void deleteLeftover(RemoteLogSegmentMetadata segment) throws IOException {
        delete(segment, Catalog.BESIDE_THE_LOG);
    }

    /**
     * The deletion of a finished copy tells later leaders that the log starts behind it. One that was chosen while it was
     * unfinished must not, although its confirmation may still come first.
     */
    void delete(RemoteLogSegmentMetadata segment) throws IOException {
        delete(segment, RemoteLog.isReadable(segment) ? settings.nodeId() : Catalog.BESIDE_THE_LOG);
    }

    private void delete(RemoteLogSegmentMetadata segment, int brokerId) throws IOException {
        RemoteLogSegmentState state = metadata.stateOf(segment.remoteLogSegmentId());
        if (state == null) {
            return;
        }
        if (state != RemoteLogSegmentState.DELETE_SEGMENT_STARTED) {
            metadata.write(new RemoteLogSegmentMetadataUpdate(
                    segment.remoteLogSegmentId(),
                    wallMs.getAsLong(),
                    segment.customMetadata(),
                    RemoteLogSegmentState.DELETE_SEGMENT_STARTED,
                    brokerId));
        }
        store.delete(segment);
        metadata.write(update(segment, segment.customMetadata(), RemoteLogSegmentState.DELETE_SEGMENT_FINISHED));
    }

    private LogSegmentData files(RemoteLogSegmentMetadata attempt, SegmentExport export, List<LeaderEpoch> epochs)
            throws IOException {
        String untilEnd = LeaderEpochFile.format(epochs.stream()
                .filter(epoch -> epoch.startOffset() < export.endOffset())
                .toList());
        return new LogSegmentData(
                export.file(SegmentFiles.LOG),
                export.file(SegmentFiles.OFFSET_INDEX),
                export.file(SegmentFiles.TIME_INDEX),
                attempt.isTxnIdxEmpty() ? Optional.empty() : Optional.of(export.file(SegmentFiles.TXN_INDEX)),
                export.producerSnapshot(wallMs.getAsLong()),
                ByteBuffer.wrap(untilEnd.getBytes(StandardCharsets.UTF_8)));
    }

    private RemoteLogSegmentMetadataUpdate update(
            RemoteLogSegmentMetadata segment, Optional<CustomMetadata> custom, RemoteLogSegmentState state) {
        return new RemoteLogSegmentMetadataUpdate(
                segment.remoteLogSegmentId(), wallMs.getAsLong(), custom, state, settings.nodeId());
    }

    private static void refuseDamage(SegmentExport export) throws IOException {
        Damage damage = export.damage();
        if (damage != null) {
            throw new IOException("it waits for the repair of " + damage);
        }
    }
}
