package io.highwater.cli.copy;

import io.highwater.cli.transfer.RawRecord;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * What {@code copy} is asked for, for one topic.
 *
 * @param offset the first in each partition; counts back from the end if it is negative
 * @param endOffset the first that is left out
 * @param choice the options that choose and place the records, as they were typed. A time such as "1 hour ago" moves,
 *     but the command that is run again must find its marks
 * @param isAgain whether to ignore what earlier runs have written
 * @param isForced whether to go on although the target would lose records, or may differ from the source
 * @param isWayBack whether to leave out the records that were copied from the target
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
        boolean isForced,
        boolean isWayBack) {
    /** For all of a topic. */
    public static CopyRequest whole(String source, String target, boolean isForced) {
        return new CopyRequest(
                source, target, null, null, Long.MAX_VALUE, TimeRange.ALL, false, "", false, isForced, false);
    }

    /** The same options for a topic that keeps its name. */
    CopyRequest ofTopic(String name) {
        return new CopyRequest(
                name, name, partition, offset, endOffset, times, repartitions, choice, isAgain, isForced, isWayBack);
    }

    /** For a later session of the same run. */
    CopyRequest goingOn() {
        return new CopyRequest(
                source, target, partition, offset, endOffset, times, repartitions, choice, false, isForced, isWayBack);
    }

    /** Whether the range has all that is written later, so that a run can go on to a newer end. */
    boolean reachesEnd() {
        return endOffset == Long.MAX_VALUE && times.untilMs() == Long.MAX_VALUE && (offset == null || offset >= 0);
    }

    /** Among so many partitions of the target, the one for a record. */
    int partitionFor(RawRecord record, int ofSource, int count) {
        ByteBuffer key = repartitions ? record.key() : null;
        return (key == null ? ofSource : Utils.toPositive(Utils.murmur2(Utils.toArray(key)))) % count;
    }
}
