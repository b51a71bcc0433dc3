package io.highwater.broker.net;

import io.highwater.broker.api.Client;

/**
 * Counts the heap that a mechanism may keep of a large SASL login until the connection ends, as SCRAM does with its nonce.
 * Used on the event loop of the connection.
 */
final class LoginMemory {
    /** So much is part of what any connection costs. */
    private static final int FREE_BYTES = 4 << 10;

    /** The copies of a token, as bytes and as text. */
    private static final int COPIES = 8;

    private final HeldMemory all;
    private final Runnable close;
    /** Of the login that is not complete yet. */
    private long receivedBytes;

    /** What the last complete login counts as. */
    private long lastLoginBytes;

    /** @param close ends the connection, because others need the memory. Any thread */
    LoginMemory(HeldMemory all, Runnable close) {
        this.all = all;
        this.close = close;
    }

    void onFrame(Client.Owner owner, int sizeBytes) {
        long before = countedBytes();
        receivedBytes += sizeBytes;
        if (countedBytes() > before) {
            all.add(owner, close, countedBytes() - before);
        }
    }

    /** The login is complete, so the one that it repeats is dropped. */
    void onLoggedIn() {
        if (lastLoginBytes > 0) {
            all.release(close, lastLoginBytes);
        }
        lastLoginBytes = countedBytes();
        receivedBytes = 0;
    }

    /** The connection has ended. */
    void cleanUp() {
        all.remove(close);
    }

    private long countedBytes() {
        return COPIES * Math.max(0, receivedBytes - FREE_BYTES);
    }
}
