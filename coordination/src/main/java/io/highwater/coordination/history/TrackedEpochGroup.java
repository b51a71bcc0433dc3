package io.highwater.coordination.history;

import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A consumer, streams or share group. Its records say nearly everything: a rebalance begins with a new group epoch,
 * whose cause is in the records just before, and ends when all members have reached that epoch. Only requests tell a
 * member that left from one that timed out.
 */
final class TrackedEpochGroup extends TrackedGroup {
    /** The member epoch of a static member that has left and may come back. */
    private static final int LEFT_STATIC_EPOCH = -2;

    /** The changes in the current batch of records that no new epoch has followed yet. */
    private final List<Trigger> changes = new ArrayList<>(0);

    private int epoch;
    private long metadataHash;
    private @Nullable String status;

    /** What the record of a member says. A member of a streams group has no topics of its own. */
    record Subscription(
            String clientId,
            String host,
            @Nullable String instanceId,
            int rebalanceTimeoutMs,
            List<String> topics,
            String pattern) {}

    /** How far a member has come with its assignment. */
    enum Reconciliation {
        DONE,
        REVOKING,
        WAITING_FOR_OTHERS
    }

    TrackedEpochGroup(String id, GroupProtocol protocol, TrackingContext context) {
        super(id, protocol, context);
    }

    @Override
    String awaitedStep() {
        return "it has not given up the " + (protocol == GroupProtocol.STREAMS ? "tasks" : "partitions")
                + " that others are to get, so its application is not polling";
    }

    @Override
    @Nullable
    String status() {
        return members.isEmpty() ? null : status;
    }

    // -- requests

    @Override
    void onLeave(TrackedMember member, String reason, int correlationId) {
        member.leaveReason = Phrases.cut(reason);
        member.leaveCorrelationId = correlationId;
    }

    void onStatus(@Nullable String newStatus) {
        status = newStatus;
    }

    // -- records

    void onMember(String memberId, Subscription record) {
        TrackedMember known = members.get(memberId);
        TrackedMember member =
                known == null ? new TrackedMember(memberId, record.clientId, record.host, nowMs()) : known;
        Set<String> topicsBefore = member.topics;
        String patternBefore = member.pattern;
        member.name = new MemberName(memberId, record.clientId, record.host);
        member.instanceId = record.instanceId;
        member.rebalanceTimeoutMs = record.rebalanceTimeoutMs;
        member.topics = Set.copyOf(record.topics);
        member.pattern = record.pattern;
        if (known == null) {
            members.put(memberId, member);
            // A static member that takes the place of its earlier self changes nothing by that.
            changes.removeIf(
                    change -> change.member() != null && change.member().isInstance(record.instanceId));
            changes.add(joined(member, -1));
        } else if (!member.topics.equals(topicsBefore) || !member.pattern.equals(patternBefore)) {
            changes.add(Trigger.subscribed(member, topicsBefore));
        }
    }

    void onMemberRemoved(String memberId) {
        TrackedMember member = members.remove(memberId);
        if (member == null) {
            return;
        }
        Trigger gone = departure(member);
        // An application of Kafka Streams gives up when its topics stay wrong, and its status would be lost.
        changes.add(status == null ? gone : new Trigger(gone.cause(), member, gone.text() + "; it was told " + status));
        release(member);
    }

    private Trigger departure(TrackedMember member) {
        long nowMs = nowMs();
        String reason = member.leaveReason;
        if (reason != null) {
            return left(member, reason, member.leaveCorrelationId);
        }
        if (member.epoch == LEFT_STATIC_EPOCH) {
            return Trigger.left(member, "");
        }
        return member.toldAtMs != TrackedMember.NEVER && isRebalanceTimeout(member, nowMs)
                ? Trigger.rebalanceTimedOut(member)
                : Trigger.sessionTimedOut(member, nowMs);
    }

    /** The coordinator's timer began a little before the record was seen here. */
    private static boolean isRebalanceTimeout(TrackedMember member, long nowMs) {
        return member.lastSeenMs > member.toldAtMs
                ? nowMs - member.toldAtMs >= member.rebalanceTimeoutMs * 9L / 10
                : nowMs - member.toldAtMs >= member.rebalanceTimeoutMs;
    }

    void onAssignment(String memberId, int memberEpoch, Reconciliation reconciliation) {
        TrackedMember member = members.get(memberId);
        if (member == null) {
            return;
        }
        member.epoch = memberEpoch;
        member.isReconciled = reconciliation == Reconciliation.DONE;
        if (reconciliation != Reconciliation.REVOKING) {
            release(member);
        } else if (member.toldAtMs == TrackedMember.NEVER) {
            member.isAwaited = true;
            member.toldAtMs = nowMs();
        }
    }

    void onPatternResolved(String pattern, List<String> topics) {
        sharedTopics.put(pattern, topics);
        String text = "the pattern " + Phrases.quoted(pattern) + " now matches "
                + (topics.isEmpty()
                        ? "no topic"
                        : Phrases.list(
                                topics.stream().sorted().map(Phrases::quoted).toList()));
        changes.add(new Trigger(GroupCause.TOPICS_CHANGED, null, text));
    }

    void onEpoch(int newEpoch, long newMetadataHash, boolean isLoading) {
        if (newEpoch > epoch && !isLoading && !(changes.isEmpty() && members.isEmpty())) {
            if (changes.isEmpty()) {
                changes.add(changeWithoutMember(newMetadataHash));
            }
            long nowMs = nowMs();
            changes.forEach(change -> begin(change, nowMs));
            rememberTopics();
            // The members of a share group take nothing from each other, so none waits for another.
            members.values().forEach(member -> member.isAwaited = protocol != GroupProtocol.SHARE);
        }
        changes.clear();
        epoch = newEpoch;
        metadataHash = newMetadataHash;
    }

    private Trigger changeWithoutMember(long newMetadataHash) {
        Trigger topic = topicChange();
        if (topic != null) {
            return topic;
        }
        if (newMetadataHash == metadataHash && protocol == GroupProtocol.SHARE) {
            return new Trigger(
                    GroupCause.OTHER, null, Trigger.UNKNOWN.text() + ", as it does when new partitions are ready");
        }
        return newMetadataHash == metadataHash
                ? Trigger.UNKNOWN
                : new Trigger(GroupCause.TOPICS_CHANGED, null, "the topics that it uses, or their racks, changed");
    }

    /** All records of one write have been seen. */
    void onBatchEnd() {
        changes.clear();
        if (isRebalancing() && members.values().stream().allMatch(each -> each.isReconciled && each.epoch >= epoch)) {
            end();
        }
    }
}
