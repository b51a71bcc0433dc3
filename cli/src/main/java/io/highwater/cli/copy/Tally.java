package io.highwater.cli.copy;

import io.highwater.cli.transfer.NewBatch;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** What a run has done for one topic, in all its sessions. Any thread. */
final class Tally {
    final AtomicLong records = new AtomicLong();
    final AtomicLong bytes = new AtomicLong();
    final AtomicLong leftOut = new AtomicLong();
    private final Set<String> notes = ConcurrentHashMap.newKeySet();

    void add(NewBatch written) {
        records.addAndGet(written.count());
        bytes.addAndGet(written.bytes().limit());
    }

    /** Whether the run has not said this of the topic yet. */
    boolean isNews(String note) {
        return notes.add(note);
    }
}
