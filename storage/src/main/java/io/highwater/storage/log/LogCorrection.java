package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.producer.MissedBatches;
import io.highwater.storage.producer.TransactionWatch;
import io.highwater.storage.segment.SegmentCondition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Corrects what a running log has derived from its batches, when a repair finds that they say something else: the
 * leader epochs, the producers' state, its snapshots, and the transaction indexes. A wrong index becomes known damage, and so gets a repair
 * of its own. For one repair, on its thread. The methods that change the log ask for the
 * {@link PartitionLog}, which only its owner has.
 */
public final class LogCorrection implements AutoCloseable {
    private final LogState state;
    private final List<Damage> added = new ArrayList<>();
    private final Set<Long> wrongSnapshots = new HashSet<>();

    private final int truncations;

    LogCorrection(LogState state) {
        this.state = state;
        this.truncations = state.truncationVersion();
    }

    /** Lasts until {@link #close}. */
    public TransactionWatch beginWatch(PartitionLog owned) {
        assert owned.state == state;
        return state.producers.beginWatch();
    }

    /** The offsets of the producers' snapshots, ascending. */
    public List<Long> snapshotOffsets() {
        return state.producers.snapshotOffsets();
    }

    /** Compaction may have removed offsets below it. */
    public long gapsBelow() {
        return state.checks.gapsBelow();
    }

    /** The transaction index of a segment may mislead readers from an offset on. */
    public void distrustIndex(PartitionLog owned, long baseOffset, long firstOffset, String cause) {
        assert owned.state == state;
        SegmentCondition segment = state.segments.conditionAt(baseOffset);
        Damage harm = segment == null
                ? null
                : new Damage(
                                Damage.Kind.INDEX,
                                segment.baseOffset(),
                                Math.min(firstOffset, segment.baseOffset()),
                                segment.endOffset(),
                                cause)
                        .within(state.localStartOffset(), Long.MAX_VALUE);
        if (harm != null) {
            added.addAll(state.damage.widen(harm));
        }
    }

    /** It is deleted by {@link #store}. */
    public void distrustSnapshot(long offset) {
        wrongSnapshots.add(offset);
    }

    /**
     * See {@link ProducerStates#correct}. What has been derived from the wrong state since is distrusted.
     *
     * @param firstMisled no offset below it belongs to one of these transactions, by either account
     */
    public void correctTransactions(
            PartitionLog owned, TransactionWatch since, Map<Long, Long> firstOffsets, long firstMisled) {
        assert owned.state == state;
        if (since.hasAborts()) {
            for (SegmentCondition segment : state.segments.conditionsFrom(since.offset())) {
                distrustIndex(
                        owned,
                        segment.baseOffset(),
                        firstMisled,
                        "its .txnindex was written while batches were missing");
            }
        }
        state.producers.correct(since, firstOffsets);
        distrustSnapshotsAbove(since.offset() - 1);
    }

    /** See {@link ProducerStates#catchUp}. If they are news, the snapshots above an offset lack them too. */
    public void catchUp(PartitionLog owned, MissedBatches missed, long baseOffset, long nowMs) {
        assert owned.state == state;
        if (state.producers.catchUp(missed, nowMs)) {
            distrustSnapshotsAbove(baseOffset);
        }
    }

    /** Adds epochs that were lost with their batches. Returns false if the log has been truncated meanwhile. */
    public boolean restoreEpochs(PartitionLog owned, List<LeaderEpoch> lost) {
        assert owned.state == state;
        if (truncations != state.truncationVersion()) {
            return false;
        }
        List<LeaderEpoch> all = new ArrayList<>(state.epochs.entries());
        all.addAll(lost);
        all.sort(Comparator.comparingLong(LeaderEpoch::startOffset));
        state.epochs.replace(all, state.logStartOffset());
        return true;
    }

    /** Waits until the history of leader epochs is on disk. */
    public void storeEpochs() throws IOException {
        state.epochs.flush();
    }

    /** Waits until a start would not believe what is distrusted. */
    public void store() throws IOException {
        for (long offset : wrongSnapshots) {
            state.producers.deleteSnapshot(offset);
        }
        if (!wrongSnapshots.isEmpty()) {
            DurableFiles.syncDirectory(state.files.directory());
        }
        state.damage.store();
    }

    /** After {@link #store}. */
    public void onStored(PartitionLog owned) {
        assert owned.state == state;
        state.producers.onSnapshotsDeleted();
    }

    /** Ends the watch, and reports the new damage. */
    @Override
    public void close() {
        state.producers.endWatch();
        added.forEach(state.checks.watcher()::onFound);
    }

    private void distrustSnapshotsAbove(long offset) {
        snapshotOffsets().stream().filter(snapshot -> snapshot > offset).forEach(wrongSnapshots::add);
    }
}
