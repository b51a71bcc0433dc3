package io.highwater.storage.producer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The open transactions at one offset, and what their producers have appended since. With it, a repair reads the log up
 * to that offset while appends go on, and still corrects the present state. Changed under the partition's lock.
 */
public final class TransactionWatch {
    private final long offset;
    private final Map<Long, Long> open;

    /** The producers that have got a marker since. */
    final Set<Long> ended = new HashSet<>();

    /** By producer id: the offset of its first transactional batch since. */
    final Map<Long, Long> firstBatches = new HashMap<>();

    boolean hasAborts;

    TransactionWatch(long offset, Map<Long, Long> open) {
        this.offset = offset;
        this.open = Map.copyOf(open);
    }

    /** The end of the log when the watch began. */
    public long offset() {
        return offset;
    }

    /** The first offsets of the transactions that counted as open then, by producer id. Any thread. */
    public Map<Long, Long> open() {
        return open;
    }

    /** Whether an abort marker has been appended since. */
    public boolean hasAborts() {
        return hasAborts;
    }
}
