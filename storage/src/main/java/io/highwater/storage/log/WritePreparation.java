package io.highwater.storage.log;

import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the creation of files away from event loops and from the partition's lock. A writer asks under the lock whether
 * the log is ready. If not, a worker takes the log's turn and repeats the write with {@link #run}.
 *
 * <p>While files are prepared, the log is ready for nobody else: the next segment is named after the log end, and a
 * recovery would lose what the old one had beyond it.
 */
public final class WritePreparation {
    private final LogState state;

    /** Taken before the partition's lock. */
    private final ReentrantLock turn = new ReentrantLock();

    /** What the holder of the turn needs; set under the partition's lock. */
    private volatile BackgroundTasks.@Nullable Task needed;

    /** Created, but not yet part of the log. Guarded by {@link #turn}. */
    private @Nullable Segment next;

    /** Each ends a pin, which keeps prepared files open for the second attempt. Guarded by {@link #turn}. */
    private final List<Runnable> pins = new ArrayList<>();

    WritePreparation(LogState state) {
        this.state = state;
    }

    /** Owner. Whether {@link PartitionLog#append} needs no new file or index page. Hot. */
    public boolean isReadyFor(ValidatedRecords records, long nowMs) {
        FetchedRecords placed = records.placed();
        PlannedWrite write = placed == null
                ? PlannedWrite.of(records.batch(), state.logEndOffset, nowMs)
                : PlannedWrite.of(placed, nowMs);
        boolean isRefused =
                write.sizeBytes() > state.settings.segment().bytes() || write.firstOffset() != state.logEndOffset;
        return isRefused || isReadyFor(write);
    }

    /** Owner. The same for {@link PartitionLog#appendAsFollower}, if the log {@link #canPrepare} for them. Hot. */
    public boolean isReadyFor(FetchedRecords records, long nowMs) {
        return records.sizeBytes() == 0 || isReadyFor(PlannedWrite.of(records, nowMs));
    }

    private boolean isReadyFor(PlannedWrite write) {
        if (needed != null) {
            return turn.isHeldByCurrentThread();
        }
        if (state.whyUnusable() != null || state.notCheckpointed != null || fitsActive(write)) {
            return true;
        }
        if (turn.isHeldByCurrentThread()) {
            needed = () -> prepare(write);
        }
        return false;
    }

    /** Owner. False if the records may need several segments, or a new start of the log. */
    public boolean canPrepare(FetchedRecords records) {
        return records.sizeBytes() == 0
                || (records.firstOffset() >= state.logEndOffset
                        && records.sizeBytes() <= state.settings.segment().bytes());
    }

    /** Owner. Whether a roll has to wait for the second attempt of {@link #run}. */
    boolean postponesRoll(long nowMs) {
        if (next != null || !turn.isHeldByCurrentThread()) {
            return false;
        }
        needed = () -> createNext(state.logEndOffset, nowMs);
        return true;
    }

    /** As {@link #attempt}, for a change without a result. */
    public void run(Runnable attempt) throws IOException {
        attempt(() -> {
            attempt.run();
            return true;
        });
    }

    /**
     * Makes an attempt. If the log was not ready for it, prepares the files and makes a second one, for which it is.
     * For workers, without the partition's lock.
     *
     * @param attempt takes the partition's lock, asks whether the log is ready, and writes
     * @return the result of the last attempt
     * @throws IOException if the files could not be prepared; the log is unchanged
     */
    public <T> T attempt(Supplier<T> attempt) throws IOException {
        turn.lock();
        try {
            T first = attempt.get();
            BackgroundTasks.Task preparation = needed;
            if (preparation == null) {
                return first;
            }
            pins.add(state.segments.active().pin());
            preparation.run();
            return attempt.get();
        } finally {
            pins.forEach(Runnable::run);
            pins.clear();
            discardNext();
            needed = null;
            turn.unlock();
        }
    }

    /** Waits until no files are being prepared. For a worker to which the log is lent, so that nobody begins again. */
    @SuppressWarnings("LockNotBeforeTry") // nothing is in between
    public void awaitEnd() {
        turn.lock();
        turn.unlock();
    }

    /** Owner. Whether a roll has begun, which the next append must complete. */
    boolean hasNext() {
        return next != null;
    }

    /** Owner. The segment for a roll: the prepared one, or else a new one. */
    Segment takeNext(long baseOffset, long nowMs) throws IOException {
        Segment prepared = next;
        next = null;
        return prepared != null ? prepared : state.files.create(baseOffset, state.settings, nowMs);
    }

    private boolean fitsActive(PlannedWrite write) {
        Segment active = state.segments.active();
        try {
            return state.recentBatches.isPrepared()
                    && active.isReadyFor(write.sizeBytes(), write.isOneBatch(), write.aborts())
                    && !RollPolicy.mustRoll(active, state, write);
        } catch (IOException e) {
            return false; // the preparation meets it again, and reports it
        }
    }

    private void prepare(PlannedWrite write) throws IOException {
        state.recentBatches.prepare();
        Segment target = state.segments.active();
        if (RollPolicy.mustRoll(target, state, write)) {
            target = createNext(RollPolicy.nextBaseOffset(target, state.logEndOffset, write), write.nowMs());
        }
        target.prepareFor(write.sizeBytes(), write.aborts());
    }

    private Segment createNext(long baseOffset, long nowMs) throws IOException {
        state.segments.active().indexLargestTimestamp(); // first: a recovery may begin with the next segment
        Segment created = state.files.create(baseOffset, state.settings, nowMs);
        next = created;
        pins.add(created.pin());
        return created;
    }

    /** The write was refused after all. The file must be gone for good before the old segment grows. */
    private void discardNext() {
        Segment surplus = next;
        next = null;
        if (surplus != null) {
            try {
                surplus.discard();
                DurableFiles.syncDirectory(state.files.directory());
            } catch (IOException | RuntimeException e) {
                state.fail(new IOException("cannot delete " + surplus.path(), e));
            }
        }
    }
}
