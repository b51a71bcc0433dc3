package io.highwater.cli.copy;

import java.util.Set;

/**
 * What {@code redrive} is asked for.
 *
 * @param groups only the letters of these; empty for all
 * @param topics only the letters for records of these; empty for all
 * @param times of the letters
 * @param usesCopies whether a letter's own key and value stand in for an original that is gone
 * @param isAgain whether to send also what an earlier run has sent
 * @param isForced whether to send what {@link Unsent#OUTDATED} and {@link Unsent#NEWER_THAN_LETTER} hold back
 */
public record RedriveRequest(
        String topic,
        Set<String> groups,
        Set<String> topics,
        TimeRange times,
        boolean usesCopies,
        boolean isAgain,
        boolean isForced) {
    /** Whatever its time. */
    boolean wants(DeadLetter letter) {
        return (groups.isEmpty() || groups.contains(letter.group()))
                && (topics.isEmpty() || topics.contains(letter.original().topic()));
    }

    boolean wantsAll() {
        return groups.isEmpty() && topics.isEmpty() && times.equals(TimeRange.ALL);
    }
}
