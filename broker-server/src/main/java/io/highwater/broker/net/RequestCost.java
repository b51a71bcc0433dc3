package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.MemoryPool.Holding;
import io.highwater.wire.frame.LimitException;
import io.highwater.wire.frame.RequestRoom;
import org.jspecify.annotations.Nullable;

/**
 * The heap that one request has of its pool, from its decoding until it is answered. The cost shows only while the
 * request is decoded. If there is no room for it, only the frame is kept, and decoded again when there is. Hot. Any thread.
 */
final class RequestCost implements RequestRoom {
    /** So many small requests of a connection do not count while the pool has room: the default of producers. */
    static final int FREE_REQUESTS = 5;

    /** A request with a higher cost is large: about 9,000 partitions. It is decoded and handled by a worker. */
    static final int MAX_ON_LOOP_BYTES = 4 << 20;

    /** A request that outlives its connection keeps that in the heap. */
    private static final int CONNECTION_BYTES = 6 << 10;

    private final MemoryPool pool;
    private final long maxBytes;
    private final Client.Owner owner;
    private final boolean mayBeFree;
    private @Nullable Holding holding;
    private boolean isOfNode;
    private long costBytes;

    /** What it must wait for before it is decoded again; 0 if nothing. */
    private long missingBytes;

    private boolean isLarge;
    private boolean isOnLoop = true;
    private boolean isReleased;

    /**
     * @param maxBytes of any one request
     * @param isOfNode as far as that is known before the decoding
     * @param earlierRequests of the connection that have no response yet
     */
    RequestCost(MemoryPool pool, long maxBytes, Client.Owner owner, boolean isOfNode, int earlierRequests) {
        this.pool = pool;
        this.maxBytes = maxBytes;
        this.owner = owner;
        this.isOfNode = isOfNode;
        this.mayBeFree = earlierRequests < FREE_REQUESTS;
    }

    @Override
    public long growTo(long bytes) {
        // Each loop and worker decodes one request at a time, so they need not ask for so little.
        return bytes <= MAX_ON_LOOP_BYTES ? MAX_ON_LOOP_BYTES : growLarge(bytes);
    }

    private synchronized long growLarge(long bytes) {
        takesLong();
        if (bytes > maxBytes) {
            throw new LimitException("its fields would become over " + (maxBytes >> 20)
                    + " MiB of heap, the limit for one request on this heap; ask for less at once");
        }
        long heldBytes = countedBytes();
        if (bytes <= heldBytes) {
            return heldBytes;
        }
        long wantedBytes = Math.min(maxBytes, 2 * bytes);
        if (!holding(wantedBytes).tryTake(wantedBytes - heldBytes)) {
            missingBytes = wantedBytes;
            throw new LimitException(pool.whyFull());
        }
        return wantedBytes;
    }

    @Override
    public synchronized void takesLong() {
        isLarge = true;
        if (isOnLoop) {
            throw new LimitException("it takes too long for an event loop");
        }
    }

    /** Whether the decoding has failed only because it ran on an event loop. */
    synchronized boolean needsWorker() {
        return isLarge && isOnLoop;
    }

    /** A worker decodes the request from now on, so it may become large. */
    synchronized void leaveLoop() {
        isOnLoop = false;
    }

    synchronized boolean isOnLoop() {
        return isOnLoop;
    }

    synchronized boolean isLarge() {
        return isLarge;
    }

    /** The request is decoded. False if it must {@link #awaitRoom} and be decoded again. */
    synchronized boolean settle(long bytes, boolean ofNode) {
        costBytes = bytes;
        if (isOfNode && !ofNode) {
            giveBack();
        }
        isOfNode = ofNode;
        if (holding == null && bytes <= SizeClass.SMALL_BYTES && (ofNode || (mayBeFree && !pool.isFull()))) {
            return true;
        }
        long heldBytes = countedBytes();
        if (bytes <= heldBytes) {
            holding(bytes).resize(bytes);
        } else if (!holding(bytes).tryTake(bytes - heldBytes)) {
            missingBytes = bytes;
        }
        return missingBytes == 0;
    }

    /** Whether the last decoding has failed for lack of room. */
    synchronized boolean lacksRoom() {
        return missingBytes > 0;
    }

    /** @param granted runs on any thread, perhaps at once; not after {@link #release} */
    void awaitRoom(Runnable granted) {
        boolean hasRoom;
        synchronized (this) {
            giveBack();
            long wantedBytes = missingBytes;
            missingBytes = 0;
            hasRoom = holding(wantedBytes).takeOrWait(wantedBytes, granted);
        }
        if (hasRoom) {
            granted.run();
        }
    }

    /**
     * The request waits for something else, so it needs no room for its work and its response meanwhile.
     *
     * @param waitBytes what the wait itself keeps, if that is known
     * @param endEarly ends the wait, because others need the room; null if that is not possible
     */
    synchronized void waits(long waitBytes, @Nullable Runnable endEarly) {
        long bytes = Math.max(costBytes / 2, waitBytes);
        if (isReleased || (holding == null && bytes <= SizeClass.SMALL_BYTES)) {
            return;
        }
        Holding held = holding(bytes);
        held.resize(bytes);
        if (endEarly != null) {
            held.yieldBy(endEarly);
        }
    }

    /**
     * The request goes on although its connection has ended.
     *
     * @param readBytes of the connection's last read, if the request keeps that
     */
    synchronized void onAbandoned(int readBytes) {
        if (!isReleased) {
            holding(costBytes).add((long) CONNECTION_BYTES + readBytes);
        }
    }

    synchronized long countedBytes() {
        return holding == null ? 0 : holding.bytes();
    }

    /** For good. Idempotent. */
    synchronized void release() {
        isReleased = true;
        giveBack();
    }

    private void giveBack() {
        if (holding != null) {
            holding.releaseAll();
            holding = null;
        }
    }

    private Holding holding(long bytes) {
        if (holding == null) {
            holding = pool.open(isOfNode ? MemoryPool.NODES : SizeClass.lineOf(owner, bytes));
        }
        return holding;
    }
}
