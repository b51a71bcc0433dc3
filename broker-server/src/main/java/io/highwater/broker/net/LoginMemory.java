package io.highwater.broker.net;

import io.highwater.broker.limits.memory.MemoryPool.Holding;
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
    private static final int COPIES = 4;

    private static final int COPIES_WITH_SCRAM = 8;

    private final Holding holding;

    /** Of the login that is not complete yet. */
    private long receivedBytes;

    private long receivedFields;

    private boolean isScram;

    LoginMemory(Holding holding) {
        this.holding = holding;
    }

    /**
     * Whether the frame may be handled now. The time limit of a login ends a wait in vain.
     *
     * @param granted runs on any thread when it may, if this has returned false
     */
    boolean onFrame(byte[] frame, Runnable granted) {
        String text = new String(frame, StandardCharsets.ISO_8859_1);
        isScram |= text.contains("SCRAM-SHA-"); // the handshake names the mechanism
        receivedBytes += frame.length;
        receivedFields += text.chars().filter(each -> each == '=').count();
        // A repeated login has the room of the one that it replaces, so it need not wait for that.
        long missingBytes = countedBytes() - holding.bytes();
        return missingBytes <= 0 || holding.takeOrWait(missingBytes, granted);
    }

    /** The login is complete, so the one that it repeats is dropped. */
    void onLoggedIn() {
        holding.resize(countedBytes());
        receivedBytes = 0;
        receivedFields = 0;
    }

    /** The connection has ended. */
    void cleanUp() {
        holding.releaseAll();
    }

    private long countedBytes() {
        long ofBytes = isScram
                ? COPIES_WITH_SCRAM * Math.max(0, receivedBytes - FREE_BYTES_WITH_SCRAM)
                : COPIES * Math.max(0, receivedBytes - FREE_BYTES);
        return ofBytes + BYTES_PER_FIELD * Math.max(0, receivedFields - FREE_FIELDS);
    }
}
