package io.highwater.storage.damage;

import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentCondition;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * What a segment's transaction index was when it was last noted. Kafka or an older release may have changed it since, so a
 * difference is only a reason for a check.
 *
 * @param value unsigned; -1 if a release has noted only that there is an index
 */
public record TxnIndexChecksum(long baseOffset, long value) {
    /** Of a segment as it is now. */
    public static TxnIndexChecksum of(SegmentCondition segment) {
        return new TxnIndexChecksum(segment.baseOffset(), Integer.toUnsignedLong(segment.txnIndexChecksum()));
    }

    /**
     * Whether a segment's index is not the one that was noted, or a segment that had one is gone behind it.
     *
     * @param noted ascending
     * @param endOffset the base offset of the next segment
     */
    public static boolean differs(List<TxnIndexChecksum> noted, Segment segment, long endOffset) {
        TxnIndexChecksum now = of(segment.condition());
        int at = Collections.binarySearch(noted, now, Comparator.comparingLong(TxnIndexChecksum::baseOffset));
        int next = at >= 0 ? at + 1 : -at - 1;
        return (next < noted.size() && noted.get(next).baseOffset < endOffset)
                || (at >= 0
                        && (!segment.condition().hasAborted()
                                || (noted.get(at).value >= 0 && noted.get(at).value != now.value)));
    }

    /** The damage if the index differs, and cannot be compared with the batches because some of these are bad. */
    public static Damage doubt(SegmentFacts segment, SegmentReader reader) throws IOException {
        long first = new TxnIndexComparison(segment, reader).firstMisled();
        return new Damage(
                Damage.Kind.INDEX,
                segment.baseOffset(),
                first,
                segment.endOffset(),
                "its .txnindex has changed or is missing");
    }

    /** @param words of a line: its kind, the base offset, and perhaps the value */
    static TxnIndexChecksum parse(String[] words) {
        return new TxnIndexChecksum(Long.parseLong(words[1]), words.length > 2 ? Long.parseLong(words[2]) : -1);
    }

    String format() {
        return baseOffset + " " + value;
    }
}
