package io.highwater.storage.log;

import io.highwater.storage.producer.VerificationGuards;
import org.jspecify.annotations.Nullable;

/**
 * The source of an append, which decides what is checked.
 *
 * @param isClient a producer: everything is checked. Else a coordinator, which may write control batches, and whose
 *     sequences are not checked
 * @param guard of a transaction whose first record in the partition this may be, see {@link VerificationGuards}
 * @param transactionVersion of the transaction that a marker ends: 0, 1 or 2
 * @param placing null unless a client's batches bring their offsets; then the state that it expects of the topic
 */
public record AppendOrigin(
        boolean isClient,
        long guard,
        short transactionVersion,
        @Nullable MoveState placing) {
    /** A producer without a transaction. */
    public static final AppendOrigin CLIENT = client(VerificationGuards.NONE);

    /** A coordinator of this broker that writes to its state topic. */
    public static final AppendOrigin COORDINATOR = coordinator(VerificationGuards.NONE);

    /** One whose batches get their offsets from the log. */
    public AppendOrigin(boolean isClient, long guard, short transactionVersion) {
        this(isClient, guard, transactionVersion, null);
    }

    /** A copy that keeps the offsets of its source. */
    public static AppendOrigin placing(MoveState expected) {
        return new AppendOrigin(true, VerificationGuards.NONE, (short) 0, expected);
    }

    /** A producer, perhaps with a transaction. */
    public static AppendOrigin client(long guard) {
        return new AppendOrigin(true, guard, (short) 0);
    }

    /** A coordinator that writes for a producer, perhaps with a transaction. */
    public static AppendOrigin coordinator(long guard) {
        return new AppendOrigin(false, guard, (short) 0);
    }

    /** The coordinator of a transaction, which ends it. */
    public static AppendOrigin marker(short transactionVersion) {
        return new AppendOrigin(false, VerificationGuards.NONE, transactionVersion);
    }
}
