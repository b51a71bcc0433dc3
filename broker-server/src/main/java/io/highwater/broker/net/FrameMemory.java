package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import io.highwater.broker.metrics.NetworkMetrics;
import io.highwater.broker.net.MemoryBudget.Use;
import io.highwater.wire.frame.FrameGate;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * The memory of one connection's requests, as a part of its client's {@link MemoryBudget} and of that of all. Used on the event loop of the
 * connection; {@link #release} may be called from any thread. Hot.
 *
 * <p>A large frame gets its memory in steps while its bytes arrive, so that a client cannot reserve memory by only
 * announcing a large request. After a refusal {@code retry} runs, on any thread, when there may be room again.
 */
final class FrameMemory {
    /** A frame above {@link MemoryBudget#ORDINARY_BYTES} gets this many times the bytes that have arrived. */
    private static final int GROWTH = 4;

    /** A follower's fetch of more than 60,000 partitions. Larger frames cannot use the memory of replication. */
    private static final int MAX_REPLICATION_BYTES = 4 << 20;

    private final MemoryBudget budget;
    private final NetworkMetrics metrics;
    private final Runnable retry;

    private Client.Owner owner;
    private Client.@Nullable Owner nextOwner;

    /** That of {@link #owner}. */
    private volatile MemoryBudget own;

    /** Reserved in its client's budget only, while it waits for that of all. */
    private int aheadBytes;

    /** Reserved and not released yet. */
    private final AtomicLong heldBytes = new AtomicLong();

    /** Reserved for the frame that is being received. */
    private int receivingBytes;

    /** Whether the budget will call when there is room. */
    private volatile boolean waiting;

    /** Whether the budget has called and now expects that memory is used. */
    private volatile boolean woken;

    FrameMemory(MemoryBudget budget, Client.Owner owner, NetworkMetrics metrics, Runnable retry) {
        this.owner = owner;
        this.own = budget.clients().join(owner);
        this.budget = budget;
        this.metrics = metrics;
        this.retry = retry;
    }

    /**
     * See {@link FrameGate#admit}.
     *
     * @param apiKey {@link FrameGate#UNKNOWN} if the client cannot be another node
     */
    int take(int frameBytes, int arrivedBytes, int apiKey) {
        if (waiting) {
            return FrameGate.NOT_NOW;
        }
        if (nextOwner != null && !woken && heldBytes.get() + aheadBytes == 0) {
            changeOwner(nextOwner);
        }
        woken = false;
        int wantedBytes = wantedBytes(frameBytes, arrivedBytes);
        int newBytes = wantedBytes - receivingBytes;
        long held = heldBytes.get();
        boolean isReplication = isReplication(frameBytes, apiKey);
        Use use = isReplication ? Use.REPLICATION : MemoryBudget.use(held + newBytes);
        Use whole = isReplication ? Use.REPLICATION : MemoryBudget.use(held - receivingBytes + frameBytes);
        if (newBytes > aheadBytes) {
            if (budget.isExempt(this)) {
                // Others wait for this one, among them maybe the one that may exceed its client's budget.
                own.reserve(newBytes - aheadBytes);
            } else if (!reserveOrWait(own, use, whole, held + aheadBytes, newBytes - aheadBytes)) {
                return FrameGate.NOT_NOW;
            }
        }
        aheadBytes = Math.max(aheadBytes, newBytes);
        if (!reserveOrWait(budget, use, whole, held, newBytes)) {
            return FrameGate.NOT_NOW;
        }
        aheadBytes -= newBytes;
        releaseAhead();
        heldBytes.addAndGet(newBytes);
        receivingBytes = wantedBytes;
        return wantedBytes;
    }

    /** The client has logged in. It gets its budget at the next frame that begins without other memory. */
    void onLogin(Client.Owner known) {
        nextOwner = known;
    }

    private void changeOwner(Client.Owner next) {
        nextOwner = null;
        budget.clients().leave(owner);
        owner = next;
        own = budget.clients().join(next);
    }

    /** Whether it waits, like too many other connections of its client. */
    boolean isOneTooMany() {
        return waiting && own.hasTooManyWaiting();
    }

    /**
     * A frame exceeds a limit only with the use that it has when it is {@code whole}. Otherwise it would keep the exemption for
     * its client's smaller requests while it waits for the next step.
     */
    private boolean reserveOrWait(MemoryBudget in, Use use, Use whole, long held, int sizeBytes) {
        if (in.reserveIfRoom(use, held, sizeBytes) || in.tryReserve(this, owner, whole, held, sizeBytes)) {
            return true;
        }
        metrics.throttledByMemory();
        // Set before the call, because the budget may call back at once.
        waiting = true;
        in.onRoom(this, owner, whole, sizeBytes, this::onRoom);
        return false;
    }

    private void releaseAhead() {
        if (aheadBytes > 0) {
            own.release(aheadBytes);
            aheadBytes = 0;
        }
    }

    private int wantedBytes(int frameBytes, int arrivedBytes) {
        if (arrivedBytes == frameBytes) {
            return frameBytes;
        }
        long roomBytes;
        if (arrivedBytes >= MemoryBudget.ORDINARY_BYTES) {
            roomBytes = (long) GROWTH * arrivedBytes;
        } else if (arrivedBytes >= MemoryBudget.SMALL_BYTES || hasPlentyOfRoom()) {
            roomBytes = MemoryBudget.ORDINARY_BYTES;
        } else {
            roomBytes = MemoryBudget.SMALL_BYTES;
        }
        return (int) Math.min(frameBytes, roomBytes);
    }

    private boolean hasPlentyOfRoom() {
        return own.hasPlentyOfRoomFor(MemoryBudget.ORDINARY_BYTES)
                && budget.hasPlentyOfRoomFor(MemoryBudget.ORDINARY_BYTES);
    }

    private static boolean isReplication(int frameBytes, int apiKey) {
        return frameBytes <= MAX_REPLICATION_BYTES
                && (apiKey == ApiKeys.FETCH.id || (ApiKeys.hasId(apiKey) && ApiKeys.forId(apiKey).clusterAction));
    }

    private void onRoom() {
        woken = true;
        waiting = false;
        retry.run();
    }

    /**
     * The connection does not accept a frame now, but not because of memory. So others may use the room that was meant
     * for it.
     */
    void onOtherDelay() {
        if (woken) {
            woken = false;
            own.wakeWaiting();
            budget.wakeWaiting();
        }
    }

    /** The frame is complete; {@link #release} must be called later. */
    void received() {
        receivingBytes = 0;
    }

    /** Releases the memory of a frame. Any thread. */
    void release(int sizeBytes) {
        MemoryBudget its = own; // it can change as soon as nothing is held
        long left = heldBytes.addAndGet(-sizeBytes);
        its.release(sizeBytes);
        budget.release(sizeBytes);
        if (left == 0) {
            its.endExemption(this);
            budget.endExemption(this);
        }
    }

    /** The connection has ended. Releases the memory of the incomplete frame. */
    void cleanUp() {
        release(receivingBytes);
        receivingBytes = 0;
        releaseAhead();
        for (MemoryBudget each : List.of(own, budget)) {
            each.endExemption(this);
            if (waiting || woken) {
                each.forget(this);
            }
        }
        budget.clients().leave(owner);
    }

    /** Whether a connection waits for memory that this one may have. */
    boolean isShort() {
        return own.isShort() || budget.isShort();
    }
}
