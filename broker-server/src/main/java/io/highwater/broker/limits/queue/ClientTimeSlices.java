package io.highwater.broker.limits.queue;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Divides one event loop among the clients of a listener or of HTTP. A client that has used
 * its slice goes on in the next round, after the loop has read from all other sockets. So a client with a thousand busy
 * connections delays another one no longer than it could with one. Used on the event loop. Hot.
 */
public final class ClientTimeSlices {
    /** Checked between two requests, so one long request may take more. */
    public static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** About 2 microseconds for a partition of a fetch. */
    private static final int NANOS_PER_COST_BYTE = 4;

    private final ScheduledExecutorService loop;
    private final Map<Object, Slice> slices = new HashMap<>();
    private long roundNanos;
    private boolean isRoundEnding;

    private static final class Slice {
        /** The callers limit its length. */
        final Queue<Runnable> waiting = new ArrayDeque<>(0);

        long usedNanos;
    }

    /** For the clients on this loop. */
    public ClientTimeSlices(ScheduledExecutorService loop) {
        this.loop = loop;
    }

    /** Whether a request of this client may be handled now. If not, it must {@link #await} its turn. */
    public boolean hasTime(Object owner) {
        Slice slice = slices.get(owner);
        return slice == null || (slice.usedNanos < MAX_NANOS && slice.waiting.isEmpty());
    }

    /** Runs the request in a later round, after the earlier ones of its client. */
    public void await(Object owner, Runnable request) {
        sliceOf(owner).waiting.add(request);
    }

    /** The loop has worked for this client. */
    public void charge(Object owner, long nanos) {
        sliceOf(owner).usedNanos += nanos;
        roundNanos += nanos;
        // Before a slice is used up, so that nobody waits on a loop that keeps up.
        if (roundNanos >= MAX_NANOS / 2 && !isRoundEnding) {
            isRoundEnding = true;
            // Not execute(): the event loop would run the task before it reads from its sockets again.
            var unused = loop.schedule(this::beginRound, 0, TimeUnit.NANOSECONDS);
        }
    }

    /** A request waits. The rest of its work comes in tasks that do not know their client, so it is estimated. */
    public void chargeAhead(Object owner, long costBytes) {
        if (costBytes > 0) {
            charge(owner, costBytes * NANOS_PER_COST_BYTE);
        }
    }

    private Slice sliceOf(Object owner) {
        return slices.computeIfAbsent(owner, first -> new Slice());
    }

    private void beginRound() {
        isRoundEnding = false;
        roundNanos = 0;
        slices.values().removeIf(slice -> slice.waiting.isEmpty());
        for (Slice slice : List.copyOf(slices.values())) {
            slice.usedNanos = 0;
            while (slice.usedNanos < MAX_NANOS && !slice.waiting.isEmpty()) {
                slice.waiting.remove().run();
            }
        }
    }
}
