package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import java.nio.charset.StandardCharsets;

/**
 * Counts the heap that a mechanism may keep of a large SASL login until the connection ends, as SCRAM does with its nonce.
 * Used on the event loop of the connection.
 */
final class LoginMemory {
    /** So much is part of what any connection costs. Tokens of OAuth and Kerberos are that large. */
    private static final int FREE_BYTES = 4 << 10;

    /** SCRAM needs less, and keeps more of it, before it has seen a password. */
    private static final int FREE_BYTES_WITH_SCRAM = 1 << 10;

    /** A {@code key=value}, such as an extension, becomes two strings and an entry in several maps. */
    private static final int BYTES_PER_FIELD = 200;

    private static final int FREE_FIELDS = 20;

    /** The copies of a token, as bytes and as text. */
    private static final int COPIES = 8;

    private final HeldMemory all;
    private final Runnable close;
    /** Of the login that is not complete yet. */
    private long receivedBytes;

    private long receivedFields;
    private boolean isScram;

    /** What the last complete login counts as. */
    private long lastLoginBytes;

    /** @param close ends the connection, because others need the memory. Any thread */
    LoginMemory(HeldMemory all, Runnable close) {
        this.all = all;
        this.close = close;
    }

    void onFrame(Client.Owner owner, byte[] frame) {
        long before = countedBytes();
        String text = new String(frame, StandardCharsets.ISO_8859_1);
        isScram |= text.contains("SCRAM-SHA-"); // the handshake names the mechanism
        receivedBytes += frame.length;
        receivedFields += text.chars().filter(each -> each == '=').count();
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
        receivedFields = 0;
    }

    /** The connection has ended. */
    void cleanUp() {
        all.remove(close);
    }

    private long countedBytes() {
        return COPIES * Math.max(0, receivedBytes - (isScram ? FREE_BYTES_WITH_SCRAM : FREE_BYTES))
                + BYTES_PER_FIELD * Math.max(0, receivedFields - FREE_FIELDS);
    }
}
