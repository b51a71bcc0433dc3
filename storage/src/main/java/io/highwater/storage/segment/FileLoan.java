package io.highwater.storage.segment;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Lends the files that connections leave free to segments, and takes them back for new connections. Closing a segment
 * may need a sync, so some files stay free. If a burst uses those up too, the listeners of clients stop accepting
 * until segments are closed, and a little later those of nodes, which clients may use too. Any thread.
 */
public final class FileLoan {
    /** If no file comes back for so long, as when a disk hangs, idle connections make room for new ones. */
    public static final long PATIENCE_MS = 5_000;

    private static final long CHECK_MS = 5;
    private static final int SPARE_PART = 32;

    /** After so long, the worker that closes segments may be stuck at one disk, so another takes the other disks. */
    private static final long STUCK_MS = 1_000;

    /** With fewer, the segments that are in use beyond their limit would leave the connections nothing. */
    private static final int MIN_SHARED_FILES = 64;

    /** The listeners of nodes may use so many of the spare files. Twice as many sockets can follow before they pause. */
    private static final int NODES_OVERDRAFT = OpenSegmentLimit.PASSING_FILES / 4;

    private final Lender connections;
    private final OpenSegments segments;
    private final Terms terms;
    private final Function<Runnable, CompletionStage<?>> workers;
    private final LongSupplier monotonicMs;
    private final int files;
    private volatile boolean isShrinking;

    // Guarded by this.
    private Paused paused = Paused.NONE;
    private boolean isCheckScheduled;
    private long shrinkAtMs;

    /** Since more were borrowed than lent. */
    private int fewestBorrowed = Integer.MAX_VALUE;

    private long progressAtMs;

    /** The listeners that accept no connections. */
    public enum Paused {
        NONE,
        OF_CLIENTS,
        ALL
    }

    /** The connections of a node. */
    public interface Lender {
        /** The most connections. */
        int capacity();

        /** The sockets that have a file now. Takes no lock. */
        int sockets();

        void setPaused(Paused listeners);

        /** Closes some idle connections if more than so many are open. */
        void keepWithin(int connections);
    }

    /**
     * What segments may borrow.
     *
     * @param max the most files
     * @param sharedFiles the most that they may have together with connections
     */
    public record Terms(int max, long sharedFiles) {
        /** If not, segments keep to their own files. */
        public boolean allowLoan() {
            return max > 0 && sharedFiles >= MIN_SHARED_FILES;
        }
    }

    /** The loan begins at once. */
    public FileLoan(
            Lender connections,
            OpenSegments segments,
            Terms terms,
            Function<Runnable, CompletionStage<?>> workers,
            LongSupplier monotonicMs) {
        this.connections = connections;
        this.segments = segments;
        this.terms = terms;
        this.workers = workers;
        this.monotonicMs = monotonicMs;
        this.files = (int) Math.min(connections.capacity(), terms.sharedFiles());
        segments.borrow(this::lent);
    }

    private int freeFiles() {
        return files - connections.sockets();
    }

    /** How many files segments may borrow now. */
    private int lent() {
        return Math.max(0, Math.min(terms.max(), freeFiles() - files / SPARE_PART));
    }

    /** There may be more sockets now. Later checks run on the loop, which is the one that accepts. */
    public synchronized void onSockets(ScheduledExecutorService loop) {
        int borrowed = segments.borrowedFiles();
        long nowMs = monotonicMs.getAsLong();
        boolean isInDebt = borrowed > lent();
        if (isInDebt && (!isShrinking || nowMs - shrinkAtMs >= STUCK_MS)) {
            isShrinking = true;
            shrinkAtMs = nowMs;
            var unused = workers.apply(segments::shrink).whenComplete((done, failure) -> isShrinking = false);
        }
        if (!isInDebt || borrowed < fewestBorrowed) {
            fewestBorrowed = isInDebt ? borrowed : Integer.MAX_VALUE;
            progressAtMs = nowMs;
        } else if (nowMs - progressAtMs >= PATIENCE_MS) {
            connections.keepWithin(Math.max(0, files - borrowed));
        }
        int lacking = connections.sockets() > 0 ? borrowed - Math.max(0, freeFiles()) : 0;
        Paused before = paused;
        paused = lacking > NODES_OVERDRAFT ? Paused.ALL : lacking > 0 ? Paused.OF_CLIENTS : Paused.NONE;
        if (paused != before) {
            connections.setPaused(paused);
        }
        if (paused != Paused.NONE && !isCheckScheduled) {
            isCheckScheduled = true;
            var unused = loop.schedule(() -> checkAgain(loop), CHECK_MS, TimeUnit.MILLISECONDS);
        }
    }

    private synchronized void checkAgain(ScheduledExecutorService loop) {
        isCheckScheduled = false;
        onSockets(loop);
    }
}
