package io.highwater.cli.verify;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;

/** Sums up the differences of one partition as one finding. */
final class Differences {
    private long count;
    private long firstOffset = Long.MAX_VALUE;
    private long endOffset;
    private String first = "";

    void add(long offset, Supplier<String> text) {
        count++;
        endOffset = Math.max(endOffset, offset + 1);
        if (offset < firstOffset) {
            firstOffset = offset;
            first = text.get();
        }
    }

    Optional<VerifyFinding> finding(TopicPartition partition) {
        String text = "at offset " + firstOffset + ", " + first
                + (count > 1 ? "; " + (count - 1) + " more up to offset " + (endOffset - 1) : "");
        return count == 0
                ? Optional.empty()
                : Optional.of(new VerifyFinding(
                        VerifyFinding.Kind.DIFFERENT, partition.toString(), firstOffset, endOffset, text));
    }
}
