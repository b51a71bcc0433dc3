package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.MemoryPool.Holding;
import io.highwater.wire.frame.UnsentRecords;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Counts the responses of one connection that its socket has not taken, and holds back its next request while their pool
 * is full. Used on the event loop of the connection. Hot.
 */
final class UnreadResponses {
    /** A waiting request is woken when so much is free, and keeps it until its loop has let it begin. */
    private static final int BYTES_PER_TURN = 64 << 10;

    /** The portions of TLS may fill this part of the pool before all have the smallest size. */
    private static final int PORTIONS_PART = 4;

    /** A new portion takes one of so many parts of what is left of that. */
    private static final int PORTIONS = 256;

    /** Their responses are about as small as they are. They have a line of their own, so they wait for no fetch. */
    private static final Set<Integer> SMALL_RESPONSES = Stream.of(
                    ApiKeys.API_VERSIONS,
                    ApiKeys.SASL_HANDSHAKE,
                    ApiKeys.SASL_AUTHENTICATE,
                    ApiKeys.FIND_COORDINATOR,
                    ApiKeys.HEARTBEAT,
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                    ApiKeys.SHARE_GROUP_HEARTBEAT,
                    ApiKeys.STREAMS_GROUP_HEARTBEAT,
                    ApiKeys.OFFSET_COMMIT,
                    ApiKeys.PRODUCE,
                    ApiKeys.ADD_PARTITIONS_TO_TXN,
                    ApiKeys.ADD_OFFSETS_TO_TXN,
                    ApiKeys.TXN_OFFSET_COMMIT,
                    ApiKeys.END_TXN)
            .map(api -> (int) api.id)
            .collect(Collectors.toUnmodifiableSet());

    final UnsentRecords records = new UnsentRecords();
    private final MemoryPool pool;
    private final Supplier<Client.Owner> owner;
    private final Runnable retry;
    private @Nullable Holding unread;
    private @Nullable Holding turn;
    private volatile boolean isWaiting;

    /** Of the last request, in whose line the next unread bytes count. */
    private int apiKey = -1;

    /** @param retry runs on any thread when the next request may begin */
    UnreadResponses(MemoryPool pool, Supplier<Client.Owner> owner, Runnable retry) {
        this.pool = pool;
        this.owner = owner;
        this.retry = retry;
    }

    /** Whether there is room for the response to another request. If not, ask again after the retry. */
    boolean hasRoom(int ofApi) {
        apiKey = ofApi;
        if (turn == null) {
            if (!pool.isFull()) {
                return true;
            }
            turn = open();
            isWaiting = true; // before the call, because another thread may grant it at once
            if (turn.takeOrWait(BYTES_PER_TURN, this::onGranted)) {
                isWaiting = false;
            }
        }
        if (isWaiting) {
            return false;
        }
        turn.releaseAll();
        turn = null;
        return true;
    }

    private Holding open() {
        return pool.open(SMALL_RESPONSES.contains(apiKey) ? SizeClass.lineOf(owner.get(), 0) : owner.get());
    }

    private void onGranted() {
        isWaiting = false;
        retry.run();
    }

    /** Whether the next request has its turn, or waits for it. */
    boolean hasAsked() {
        return turn != null;
    }

    /** How much of a new response TLS may encrypt at a time: less when there are many readers. */
    int portionBytes() {
        long bytes = (pool.maxBytes() / PORTIONS_PART - pool.usedBytes()) / PORTIONS;
        return (int) Math.max(EncryptionWindow.MIN_PORTION_BYTES, Math.min(EncryptionWindow.MAX_PORTION_BYTES, bytes));
    }

    /** Whether closing the connection would free more than any connection may have. */
    boolean areLarge() {
        return unread != null && unread.bytes() > SizeClass.SMALL_BYTES;
    }

    void add(long bytes) {
        if (unread == null || unread.bytes() == 0) {
            unread = open();
        }
        unread.add(bytes);
    }

    void release(long bytes) {
        records.forgetSent();
        if (unread != null) {
            unread.release(bytes);
        }
    }

    /** The connection ends. */
    void cleanUp() {
        release(Long.MAX_VALUE);
        if (turn != null) {
            turn.releaseAll();
        }
    }
}
