package io.highwater.broker.disk;

import io.highwater.broker.time.ManualClock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

/** A disk that writes syncs in their order, and ends each after a round trip. It has a write-back, and calls its rounds. */
final class SimulatedDisk {
    static final int MIB = 1 << 20;

    final ManualClock clock = new ManualClock();
    final WriteBack writeBack;
    int mibPerSecond;
    long roundTripMs;

    private final List<WriteBack.Log> logs = new ArrayList<>();
    private final long[] unwritten;
    private final Queue<Sync> syncs = new PriorityQueue<>(Comparator.comparingDouble(Sync::endMs));
    private double freeAtMs;
    private long roundAtMs = Long.MAX_VALUE;
    private long dirtyBytes;

    private record Sync(double endMs, long bytes, Promise<Boolean> result) {}

    SimulatedDisk(int logCount, int mibPerSecond, long roundTripMs) {
        this.mibPerSecond = mibPerSecond;
        this.roundTripMs = roundTripMs;
        unwritten = new long[logCount];
        writeBack = new WriteBack(() -> logCount, clock);
        for (int i = 0; i < logCount; i++) {
            int log = i;
            logs.add(writeBack.add(() -> sync(log)));
        }
        writeBack.whenDue(withinMs -> roundAtMs = Math.min(roundAtMs, clock.monotonicMs() + withinMs));
        writeBack.turn(true);
    }

    void append(int log, int bytes) {
        unwritten[log] += bytes;
        dirtyBytes += bytes;
        logs.get(log).onAppend(bytes);
    }

    void passOneMs() {
        clock.advance(1);
        long nowMs = clock.monotonicMs();
        while (!syncs.isEmpty() && syncs.peek().endMs() <= nowMs) {
            Sync ended = syncs.remove();
            dirtyBytes -= ended.bytes();
            ended.result().complete(true);
        }
        if (nowMs >= roundAtMs) {
            roundAtMs = Long.MAX_VALUE;
            if (writeBack.round()) {
                roundAtMs = Math.min(roundAtMs, nowMs + WriteBack.ROUND_MS);
            }
        }
    }

    /** How long a flushed write would wait for the write-back now. */
    double queueMs() {
        return Math.max(0, freeAtMs - clock.monotonicMs());
    }

    long dirtyBytes() {
        return dirtyBytes;
    }

    int running() {
        return syncs.size();
    }

    private Future<Boolean> sync(int log) {
        long bytes = unwritten[log];
        unwritten[log] = 0;
        freeAtMs = Math.max(freeAtMs, (double) clock.monotonicMs()) + 1_000.0 * bytes / MIB / mibPerSecond;
        Sync sync = new Sync(freeAtMs + roundTripMs, bytes, Promise.promise());
        syncs.add(sync);
        return sync.result().future();
    }
}
