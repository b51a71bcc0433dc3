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

/** The reads of one fetch from tiered storage. One thread at a time. */
final class RemoteReads {
    /** Each holds a range of up to a few megabytes. The other partitions get their turn in the next fetch. */
    static final int MAX_PARTITIONS = 16;

    private final Map<RequestedPartition, RemoteRead> reads = new HashMap<>();

    /** Those that have a range, or may get one. */
    private final List<RemoteRead> holding = new ArrayList<>();

    /** Those that had no records at their last {@link #read}. */
    private final Set<RequestedPartition> waiting = new HashSet<>();

    private int maxWaitMs;

    /** What there is by now; the first call begins the read. */
    FetchOutcome read(RequestedPartition wanted, RemotePart partition, FetchSpec spec) {
        RemoteRead read = reads.get(wanted);
        if (read == null && (spec.maxBytes() > 0 || spec.minOneBatch()) && hasRoom()) {
            read = partition.read(spec, !holding.isEmpty());
            reads.put(wanted, read);
            holding.add(read);
        } else if (read == null) {
            read = partition.skip(spec);
        }
        if (read.hasRecords()) {
            waiting.remove(wanted);
        } else {
            waiting.add(wanted);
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

    boolean isWaiting(RequestedPartition wanted) {
        return waiting.contains(wanted);
    }

    int maxWaitMs() {
        return maxWaitMs;
    }

    /** One is enough for a response: the next fetch finds the others in the cache. */
    void whenAnyHasRecords(Runnable wake) {
        reads.forEach((wanted, read) -> {
            if (waiting.contains(wanted)) {
                read.whenHasRecords(wake);
            }
        });
    }
}
