package io.highwater.broker.config;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An entry of {@value #SETTING}: damaged records that may be given up if no replica has them. The topic's id keeps it
 * from applying to a later topic of the same name.
 *
 * @param partition as {@code orders-0}
 * @param lastOffset inclusive
 */
public record AcceptedLoss(String partition, long firstOffset, long lastOffset, String topicId) {
    /** The list of them. */
    public static final String SETTING = "highwater.accepted.losses";

    private static final Pattern ENTRY = Pattern.compile("([\\w.-]+-\\d+):(\\d{1,18})-(\\d{1,18}):([\\w-]{22})");

    /** Reads an entry; empty if it is none. */
    public static Optional<AcceptedLoss> parse(String text) {
        return Optional.of(ENTRY.matcher(text))
                .filter(Matcher::matches)
                .map(entry -> new AcceptedLoss(
                        entry.group(1), Long.parseLong(entry.group(2)), Long.parseLong(entry.group(3)), entry.group(4)))
                .filter(loss -> loss.firstOffset <= loss.lastOffset);
    }

    /** Whether the other is a part of this one. */
    public boolean covers(AcceptedLoss other) {
        return partition.equals(other.partition)
                && topicId.equals(other.topicId)
                && firstOffset <= other.firstOffset
                && other.lastOffset <= lastOffset;
    }

    @Override
    public String toString() {
        return partition + ":" + firstOffset + "-" + lastOffset + ":" + topicId;
    }
}
