package io.highwater.broker.inspection;

import org.jspecify.annotations.Nullable;

/**
 * Asks a broker for its {@link GroupFacts}.
 *
 * @param group only about this group; null for all
 * @param topic only about the groups that read this topic; null for all
 * @param asCoordinator whether its groups and their events are wanted, or only what it knows as a leader
 * @param isCheck whether this is its own regular check, which takes the groups whose turn it is
 */
public record GroupQuery(@Nullable String group, @Nullable String topic, boolean asCoordinator, boolean isCheck) {
    public static final GroupQuery CHECK = new GroupQuery(null, null, true, true);

    /** For an answer. */
    public GroupQuery(@Nullable String group, @Nullable String topic, boolean asCoordinator) {
        this(group, topic, asCoordinator, false);
    }
}
