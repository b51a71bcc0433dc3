package io.highwater.coordination.history;

import org.jspecify.annotations.Nullable;

/**
 * Something that happened to a group.
 *
 * @param wallMs when it began, in milliseconds since 1970
 * @param isRebalance whether it is a rebalance; what happens to other members during one has events of its own
 * @param member the one behind it; null if there is none
 * @param durationMs how long it lasted; -1 if it has no duration, or has not ended
 * @param text the cause as a clause: {@code member "a" on 10.0.0.1 joined}
 */
public record GroupEvent(
        long wallMs,
        String group,
        boolean isRebalance,
        GroupCause cause,
        @Nullable MemberName member,
        long durationMs,
        String text) {}
