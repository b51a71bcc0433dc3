package io.highwater.coordination.history;

import io.highwater.text.Phrases;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What one member subscribes to.
 *
 * @param pattern one that the coordinator resolves; empty if there is none
 */
public record MemberTopics(Set<String> topics, String pattern) {
    /** Of a member of a streams group, or of one that is no consumer. */
    public static final MemberTopics NONE = new MemberTopics(Set.of(), "");

    /** Whether it is known not to want this topic. */
    public boolean excludes(String topic) {
        return pattern.isEmpty() && !topics.isEmpty() && !topics.contains(topic);
    }

    /** For a sentence. */
    @Override
    public String toString() {
        Stream<String> matching = pattern.isEmpty() ? Stream.of() : Stream.of("the pattern " + Phrases.quoted(pattern));
        return equals(NONE)
                ? "no topic"
                : Phrases.list(Stream.concat(matching, topics.stream().sorted().map(Phrases::quoted))
                        .toList());
    }
}
