package io.highwater.storage.damage;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The second half of a {@link SegmentWalk}: judges the leader epochs of batches whose checksums and offsets are good, and
 * tells the visitor. A batch is good if it has the epoch of a neighbour or one between theirs, or if the history confirms
 * it. Several batches may agree on a lower epoch than those before them: Kafka writes that after its metadata were reset.
 */
final class EpochJudge {
    private static final int NONE = AdjacentSegments.NONE;
    private static final int UNKNOWN = AdjacentSegments.UNKNOWN;

    private final long baseOffset;
    private final Witnesses witnesses;
    private final boolean isFromStart;
    private final SegmentWalk.Visitor visitor;

    /** The end of the last trusted batch. */
    private long trustedOffset;

    /** Its epoch. */
    private int trustedEpoch = UNKNOWN;

    /** Waits for the next batch. */
    private @Nullable StoredBatch doubted;

    /** The first thing that was wrong since the last trusted batch. */
    private @Nullable String cause;

    /** The first thing that was wrong behind the doubted one. */
    private @Nullable String laterCause;

    EpochJudge(long baseOffset, Witnesses witnesses, boolean isFromStart, SegmentWalk.Visitor visitor) {
        this.baseOffset = baseOffset;
        this.witnesses = witnesses;
        this.isFromStart = isFromStart;
        this.visitor = visitor;
        this.trustedOffset = baseOffset;
    }

    void onBatch(StoredBatch batch) throws IOException {
        int epoch = batch.leaderEpoch();
        if (epoch < NONE && witnesses.judgesEpochs()) {
            onFlaw(wrongEpoch(batch));
            return;
        }
        settle(epoch == NONE ? UNKNOWN : epoch);
        if (epoch == trustedEpoch || epoch == NONE || !witnesses.judgesEpochs() || witnesses.confirmEpochOf(batch)) {
            trust(batch);
        } else {
            doubted = batch;
        }
    }

    void onFlaw(String what) {
        if (doubted == null && cause == null) {
            cause = what;
        } else if (doubted != null && laterCause == null) {
            laterCause = what;
        }
    }

    void onEnd(long endOffset) throws IOException {
        if (doubted != null) {
            AdjacentSegments others = adjacent();
            settle(others == null ? UNKNOWN : others.epochBehind(baseOffset));
        }
        reportUpTo(endOffset);
    }

    private void settle(int nextEpoch) throws IOException {
        StoredBatch batch = doubted;
        if (batch == null) {
            return;
        }
        doubted = null;
        if (fits(batch.leaderEpoch(), nextEpoch)) {
            trust(batch);
            cause = laterCause;
        } else {
            onFlaw(wrongEpoch(batch));
        }
        laterCause = null;
    }

    private boolean fits(int epoch, int next) throws IOException {
        if (next == epoch || next == UNKNOWN) {
            return true;
        }
        int previous = trustedEpoch;
        if (previous == UNKNOWN) {
            AdjacentSegments others = isFromStart ? adjacent() : null;
            previous = others == null ? UNKNOWN : others.epochBefore(baseOffset);
        }
        if (next == NONE) {
            return epoch == previous || (epoch > previous && epoch <= witnesses.maxEpoch());
        }
        return previous == UNKNOWN || previous > next || (previous <= epoch && epoch <= next);
    }

    private void trust(StoredBatch batch) throws IOException {
        reportUpTo(batch.firstOffset());
        trustedOffset = batch.endOffset();
        trustedEpoch = batch.leaderEpoch();
        visitor.onBatch(batch);
    }

    private void reportUpTo(long offset) throws IOException {
        if (cause != null) {
            visitor.onDamage(new Damage(Damage.Kind.RECORDS, baseOffset, trustedOffset, offset, cause));
            cause = null;
        }
    }

    private @Nullable AdjacentSegments adjacent() throws IOException {
        Path directory = witnesses.directory();
        return directory == null
                ? null
                : new AdjacentSegments(directory, witnesses, SegmentReader.throughCache(SegmentReader.Pace.FREE));
    }

    private static String wrongEpoch(StoredBatch batch) {
        return "the batch at byte " + batch.position() + " has the leader epoch " + batch.leaderEpoch()
                + ", which is out of order";
    }
}
