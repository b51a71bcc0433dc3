package io.highwater.broker.replicas.recovery.sweep;

import static io.highwater.broker.replicas.recovery.sweep.SimulatedController.NAME;
import static io.highwater.broker.replicas.recovery.sweep.SimulatedController.TOPIC_ID;

import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.replication.FetchPosition;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.log.RemoteEnd;
import io.highwater.storage.log.SegmentExport;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.tiering.plan.Expiry;
import io.highwater.tiering.plan.Lineage;
import io.highwater.tiering.plan.RemoteLog;
import io.highwater.tiering.plan.RestartPoints;
import io.highwater.tiering.plan.Span;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/** Tiered storage in memory. The real {@code tiering.plan} decides which segments belong to a log. */
final class SimulatedStore {
    private static final int TXN_ENTRY_BYTES = 34;

    private final Map<RemoteLogSegmentMetadata, Copy> copies = new LinkedHashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Copy(byte[] batches, List<AbortedTxn> aborted, byte[] snapshot, List<LeaderEpoch> epochs) {}

    SimulatedStore copy() {
        SimulatedStore same = new SimulatedStore();
        same.copies.putAll(copies);
        return same;
    }

    RemoteLogs forBroker(SimulatedNode node) {
        return new RemoteLogs() {
            @Override
            public CompletableFuture<Optional<Records>> read(
                    TopicIdPartition id, SharedLog log, FetchSpec spec, long upperBound, boolean isOptional) {
                RemoteLog remote =
                        RemoteLog.of(segments(), new Lineage(log.epochs(), log.logEndOffset()), log.logStartOffset());
                ByteBuffer batches =
                        batchesOf(remote, spec.fetchOffset(), upperBound).buffer();
                return CompletableFuture.completedFuture(
                        Optional.of(new Records(batches, null, bytes -> {}, () -> {})));
            }

            @Override
            public void rebuild(TopicIdPartition id, FetchPosition asked) {
                Partition leader = node.cluster().partition(asked.leaderId());
                RestartPoints.among(segments(), leader.log().localStartOffset(), false).stream()
                        .findFirst()
                        .ifPresent(segment -> {
                            Copy copy = copies.get(segment);
                            var unused = node.partition()
                                    .followerSide()
                                    .onRemoteEnd(
                                            asked,
                                            new RemoteEnd(
                                                    leader.logStartOffset(),
                                                    segment.endOffset() + 1,
                                                    copy.epochs,
                                                    ByteBuffer.wrap(copy.snapshot)));
                        });
            }
        };
    }

    /** One round: a leader copies its whole segments and follows deletions, and each replica learns what the store has. */
    void round(Partition partition, long nowMs) throws IOException {
        SharedLog log = partition.log();
        RemoteLog remote = refresh(partition);
        while (partition.role().leading() && copy(partition, remote.endFrom(log.localStartOffset()), nowMs)) {
            RemoteLog before = remote;
            remote = refresh(partition);
            if (remote.endFrom(log.localStartOffset()) == before.endFrom(log.localStartOffset())) {
                break;
            }
        }
        long deletedEnd = log.epochs().isEmpty() ? 0 : log.epochs().get(0).startOffset();
        partition
                .remote()
                .raiseLogStart(
                        Expiry.startAfterDeletions(remote, log.logStartOffset(), log.localStartOffset(), deletedEnd),
                        partition.role().leaderEpoch());
    }

    /** The batches from an offset on, of one segment; none if the replica does not find it in the store. */
    MemoryRecords read(Partition partition, long offset) {
        return batchesOf(refresh(partition), offset, partition.log().localStartOffset());
    }

    private MemoryRecords batchesOf(RemoteLog remote, long offset, long upperBound) {
        Span span = remote.at(offset);
        if (span == null) {
            return MemoryRecords.EMPTY;
        }
        ByteBuffer bytes = ByteBuffer.wrap(copies.get(span.segment()).batches);
        int from = 0;
        int to = 0;
        for (RecordBatch batch :
                MemoryRecords.readableRecords(bytes.duplicate()).batches()) {
            from += batch.lastOffset() < offset ? batch.sizeInBytes() : 0;
            to += batch.nextOffset() <= Math.min(span.endOffset(), upperBound) || to == from ? batch.sizeInBytes() : 0;
            to = Math.max(from, to);
        }
        return MemoryRecords.readableRecords(bytes.slice(from, to - from));
    }

    /** The aborted transactions that may have records in a remote range. */
    List<AbortedTxn> aborted(Partition partition, long from, long to) throws IOException {
        List<AbortedTxn> found =
                new ArrayList<>(partition.log().inOneState(view -> view.abortedTransactions(from, to)));
        refresh(partition).withAbortsFrom(from).forEach(span -> found.addAll(copies.get(span.segment()).aborted));
        found.removeIf(txn -> txn.lastOffset() < from);
        return found;
    }

    private RemoteLog refresh(Partition partition) {
        SharedLog log = partition.log();
        List<LeaderEpoch> whole = new Lineage(log.epochs(), log.logEndOffset())
                .agreedWith(segments(), log.logStartOffset(), log.localStartOffset());
        if (!whole.equals(log.epochs())) {
            partition.remote().restoreEpochs(log.epochs(), whole);
        }
        RemoteLog remote =
                RemoteLog.of(segments(), new Lineage(log.epochs(), log.logEndOffset()), log.logStartOffset());
        partition.remote().onCopied(remote.endFrom(log.localStartOffset()), log.epochs());
        return remote;
    }

    private boolean copy(Partition leader, long offset, long nowMs) throws IOException {
        SharedLog log = leader.log();
        try (SegmentExport export = log.tiering().export(offset)) {
            if (export == null || export.endOffset() > leader.reads().lastStableOffset()) {
                return false;
            }
            long start = export.version().baseOffset();
            Map<Integer, Long> epochs = new Lineage(log.epochs(), log.logEndOffset()).within(start, export.endOffset());
            export.check();
            if (export.damage() != null || epochs.isEmpty()) {
                return false;
            }
            var segment = new RemoteLogSegmentMetadata(
                    new RemoteLogSegmentId(new TopicIdPartition(TOPIC_ID, NAME), new Uuid(5, copies.size())),
                    start,
                    export.endOffset() - 1,
                    export.maxTimestampMs(),
                    1,
                    nowMs,
                    export.version().sizeBytes(),
                    Optional.empty(),
                    RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
                    epochs,
                    !export.hasAborted());
            copies.put(
                    segment,
                    new Copy(
                            Files.readAllBytes(export.file(SegmentFiles.LOG)),
                            export.hasAborted() ? abortedIn(export.file(SegmentFiles.TXN_INDEX)) : List.of(),
                            Files.readAllBytes(export.producerSnapshot(nowMs)),
                            log.epochs().stream()
                                    .filter(epoch -> epoch.startOffset() < export.endOffset())
                                    .toList()));
            return true;
        }
    }

    private static List<AbortedTxn> abortedIn(Path index) throws IOException {
        ByteBuffer entries = ByteBuffer.wrap(Files.readAllBytes(index));
        List<AbortedTxn> found = new ArrayList<>();
        while (entries.remaining() >= TXN_ENTRY_BYTES) {
            entries.getShort();
            found.add(new AbortedTxn(entries.getLong(), entries.getLong(), entries.getLong(), entries.getLong()));
        }
        return found;
    }

    private List<RemoteLogSegmentMetadata> segments() {
        return List.copyOf(copies.keySet());
    }
}
