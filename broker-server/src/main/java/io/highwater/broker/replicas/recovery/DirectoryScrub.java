package io.highwater.broker.replicas.recovery;

import io.highwater.broker.metrics.ScrubMetrics;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.time.Clock;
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

    private final Path path;
    private final Supplier<List<Partition>> replicas;
    private final Clock clock;

    /** The logs that this round has not finished, by name. */
    private final NavigableMap<String, Partition> remaining = new TreeMap<>();

    private volatile int remainingCount;
    private volatile ScrubPosition position;
    private ScrubPosition stored;
    private long storedAtMs;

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
        if (!remaining.isEmpty()) {
            checkNext(remaining.firstKey(), remaining.firstEntry().getValue(), checker);
        }
        remainingCount = remaining.size();
        if (remaining.isEmpty()) {
            position = position.finished(clock.wallMs());
            LOG.debug("All logs in {} are checked, after {} ms", path, position.finishedMs() - position.startedMs());
        }
        return !remaining.isEmpty();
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

    ScrubMetrics.Directory sample() {
        return new ScrubMetrics.Directory(path.toString(), remainingCount, position.finishedMs());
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
