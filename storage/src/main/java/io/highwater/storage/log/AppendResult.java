package io.highwater.storage.log;

import java.io.IOException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The result of one append.
 *
 * @param error NONE if the records are in the log, written now or by an earlier attempt; otherwise nothing was written
 * @param message explains the error; null if the error code is enough
 * @param firstOffset of the records, -1 if refused
 * @param lastOffset of the records (inclusive), -1 if refused
 * @param logAppendTimeMs the records' time if the topic uses LogAppendTime, else -1
 * @param duplicate whether the records were in the log already; offsets and time are then those of the first attempt
 * @param mustFlush whether {@code flush.messages} or a transaction requires a {@link SharedLog#sync} before the append
 *     is acknowledged
 * @param diskFailure the exception, with KAFKA_STORAGE_ERROR; the log is unchanged and can still be used
 */
public record AppendResult(
        Errors error,
        @Nullable String message,
        long firstOffset,
        long lastOffset,
        long logAppendTimeMs,
        boolean duplicate,
        boolean mustFlush,
        @Nullable IOException diskFailure) {
    /** Success: there was nothing to append. */
    public static final AppendResult NOTHING = written(-1, -1, -1, false);

    static AppendResult written(long firstOffset, long lastOffset, long logAppendTimeMs, boolean mustFlush) {
        return new AppendResult(Errors.NONE, null, firstOffset, lastOffset, logAppendTimeMs, false, mustFlush, null);
    }

    static AppendResult duplicate(long firstOffset, long lastOffset, long logAppendTimeMs, boolean mustFlush) {
        return new AppendResult(Errors.NONE, null, firstOffset, lastOffset, logAppendTimeMs, true, mustFlush, null);
    }

    static AppendResult refused(Errors error, @Nullable String message) {
        return new AppendResult(error, message, -1, -1, -1, false, false, null);
    }

    /** The disk failed; nothing that may have been written is visible. */
    public static AppendResult diskFailed(IOException cause) {
        return new AppendResult(Errors.KAFKA_STORAGE_ERROR, cause.getMessage(), -1, -1, -1, false, false, cause);
    }

    /** Whether nothing was appended because of {@link #error}. */
    public boolean isRefused() {
        return error != Errors.NONE;
    }
}
