package io.highwater.coordination.history;

import static io.highwater.text.Phrases.duration;
import static io.highwater.text.Phrases.quoted;

import io.highwater.text.Phrases;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A change that makes a group rebalance, and the words for it.
 *
 * @param member the one behind it; null if there is none
 * @param text a clause
 */
record Trigger(GroupCause cause, @Nullable TrackedMember member, String text) {
    /** The reason with which the Java consumer leaves when it is not polled. */
    private static final String POLL_TIMEOUT = "consumer poll timeout has expired";

    static final Trigger UNKNOWN = new Trigger(GroupCause.OTHER, null, "the coordinator asked for a new assignment");

    static Trigger joined(TrackedMember member) {
        return by(GroupCause.MEMBER_JOINED, member, "joined");
    }

    /** Only the classic Java consumer says why it leaves. Of others, the return without a restart shows it. */
    static Trigger returned(TrackedMember member) {
        return by(
                GroupCause.POLL_INTERVAL_EXCEEDED,
                member,
                "left and came back without a restart, so it probably did not poll within " + pollInterval(member));
    }

    static Trigger left(TrackedMember member, String reason) {
        return reason.startsWith(POLL_TIMEOUT)
                ? by(GroupCause.POLL_INTERVAL_EXCEEDED, member, "left: it did not poll within " + pollInterval(member))
                : by(GroupCause.MEMBER_LEFT, member, "left" + saying(reason));
    }

    static Trigger sessionTimedOut(TrackedMember member, long nowMs) {
        long silentMs = member.sessionTimeoutMs > 0 ? member.sessionTimeoutMs : nowMs - member.lastSeenMs;
        return by(
                GroupCause.SESSION_TIMED_OUT,
                member,
                "sent no heartbeat for " + duration(silentMs) + ", and its session timed out");
    }

    static Trigger rebalanceTimedOut(TrackedMember member) {
        return by(
                GroupCause.REBALANCE_TIMED_OUT,
                member,
                "was removed: it did not follow the rebalance within " + pollInterval(member));
    }

    static Trigger removed(TrackedMember member) {
        return by(GroupCause.OTHER, member, "was removed, for a reason that is not known");
    }

    static Trigger rejoined(TrackedMember member, String reason) {
        return by(GroupCause.MEMBER_REJOINED, member, "asked for a new assignment" + saying(reason));
    }

    static Trigger subscribed(TrackedMember member, Set<String> before) {
        List<String> added = without(member.topics, before);
        List<String> removed = without(before, member.topics);
        return by(
                GroupCause.SUBSCRIPTION_CHANGED,
                member,
                "changed its subscription"
                        + (added.isEmpty() ? "" : ", adding " + Phrases.list(added))
                        + (removed.isEmpty() ? "" : ", dropping " + Phrases.list(removed))
                        + (member.pattern.isEmpty() ? "" : ", with the pattern " + quoted(member.pattern)));
    }

    /** A count of 0 stands for a topic that does not exist. */
    static Trigger topicChanged(String topic, int partitionsBefore, int partitions) {
        String subject = "topic " + quoted(topic);
        if (partitionsBefore > 0 && partitions > partitionsBefore) {
            return new Trigger(
                    GroupCause.PARTITIONS_ADDED,
                    null,
                    subject + " grew from " + partitionsBefore + " to " + partitions + " partitions");
        }
        return new Trigger(
                GroupCause.TOPICS_CHANGED, null, subject + (partitions == 0 ? " was deleted" : " was created"));
    }

    private static Trigger by(GroupCause cause, TrackedMember member, String predicate) {
        return new Trigger(cause, member, member.name.phrase() + " " + predicate);
    }

    private static String pollInterval(TrackedMember member) {
        return "its max.poll.interval.ms of " + duration(member.rebalanceTimeoutMs);
    }

    private static String saying(String reason) {
        return reason.isEmpty() ? "" : ", saying " + quoted(reason);
    }

    private static List<String> without(Set<String> topics, Set<String> others) {
        return topics.stream()
                .filter(topic -> !others.contains(topic))
                .sorted()
                .map(Phrases::quoted)
                .toList();
    }
}
