package io.highwater.cli.copy;

import org.jspecify.annotations.Nullable;

/**
 * What {@code copy} is asked for.
 *
 * @param offset the first in each partition; counts back from the end if it is negative
 * @param endOffset the first that is left out
 * @param choice the options that choose and place the records, as they were typed. A time such as "1 hour ago" moves,
 *     but the command that is run again must find its position
 * @param isAgain whether to ignore that position
 * @param isForced whether the target may delete records, or replace their timestamps
 */
public record CopyRequest(
        String source,
        String target,
        @Nullable Integer partition,
        @Nullable Long offset,
        long endOffset,
        TimeRange times,
        boolean repartitions,
        String choice,
        boolean isAgain,
        boolean isForced) {
    /** Whether the range has all that is written later, so that a run can go on to a newer end. */
    boolean reachesEnd() {
        return endOffset == Long.MAX_VALUE && times.untilMs() == Long.MAX_VALUE && (offset == null || offset >= 0);
    }
}
