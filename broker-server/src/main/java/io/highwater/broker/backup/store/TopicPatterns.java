package io.highwater.broker.backup.store;

import java.util.List;
import org.apache.kafka.common.internals.Topic;

/** The patterns of {@code --exclude-topics}: names, or their beginnings before a {@code *}. */
public final class TopicPatterns {
    private TopicPatterns() {}

    /** See {@link #matches}. */
    public static boolean anyMatches(List<String> patterns, String topic) {
        return patterns.stream().anyMatch(pattern -> matches(pattern, topic));
    }

    /** No internal topic matches, because the cut needs them. */
    public static boolean matches(String pattern, String topic) {
        return !Topic.isInternal(topic)
                && (pattern.endsWith("*")
                        ? topic.regionMatches(0, pattern, 0, pattern.length() - 1)
                        : topic.equals(pattern));
    }
}
