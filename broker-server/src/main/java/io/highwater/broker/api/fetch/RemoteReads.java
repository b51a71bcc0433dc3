package io.highwater.broker.api.fetch;

import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.RemotePart;
import io.highwater.broker.partition.RemoteRead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The reads of one fetch from tiered storage, by the position of their partition in it. One thread at a time. */
final class RemoteReads {
    /** Each holds a range of up to a few megabytes. The other partitions get their turn in the next fetch. */
    static final int MAX_PARTITIONS = 16;

    private final Map<Integer, RemoteRead> reads = new HashMap<>();

    /** Those that have a range, or may get one. */
    private final List<RemoteRead> holding = new ArrayList<>();

    /** Those that had no records at their last {@link #read}. */
    private final Set<Integer> waiting = new HashSet<>();

    private int maxWaitMs;

    /** What there is by now; the first call begins the read. */
    FetchOutcome read(int at, RemotePart partition, FetchSpec spec) {
        RemoteRead read = reads.get(at);
        if (read == null && (spec.maxBytes() > 0 || spec.minOneBatch()) && hasRoom()) {
            read = partition.read(spec, !holding.isEmpty());
            reads.put(at, read);
            holding.add(read);
        } else if (read == null) {
            read = partition.skip(spec);
        }
        if (read.hasRecords()) {
            waiting.remove(at);
        } else {
            waiting.add(at);
        }
        maxWaitMs = partition.maxWaitMs();
        return read.outcome(spec);
    }

    /** A partition that cannot be read leaves its place to another. */
    private boolean hasRoom() {
        holding.removeIf(RemoteRead::isInVain);
        return holding.size() < MAX_PARTITIONS;
    }

    /** The fetch has ended. */
    void close() {
        reads.values().forEach(RemoteRead::close);
    }

    boolean isWaiting(int at) {
        return waiting.contains(at);
    }

    int maxWaitMs() {
        return maxWaitMs;
    }

    /** One is enough for a response: the next fetch finds the others in the cache. */
    void whenAnyHasRecords(Runnable wake) {
        reads.forEach((at, read) -> {
            if (waiting.contains(at)) {
                read.whenHasRecords(wake);
            }
        });
    }
}
