package io.highwater.coordination.history;

import io.highwater.text.Phrases;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * What all kinds of group have in common: members, and a rebalance with a cause, a begin and an end. Subclasses decide
 * when these happen. It is no larger than the coordinator's own state of the group. Guarded by the lock of its
 * partition.
 */
abstract sealed class TrackedGroup permits TrackedClassicGroup, TrackedEpochGroup {
    /** A member holds a rebalance up if it has known of it for so long. */
    static final long HOLD_UP_MS = 3_000;

    /** The same for one that does not know, because it sends no heartbeat: longer than usual heartbeat intervals. */
    static final long SILENT_HOLD_UP_MS = 15_000;

    /** A refusal counts for so long, because a client that fails may take a while to be started again. */
    private static final long REFUSAL_MS = 60_000;

    /** A client asks for unstable offsets again within this time. */
    private static final long UNSTABLE_MS = 3_000;

    private static final int MAX_LEAVERS = 8;

    /** A client that joins again on the same connection has sent at most so many requests since it left. */
    private static final int MAX_REQUESTS_BETWEEN = 8;

    final GroupProtocol protocol;
    final Map<String, TrackedMember> members = new LinkedHashMap<>();

    /** Topics that no single member names: those of a topology or of a pattern, by where they come from. */
    final Map<String, List<String>> sharedTopics = new HashMap<>();

    private final String id;
    private final TrackingContext context;

    /** The last members that left by themselves, the newest first. */
    private final Deque<Leaver> leavers = new ArrayDeque<>(1);

    /** The subscribed topics as the last assignment saw them. */
    private Map<String, Integer> partitionCounts = Map.of();

    /** The cause of the running rebalance; null if none runs. */
    private @Nullable Trigger trigger;

    private long beganAtMs;
    private long changedAtMs = TrackedMember.NEVER;
    private @Nullable Refusal refusal;
    private @Nullable Long unstableAtMs;

    private record Refusal(MemberName client, Errors error, long atMs) {}

    /** @param mayHaveTimedOut whether it gave no reason, and had been a member for its whole poll interval */
    private record Leaver(MemberName name, int correlationId, boolean mayHaveTimedOut) {}

    TrackedGroup(String id, GroupProtocol protocol, TrackingContext context) {
        this.id = id;
        this.protocol = protocol;
        this.context = context;
    }

    /** A member asks to leave, or an administrator removes it. */
    abstract void onLeave(TrackedMember member, String reason, int correlationId);

    /** What a member has not done yet, as the end of a sentence: "it has not joined again". */
    abstract String awaitedStep();

    /** See {@link GroupProgress#status}. */
    @Nullable
    String status() {
        return null;
    }

    /** The coordinator has loaded the group, and starts all sessions anew. */
    void onLoaded(int nodeId) {
        long nowMs = nowMs();
        members.values().forEach(member -> member.lastSeenMs = nowMs);
        rememberTopics();
        if (!members.isEmpty()) {
            String text = "its coordinator moved to broker " + nodeId + ", or restarted there";
            context.events().add(event(false, new Trigger(GroupCause.COORDINATOR_MOVED, null, text), nowMs, -1));
        }
    }

    /** A member shows that it is alive. */
    final void onContact(String memberId) {
        TrackedMember member = members.get(memberId);
        if (member != null) {
            member.lastSeenMs = nowMs();
            member.leaveReason = null;
        }
    }

    final void onRefused(MemberName client, Errors error) {
        refusal = new Refusal(client, error, nowMs());
    }

    final void onUnstableOffsets() {
        unstableAtMs = nowMs();
    }

    final boolean hasUnstableOffsets() {
        return unstableAtMs != null && nowMs() - unstableAtMs < UNSTABLE_MS;
    }

    final @Nullable TrackedMember find(String memberId, @Nullable String instanceId) {
        if (!memberId.isEmpty() || instanceId == null) {
            return members.get(memberId);
        }
        return members.values().stream()
                .filter(member -> member.isInstance(instanceId))
                .findFirst()
                .orElse(null);
    }

    final long nowMs() {
        return context.monotonicMs().getAsLong();
    }

    // -- the rebalance

    final boolean isRebalancing() {
        return trigger != null;
    }

    /** Begins a rebalance. If one runs already, the change is an event of its own. */
    final void begin(Trigger change, long atMs) {
        changedAtMs = atMs;
        if (trigger == null) {
            trigger = change;
            beganAtMs = atMs;
        } else if (change.cause() != GroupCause.OTHER) {
            context.events().add(event(false, change, atMs, -1));
        }
    }

    /** Forgets the running rebalance if this member was its cause: the coordinator did not begin one. */
    final void cancelFor(TrackedMember member) {
        if (trigger != null && member.equals(trigger.member())) {
            trigger = null;
        }
    }

    final void end() {
        if (trigger != null) {
            context.events().addRebalance(protocol, event(true, trigger, beganAtMs, nowMs() - beganAtMs));
            trigger = null;
        }
    }

    /** The rebalance waits for this member no longer. */
    final void release(TrackedMember member) {
        GroupEvent holdUp = holdUp(member, true);
        if (holdUp != null) {
            context.events().add(holdUp);
        }
        member.isAwaited = false;
        member.toldAtMs = TrackedMember.NEVER;
    }

    private @Nullable GroupEvent holdUp(TrackedMember member, boolean isOver) {
        if (trigger == null || !member.isAwaited) {
            return null;
        }
        boolean isTold = member.toldAtMs != TrackedMember.NEVER;
        long sinceMs = isTold ? member.toldAtMs : Math.max(beganAtMs, member.lastSeenMs);
        long waitedMs = nowMs() - sinceMs;
        if (waitedMs < (isTold ? HOLD_UP_MS : SILENT_HOLD_UP_MS)) {
            return null;
        }
        String text = member.name.phrase()
                + (isOver ? " held the rebalance up for " : " has held the rebalance up for ")
                + Phrases.duration(waitedMs)
                + (isOver ? "" : ": " + (isTold ? awaitedStep() : "it sends no heartbeat"))
                + (isOver || !isTold ? "" : removal(member.rebalanceTimeoutMs, waitedMs, "max.poll.interval.ms"));
        return event(false, new Trigger(GroupCause.REBALANCE_HELD_UP, member, text), sinceMs, waitedMs);
    }

    /** Until when the group waits for a member; empty if that is not known. */
    private static String removal(int timeoutMs, long waitedMs, String setting) {
        return timeoutMs <= waitedMs
                ? ""
                : ". By its " + setting + ", the wait ends within " + Phrases.duration(timeoutMs - waitedMs);
    }

    private GroupEvent event(boolean isRebalance, Trigger cause, long atMs, long durationMs) {
        TrackedMember member = cause.member();
        return new GroupEvent(
                context.wallMs().getAsLong() - (nowMs() - atMs),
                id,
                isRebalance,
                cause.cause(),
                member == null ? null : member.name,
                durationMs,
                cause.text());
    }

    // -- members that come and go

    /** The trigger for a member that has left by itself. */
    final Trigger left(TrackedMember member, String reason, int correlationId) {
        if (leavers.size() == MAX_LEAVERS) {
            leavers.removeLast();
        }
        boolean mayHaveTimedOut = reason.isEmpty()
                && member.rebalanceTimeoutMs > 0
                && nowMs() - member.sinceMs >= member.rebalanceTimeoutMs;
        leavers.addFirst(new Leaver(member.name, correlationId, mayHaveTimedOut));
        return Trigger.left(member, reason);
    }

    final boolean hasLeft(String memberId) {
        return leavers.stream().anyMatch(leaver -> leaver.name.memberId().equals(memberId));
    }

    /**
     * The trigger for a new member. A client that was not restarted has kept its member id, or, in the classic
     * protocol, goes on counting its requests.
     *
     * @param correlationId of its request; -1 if it is not known
     */
    final Trigger joined(TrackedMember member, int correlationId) {
        for (Leaver leaver : leavers) {
            long between = (long) correlationId - leaver.correlationId;
            if (leaver.name.equals(member.name)
                    || (leaver.name.hasClientOf(member.name) && between > 0 && between <= MAX_REQUESTS_BETWEEN)) {
                return leaver.mayHaveTimedOut ? Trigger.returned(member) : Trigger.joined(member);
            }
        }
        return Trigger.joined(member);
    }

    // -- topics

    final void rememberTopics() {
        Map<String, Integer> counts = new TreeMap<>();
        topics().forEach(topic -> counts.put(topic, context.partitionCounts().applyAsInt(topic)));
        partitionCounts = counts;
    }

    /** The first topic that has changed since {@link #rememberTopics}; null if none has. */
    final @Nullable Trigger topicChange() {
        for (Map.Entry<String, Integer> before : partitionCounts.entrySet()) {
            int count = context.partitionCounts().applyAsInt(before.getKey());
            if (count != before.getValue()) {
                return Trigger.topicChanged(before.getKey(), before.getValue(), count);
            }
        }
        return null;
    }

    private Set<String> topics() {
        Set<String> topics = new TreeSet<>();
        members.values().forEach(member -> topics.addAll(member.topics));
        if (!members.isEmpty()) {
            sharedTopics.values().forEach(topics::addAll);
        }
        return topics;
    }

    // -- queries

    /** The time since the last cause of a rebalance; the largest value if none is known. */
    final long msSinceChange() {
        return changedAtMs == TrackedMember.NEVER ? Long.MAX_VALUE : nowMs() - changedAtMs;
    }

    /** How long the running rebalance has taken; 0 if none runs. */
    final long rebalancingMs() {
        return trigger == null ? 0 : nowMs() - beganAtMs;
    }

    final GroupProgress progress() {
        List<GroupEvent> holdUps = new ArrayList<>();
        Errors refusedWith = null;
        if (refusal != null && nowMs() - refusal.atMs < REFUSAL_MS) {
            refusedWith = refusal.error;
            String text = refusal.client.phrase() + " was refused " + Phrases.duration(nowMs() - refusal.atMs)
                    + " ago with " + refusal.error + ": " + MemberErrors.reason(refusal.error);
            holdUps.add(event(false, new Trigger(GroupCause.MEMBER_REFUSED, null, text), refusal.atMs, -1));
        }
        for (TrackedMember member : members.values()) {
            GroupEvent holdUp = trigger != null && member.isAwaited ? holdUp(member, false) : silence(member);
            if (holdUp != null) {
                holdUps.add(holdUp);
            }
        }
        return new GroupProgress(
                List.copyOf(topics()),
                members.values().stream().map(member -> member.name).toList(),
                trigger == null ? null : event(true, trigger, beganAtMs, rebalancingMs()),
                holdUps,
                status(),
                refusedWith);
    }

    /**
     * During a classic rebalance, members wait for responses and need not send heartbeats. A classic member is removed when
     * its session ends, also if the coordinator cannot write the record that would show that here.
     */
    private @Nullable GroupEvent silence(TrackedMember member) {
        long silentMs = nowMs() - member.lastSeenMs;
        if ((protocol == GroupProtocol.CLASSIC && (trigger != null || member.hasSessionEnded(nowMs())))
                || silentMs < Math.max(SILENT_HOLD_UP_MS, member.sessionTimeoutMs / 3)) {
            return null;
        }
        String text = member.name.phrase() + " has sent no heartbeat for " + Phrases.duration(silentMs)
                + "; it keeps its partitions until its session times out"
                + (protocol == GroupProtocol.CLASSIC
                        ? removal(member.sessionTimeoutMs, silentMs, "session.timeout.ms")
                        : " and the coordinator has stored its removal");
        return event(false, new Trigger(GroupCause.MEMBER_SILENT, member, text), member.lastSeenMs, silentMs);
    }
}
