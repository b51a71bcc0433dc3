package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import io.highwater.wire.frame.LimitException;
import io.highwater.wire.frame.RequestRoom;

/**
 * The part of the {@link CostAccount} that one request has, from its decoding until it is answered. Hot. Used by one
 * thread at a time.
 */
final class RequestCost implements RequestRoom {
    /** A request of up to this cost is never refused, so that heartbeats and small writes always pass. */
    static final int FREE_BYTES = 8 << 10;

    /** So many requests of a connection can be free at once: the default of producers. */
    static final int FREE_REQUESTS = 5;

    /** A request with a higher cost is large: about 9,000 partitions. It is decoded and handled by a worker. */
    static final int MAX_ON_LOOP_BYTES = 4 << 20;

    private static final int STEP_BYTES = 2 << 10;

    /** A large request grows in steps of this part of its cost. */
    private static final int STEP_PART = 16;

    private final Client client;
    private final int freeBytes;
    private CostAccount account;
    private long takenBytes;
    private boolean isLarge;
    private boolean isOnLoop = true;

    /** @param earlierRequests of the connection that have no response yet */
    RequestCost(CostAccount account, Client client, int earlierRequests) {
        this.account = account;
        this.client = client;
        this.freeBytes = earlierRequests < FREE_REQUESTS ? FREE_BYTES : 0;
    }

    @Override
    public long growTo(long costBytes) {
        isLarge |= costBytes > MAX_ON_LOOP_BYTES;
        if (isLarge && isOnLoop) {
            throw new LimitException("it takes too long for an event loop");
        }
        if (costBytes > freeBytes + takenBytes) {
            long moreBytes = costBytes - freeBytes - takenBytes + Math.max(STEP_BYTES, costBytes / STEP_PART);
            account.take(owner(), moreBytes, costBytes);
            takenBytes += moreBytes;
        }
        return freeBytes + takenBytes;
    }

    /** Whether it is more than is free. */
    boolean isCounted() {
        return takenBytes > 0;
    }

    long countedBytes() {
        return takenBytes;
    }

    /** @throws LimitException if that account refuses it; then nothing has changed */
    void moveTo(CostAccount other) {
        other.take(owner(), takenBytes, freeBytes + takenBytes);
        account.release(owner(), takenBytes);
        account = other;
    }

    boolean isLarge() {
        return isLarge;
    }

    /** A worker decodes the request, so it may become large. */
    void leaveLoop() {
        isOnLoop = false;
    }

    /** Idempotent. */
    void release() {
        if (takenBytes > 0) {
            account.release(owner(), takenBytes);
            takenBytes = 0;
        }
    }

    private Client.Owner owner() {
        return client.owner();
    }
}
