package io.highwater.storage.repair;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.SegmentBytes;
import io.highwater.storage.damage.SegmentWalk;
import io.highwater.storage.damage.StoredBatch;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.log.LogChecks;
import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.log.LogCorrection;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Replaces one closed segment by a whole one with new indexes. It is written beside the old one and swapped in like a
 * compacted segment, so a crash leaves either of the two. The damage stays known until the swap is on disk. A repair may find that the transaction indexes of other segments are wrong, which then is known damage too.
 */
public final class SegmentRepair {
    private final SharedLog log;
    private final RepairableLog owner;
    private final LogCompaction leases;
    private final List<SegmentLease> segments;
    private final List<LeaderEpoch> epochs;
    private final LogChecks checks;
    private final List<Damage> known;
    private final int index;

    private interface Step<T> {
        void accept(T value) throws IOException;
    }

    /** @param baseOffset as the {@link Damage} names its segment */
    public SegmentRepair(SharedLog log, RepairableLog owner, LogCompaction leases, long baseOffset)
            throws RepairAbortedException {
        this.log = log;
        this.owner = owner;
        this.leases = leases;
        this.segments = leases.segments();
        this.epochs = log.epochs();
        this.checks = log.checks();
        this.known = log.damage().list().stream()
                .filter(damage -> damage.segmentBaseOffset() == baseOffset)
                .toList();
        this.index = (int) segments.stream()
                .skip(1)
                .filter(segment -> segment.baseOffset() <= baseOffset)
                .count();
        if (index == segments.size() - 1) {
            throw new RepairAbortedException("the segment is still being written");
        }
    }

    /**
     * Writes the segment anew, with its holes filled from {@code source}, which is asked once for each.
     *
     * @return the offsets that the source lacks. Unless it is empty, nothing has changed
     */
    public List<Hole> rewrite(BatchSource source, long nowMs) throws IOException {
        SegmentLease damaged = segments.get(index);
        checkRoomFor(damaged.sizeBytes());
        Segment target = leases.create(damaged.baseOffset(), nowMs);
        boolean isReplaced = false;
        try (LogCorrection correction = log.correction()) {
            TransactionRepair transactions = new TransactionRepair(log, owner, correction, target);
            SegmentBytes bytes = SegmentBytes.of(damaged, damaged.sizeBytes());
            Filling filling = new Filling(target);
            forEachPart(bytes, batch -> filling.append(bytes.copy(batch.position(), batch.sizeBytes())), hole -> {
                transactions.onHole(hole);
                source.fill(hole, filling);
            });
            if (!filling.missing.isEmpty()) {
                return filling.missing;
            }
            restoreEpochs(filling.lostEpochs, correction);
            boolean mayHaveMisled =
                    transactions.run(leases, segments.get(index + 1).baseOffset(), known, nowMs);
            target.finish(damaged.modifiedMs());
            Path file = SegmentFiles.file(log.directory(), damaged.baseOffset(), SegmentFiles.LOG);
            if (filling.hasLoss && file.toFile().length() > 0) {
                owner.keepAside(file);
            }
            isReplaced = owner.asOwner(owned -> {
                correction.onStored(owned);
                return leases.swap(owned, List.of(damaged), List.of(target));
            });
            if (isReplaced && mayHaveMisled) {
                damaged.distrustAborted(); // a reader may still have the old segment when its damage is gone
            }
        } finally {
            if (!isReplaced) {
                target.discard();
            }
        }
        if (!isReplaced) {
            throw new RepairAbortedException("the log has changed meanwhile");
        }
        leases.close(); // first, or the old files would be opened for these leases
        leases.deleteReplaced();
        known.forEach(log.damage()::remove);
        log.damage().list().stream() // also what the repair has added to protect readers
                .filter(damage ->
                        damage.kind() == Damage.Kind.INDEX && damage.segmentBaseOffset() == target.baseOffset())
                .forEach(log.damage()::remove);
        log.damage().store();
        return List.of();
    }

    /** Before the swap: once the damage is gone, nothing would cast doubt on the history. */
    private void restoreEpochs(List<LeaderEpoch> lost, LogCorrection correction) throws IOException {
        if (lost.isEmpty()) {
            return;
        }
        if (!owner.asOwner(owned -> correction.restoreEpochs(owned, lost))) {
            throw new RepairAbortedException("the log has changed meanwhile");
        }
        correction.storeEpochs();
    }

    private void checkRoomFor(long sizeBytes) throws IOException {
        if (!leases.hasRoomFor(sizeBytes)) {
            throw new RepairAbortedException("the disk has no room for " + sizeBytes + " bytes more");
        }
    }

    /** Goes through the good batches and the holes between them. Other gaps are the work of compaction. */
    private void forEachPart(SegmentBytes bytes, Step<StoredBatch> onGood, Step<Hole> onHole) throws IOException {
        List<Damage> found = new ArrayList<>(known);
        var parts = new SegmentWalk.Visitor() {
            long next = segments.get(index).baseOffset();
            int nextPosition;

            @Override
            public void onDamage(Damage damage) {
                found.add(damage);
            }

            @Override
            public void onBatch(StoredBatch batch) throws IOException {
                owner.checkNotEnding();
                skipTo(batch.firstOffset(), batch.position() - nextPosition);
                onGood.accept(batch);
                next = batch.endOffset();
                nextPosition = batch.endPosition();
            }

            void skipTo(long offset, int sizeBytes) throws IOException {
                if (Math.max(next, log.localStartOffset()) < offset
                        && found.stream()
                                .anyMatch(damage ->
                                        damage.kind() == Damage.Kind.RECORDS && damage.within(next, offset) != null)) {
                    onHole.accept(new Hole(next, offset, sizeBytes > 0 ? sizeBytes : Hole.UNKNOWN_SIZE));
                }
            }
        };
        walk(segments.get(index), index, parts);
        parts.skipTo(
                segments.get(index + 1).baseOffset(),
                bytes.isCutBehind(parts.nextPosition) ? 0 : segments.get(index).sizeBytes() - parts.nextPosition);
    }

    private void walk(SegmentLease segment, int at, SegmentWalk.Visitor visitor) throws IOException {
        long endOffset = segments.get(at + 1).baseOffset();
        checks.walk(segment, endOffset).run(visitor);
    }

    private final class Filling implements BatchSource.Target {
        private final Segment target;
        private final List<Hole> missing = new ArrayList<>();

        /** Those of restored batches that the history lacks, ascending. */
        private final List<LeaderEpoch> lostEpochs = new ArrayList<>();

        private boolean hasRestored;
        private boolean hasLoss;

        Filling(Segment target) {
            this.target = target;
        }

        @Override
        public void onBatches(ByteBuffer batches) throws IOException {
            // A file that was cut grows, and one that was lost may grow to any size.
            boolean isUnknownSize = !hasRestored && segments.get(index).isEmpty();
            checkRoomFor(isUnknownSize ? log.settings().segment().bytes() : batches.remaining());
            hasRestored = true;
            noteEpochs(batches);
            append(batches);
        }

        private void noteEpochs(ByteBuffer batches) {
            for (int at = batches.position(); at < batches.limit(); at += BatchHeader.sizeInBytes(batches, at)) {
                long offset = BatchHeader.baseOffset(batches, at);
                int epoch = BatchHeader.leaderEpoch(batches, at);
                int known = LeaderEpochHistory.epochAt(epochs, BatchHeader.lastOffset(batches, at));
                if (known != LeaderEpochHistory.UNDEFINED
                        && epoch > Math.max(known, LeaderEpochHistory.epochAt(lostEpochs, offset))) {
                    lostEpochs.add(new LeaderEpoch(epoch, offset));
                }
            }
        }

        @Override
        public void onMissing(Hole part) {
            missing.add(part);
        }

        void append(ByteBuffer batches) throws IOException {
            if (!missing.isEmpty()) {
                return; // it goes on only to name all that is missing
            }
            if (batches.remaining() > Integer.MAX_VALUE - target.sizeBytes()) {
                throw new IOException("the missing records do not fit into one segment");
            }
            target.append(batches);
        }

        @Override
        public void onLoss(Hole lost) throws IOException {
            hasLoss = true;
            List<AbortedTxn> aborted = AbortSearch.readableEntries(segments.get(index));
            List<LeaderEpoch> all = new ArrayList<>(epochs);
            all.addAll(lostEpochs);
            for (ByteBuffer batch : LossBatches.of(lost, all, aborted)) {
                append(batch);
            }
        }
    }
}
