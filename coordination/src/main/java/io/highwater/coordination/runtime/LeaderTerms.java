package io.highwater.coordination.runtime;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The terms in which this broker leads the partitions of a state topic, and whether the coordinator's state was loaded
 * in the current one. A term lasts from an election to the loss of leadership; its leader epoch may increase.
 *
 * <p>The library has a queue for each partition. It confuses two terms in two cases, if leadership is lost and won
 * again quickly:
 * <ul>
 *   <li>A write that is based on the old state may still be in the queue. It must not reach the log in the new term. So
 *   a partition is only written in the term in which its load began.
 *   <li>The end of an old load would count as the end of the next one, and incomplete state would be used. So the end
 *   of a load is only reported while its term lasts, and a loss only after the load of its term has begun. Then each
 *   load belongs to the term that was reported last.
 * </ul>
 *
 * <p>The library gets elections, losses and ends of loads under this object's lock, so that their order is always the
 * same. It only adds them to its queues. Any thread. Guarded by itself.
 */
final class LeaderTerms {
    /** No leader epoch: refused by every partition. */
    static final int NONE = -1;

    private final Map<Integer, PartitionTerms> partitions = new HashMap<>();
    private final ElectionBarrier barrier = new ElectionBarrier();

    /** Holds requests until the partitions of an election have begun to load. */
    ElectionBarrier barrier() {
        return barrier;
    }

    synchronized void onElected(int partition, int leaderEpoch, Runnable report) {
        PartitionTerms terms = termsOf(partition);
        terms.inOrder(() -> {
            Term term = terms.term;
            if (term == null) {
                terms.term = new Term(leaderEpoch);
                terms.awaitingLoad = true;
                barrier.begin();
                report.run();
            } else if (leaderEpoch > term.epoch) {
                term.epoch = leaderEpoch;
                report.run();
            }
        });
    }

    synchronized void onResigned(int partition, OptionalInt leaderEpoch, Runnable report) {
        PartitionTerms terms = termsOf(partition);
        terms.inOrder(() -> {
            Term term = terms.term;
            boolean late = term == null || (leaderEpoch.isPresent() && leaderEpoch.getAsInt() <= term.epoch);
            if (!late) {
                terms.term = null;
                report.run();
            }
        });
    }

    /** A load starts in the current term. The result identifies it in the calls below. */
    synchronized Load onLoadStarted(int partition) {
        PartitionTerms terms = termsOf(partition);
        Load load = new Load(terms.awaitingLoad);
        if (terms.term != null) {
            terms.term.load = load;
        }
        terms.onLoadStarted();
        return load;
    }

    /** The load has ended, or continues on another thread. To be called once for each load. */
    void onLoadUnderWay(Load load) {
        if (load.awaited) {
            barrier.end();
        }
    }

    /**
     * Reports the end of a load, if the term in which it began still lasts. Otherwise the library no longer waits for
     * it.
     */
    synchronized void onLoadEnded(int partition, Load load, Runnable report) {
        if (termsOf(partition).isLoadedBy(load)) {
            report.run();
        }
    }

    /** Until its term ends or another load starts, the partition is among the {@link #failedLoads}. */
    synchronized void onLoadFailed(Load load, Throwable failure) {
        load.failure = failure;
    }

    /** Why the state of a partition that this broker leads could not be loaded. */
    synchronized SortedMap<Integer, Throwable> failedLoads() {
        SortedMap<Integer, Throwable> failed = new TreeMap<>();
        partitions.forEach((partition, terms) -> {
            Load load = terms.term == null ? null : terms.term.load;
            if (load != null && load.failure != null) {
                failed.put(partition, load.failure);
            }
        });
        return failed;
    }

    /** The leader epoch for reads during this load; {@link #NONE} if its term is over. */
    synchronized int epochOf(int partition, Load load) {
        PartitionTerms terms = termsOf(partition);
        return terms.term != null && terms.isLoadedBy(load) ? terms.term.epoch : NONE;
    }

    /** The leader epoch for writes, or {@link #NONE}. */
    synchronized int writingEpoch(int partition) {
        Term term = termsOf(partition).term;
        return term != null && term.load != null ? term.epoch : NONE;
    }

    private PartitionTerms termsOf(int partition) {
        return partitions.computeIfAbsent(partition, number -> new PartitionTerms());
    }

    /** One load of a partition's state. */
    static final class Load {
        private final boolean awaited;
        private @Nullable Throwable failure;

        /** @param awaited whether it is the first one of its term; requests wait only for that */
        private Load(boolean awaited) {
            this.awaited = awaited;
        }
    }

    private static final class Term {
        private int epoch;
        private @Nullable Load load;

        Term(int epoch) {
            this.epoch = epoch;
        }
    }

    /** Of one partition. */
    private static final class PartitionTerms {
        private @Nullable Term term;

        /**
         * The library knows about a new term, but has not started its load yet. Until then, {@link #deferred} has
         * everything that comes later.
         */
        private boolean awaitingLoad;

        private final Queue<Runnable> deferred = new ArrayDeque<>();

        void inOrder(Runnable change) {
            if (awaitingLoad) {
                deferred.add(change);
            } else {
                change.run();
            }
        }

        void onLoadStarted() {
            awaitingLoad = false;
            while (!awaitingLoad && !deferred.isEmpty()) {
                deferred.remove().run();
            }
        }

        boolean isLoadedBy(Load load) {
            return term != null && term.load == load;
        }
    }
}
