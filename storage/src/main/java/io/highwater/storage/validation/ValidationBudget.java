package io.highwater.storage.validation;

import io.highwater.storage.log.ValidatedRecords;
import org.apache.kafka.common.protocol.Errors;

/**
 * Limits the work of validating all batches of one request, counted in bytes after decompression: a small request may
 * decompress to gigabytes. Used by one thread at a time.
 */
public final class ValidationBudget {
    /** Reading uncompressed records costs this fraction of decompressing as many bytes. */
    static final int UNCOMPRESSED_FRACTION = 4;

    /** Compressing a batch again costs this many times as much as decompressing it. */
    static final int REWRITE_FACTOR = 4;

    /** The batches of a request may always have this many bytes after decompression. */
    private static final long REQUEST_MAX_BYTES = 256L << 20;

    /** The batches of a large request may have this many times its size after decompression. */
    private static final int REQUEST_INFLATION_MAX = 32;

    private final long maxBytes;
    private final boolean postpones;
    private long doneBytes;
    private RewriteRoom room = RewriteRoom.UNLIMITED;

    private ValidationBudget(long maxBytes, boolean postpones) {
        this.maxBytes = maxBytes;
        this.postpones = postpones;
    }

    /** A budget for an event loop: a batch that exceeds it is postponed. */
    public static ValidationBudget postponedBeyond(long maxBytes) {
        return new ValidationBudget(maxBytes, true);
    }

    /** A budget for a worker thread: a batch that exceeds what a request of this size may cost is refused. */
    public static ValidationBudget ofRequest(int requestBytes) {
        return new ValidationBudget(Math.max(REQUEST_MAX_BYTES, (long) REQUEST_INFLATION_MAX * requestBytes), false);
    }

    /** No limit for the request; each batch still has its own. */
    public static ValidationBudget unbounded() {
        return new ValidationBudget(Long.MAX_VALUE, false);
    }

    /** Makes this budget ask there before each rewrite. Then a worker's batch can be postponed too. */
    public ValidationBudget rewritingIn(RewriteRoom newRoom) {
        room = newRoom;
        return this;
    }

    RewriteRoom room() {
        return room;
    }

    /** Whether the thread serves nobody else, and may take as long as it needs. */
    public boolean isUnbounded() {
        return !postpones && maxBytes == Long.MAX_VALUE;
    }

    /** The work that has been done so far. */
    public long doneBytes() {
        return doneBytes;
    }

    /** Whether a batch that is expected to cost this much has to be postponed. */
    public boolean postpones(long expectedBytes) {
        return postpones && expectedBytes > leftBytes();
    }

    long leftBytes() {
        return maxBytes - doneBytes;
    }

    void done(long bytes) {
        doneBytes += bytes;
    }

    /** The result for a batch that exceeds the budget. */
    ValidatedRecords tooMuch() {
        return postpones
                ? ValidatedRecords.POSTPONED
                : ValidatedRecords.refused(
                        Errors.MESSAGE_TOO_LARGE,
                        "the batches of the request inflate to more than " + maxBytes + " bytes");
    }
}
