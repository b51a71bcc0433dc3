package io.highwater.broker.replicas.recovery;

import io.highwater.broker.metrics.ScrubMetrics;
import io.highwater.broker.partition.Partition;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The rounds over one log directory, a segment at a time. For one thread; any may ask for the progress. */
final class DirectoryScrub {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryScrub.class);

    /** After a crash, at most so much of the work is done again. */
    private static final long STORE_EVERY_MS = 30_000;

    private static final long NOT_RUNNING = Long.MAX_VALUE;

    private final Path path;
    private final Supplier<List<Partition>> replicas;
    private final Clock clock;

    /** The logs that this round has not finished, by name. */
    private final NavigableMap<String, Partition> remaining = new TreeMap<>();

    private volatile int remainingCount;
    private volatile ScrubPosition position;
    private ScrubPosition stored;
    private long storedAtMs;

    /** Up to when the position has counted the time of this round. */
    private volatile long countedToMs = NOT_RUNNING;

    /** Where the current log ended when its check began, or -1: it may grow faster than it is checked. */
    private long endOffset = -1;

    /** Checks one segment of a replica. */
    interface Checker {
        /** Returns where the next segment begins. */
        long check(Partition partition, long offset) throws InterruptedIOException;
    }

    DirectoryScrub(Path path, Supplier<List<Partition>> replicas, Clock clock) {
        this.path = path;
        this.replicas = replicas;
        this.clock = clock;
        this.position = ScrubPosition.read(path);
        this.stored = position;
        this.storedAtMs = clock.monotonicMs();
    }

    /** Checks the next segment if a round is due. Returns whether the round goes on. */
    boolean step(long intervalMs, Checker checker) throws InterruptedIOException {
        if (clock.monotonicMs() - storedAtMs >= STORE_EVERY_MS) {
            store();
        }
        if (remaining.isEmpty()) {
            if (!position.isDue(clock.wallMs(), intervalMs)) {
                return false;
            }
            position = position.started(clock.wallMs());
            replicas.get()
                    .forEach(partition ->
                            remaining.put(partition.topicPartition().toString(), partition));
            remaining.headMap(position.log()).clear();
        }
        countedToMs = Math.min(countedToMs, clock.monotonicMs());
        if (!remaining.isEmpty()) {
            checkNext(remaining.firstKey(), remaining.firstEntry().getValue(), checker);
        }
        countTime(!remaining.isEmpty());
        remainingCount = remaining.size();
        if (remaining.isEmpty()) {
            position = position.finished(clock.wallMs());
            LOG.debug("All logs in {} are checked, after {} ms", path, position.finishedMs() - position.startedMs());
        }
        return !remaining.isEmpty();
    }

    /** No steps follow for a while. That time does not count for the round. */
    void suspend() {
        countedToMs = NOT_RUNNING;
    }

    void store() {
        storedAtMs = clock.monotonicMs();
        try {
            if (!position.equals(stored)) {
                position.write(path);
                stored = position;
            }
        } catch (IOException e) {
            LOG.warn("Cannot store how far {} is checked: {}", path, e.toString());
        }
    }

    ScrubMetrics.Directory sample(long intervalMs) {
        ScrubPosition now = position;
        // A read that hangs counts too.
        long spentMs = now.spentMs() + uncountedMs(clock.monotonicMs());
        long overdueMs = intervalMs > 0 && now.isInRound() ? Math.max(0, spentMs - intervalMs) : 0;
        return new ScrubMetrics.Directory(path.toString(), remainingCount, now.finishedMs(), overdueMs);
    }

    private void countTime(boolean goesOn) {
        long nowMs = clock.monotonicMs();
        long passedMs = uncountedMs(nowMs);
        countedToMs = goesOn ? nowMs : NOT_RUNNING;
        position = position.after(passedMs);
    }

    private long uncountedMs(long nowMs) {
        return nowMs - Math.min(nowMs, countedToMs);
    }

    private void checkNext(String name, Partition partition, Checker checker) throws InterruptedIOException {
        if (!name.equals(position.log())) {
            position = position.at(name, 0);
        }
        if (endOffset < 0) {
            endOffset = partition.logEndOffset();
        }
        if (position.offset() < endOffset) {
            position = position.at(name, checker.check(partition, position.offset()));
        }
        if (position.offset() >= endOffset) {
            remaining.remove(name);
            endOffset = -1;
        }
    }
}
