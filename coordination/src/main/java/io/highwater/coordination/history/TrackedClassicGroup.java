package io.highwater.coordination.history;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.jspecify.annotations.Nullable;

/**
 * A group of the classic protocol. The coordinator writes a record only when a rebalance ends, so the begin is taken
 * from requests. A session that times out has no request: it shows when another member is told to join again.
 */
final class TrackedClassicGroup extends TrackedGroup {
    /** More topics of one member are not looked at. */
    private static final int MAX_TOPICS = 1_000;

    private static final String CONSUMER = "consumer";

    /** Of the last record; -1 before the first. */
    private int generation = -1;

    /** The newest generation that a JoinGroup response has named. */
    private int joinedGeneration = -1;

    /** Whether the members have joined, and the leader's assignment is awaited. */
    private boolean isSyncing;

    /** Whether a response has shown that the coordinator rebalances too. */
    private boolean isConfirmed;

    private long namelessMembers;

    TrackedClassicGroup(String id, TrackingContext context) {
        super(id, GroupProtocol.CLASSIC, context);
    }

    /** Whether the coordinator has such a group, as far as is known. */
    boolean exists() {
        return generation >= 0 || !members.isEmpty();
    }

    @Override
    String awaitedStep() {
        return isSyncing
                ? "it leads the group and has not sent the assignment"
                : "it sends heartbeats but has not joined again, so its application is not polling";
    }

    // -- requests

    /** Returns the member, for {@link #onJoinResponse}. */
    TrackedMember onJoin(JoinGroupRequestData request, String clientId, String host, int correlationId) {
        long nowMs = nowMs();
        TrackedMember known = find(request.memberId(), request.groupInstanceId());
        TrackedMember member = known == null ? new TrackedMember(request.memberId(), clientId, host, nowMs) : known;
        Set<String> topicsBefore = member.topics;
        member.topics = request.protocols().isEmpty()
                ? Set.of()
                : topics(
                        request.protocolType(),
                        request.protocols().iterator().next().metadata());
        member.instanceId = request.groupInstanceId();
        member.sessionTimeoutMs = request.sessionTimeoutMs();
        member.rebalanceTimeoutMs =
                request.rebalanceTimeoutMs() < 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs();
        release(member);
        member.lastSeenMs = nowMs;
        member.waitingJoins++;
        if (known == null) {
            if (member.id.isEmpty()) {
                member.id = "\0" + namelessMembers++;
            }
            members.put(member.id, member);
            beginJoining(joined(member, correlationId));
        } else if (!member.topics.equals(topicsBefore)) {
            beginJoining(Trigger.subscribed(member, topicsBefore));
        } else if (!isRebalancing() && !removeSilentMembers()) {
            Trigger topic = topicChange();
            beginJoining(
                    topic == null
                            ? Trigger.rejoined(member, Objects.requireNonNullElse(request.reason(), ""))
                            : new Trigger(topic.cause(), member, topic.text()));
        }
        return member;
    }

    /** @param response null if the request failed */
    void onJoinResponse(TrackedMember member, @Nullable JoinGroupResponseData response) {
        member.waitingJoins--;
        member.lastSeenMs = nowMs();
        if (response == null || response.errorCode() != Errors.NONE.code()) {
            if (member.epoch < 0 && member.waitingJoins == 0) {
                members.remove(member.id, member);
            }
            cancelIfUnconfirmed(member);
            return;
        }
        rename(member, response.memberId());
        member.epoch = response.generationId();
        if (response.generationId() <= generation) {
            cancelIfUnconfirmed(member);
        } else if (response.generationId() > joinedGeneration) {
            onAllJoined(response.generationId(), response.leader());
        }
    }

    /** A response tells a member of this generation to join again. */
    void onToldToJoin(String memberId, int memberGeneration) {
        TrackedMember member = members.get(memberId);
        if (member == null || memberGeneration < Math.max(generation, joinedGeneration)) {
            return;
        }
        if (!isRebalancing() || isSyncing) {
            if (!removeSilentMembers()) {
                beginJoining(isRebalancing() ? Trigger.UNKNOWN : overlookedJoin());
            }
        }
        isConfirmed = true;
        if (member.isAwaited && member.toldAtMs == TrackedMember.NEVER) {
            member.toldAtMs = nowMs();
        }
    }

    @Override
    void onLeave(TrackedMember member, String reason, int correlationId) {
        remove(member);
        beginJoining(left(member, reason, correlationId));
        isConfirmed = true;
    }

    // -- records

    void onRecord(GroupMetadataValue record, boolean isLoading) {
        if (isLoading) {
            members.clear();
        } else if (record.generation() <= generation) {
            return; // A static member was replaced; its response follows.
        }
        generation = record.generation();
        Set<String> recorded = new HashSet<>();
        for (GroupMetadataValue.MemberMetadata each : record.members()) {
            recorded.add(each.memberId());
            if (!members.containsKey(each.memberId()) && !hasLeft(each.memberId())) {
                members.put(each.memberId(), member(record.protocolType(), each));
            }
        }
        if (isLoading) {
            return;
        }
        for (TrackedMember member : List.copyOf(members.values())) {
            if (member.waitingJoins == 0 && !recorded.contains(member.id)) {
                removeAbsent(member);
            }
        }
        // The record of a new group is written while its first member joins.
        if (!recorded.isEmpty() || members.isEmpty()) {
            members.values().forEach(this::release);
            end();
            rememberTopics();
            isSyncing = false;
            isConfirmed = false;
        }
    }

    // -- steps

    private void beginJoining(Trigger change) {
        beginJoining(change, nowMs());
    }

    private void beginJoining(Trigger change, long atMs) {
        if (!isRebalancing() || isSyncing) {
            members.values().forEach(member -> member.isAwaited = member.waitingJoins == 0);
        }
        isSyncing = false;
        begin(change, atMs);
    }

    private void cancelIfUnconfirmed(TrackedMember member) {
        if (!isConfirmed && members.values().stream().allMatch(each -> each.waitingJoins == 0)) {
            cancelFor(member);
        }
    }

    /** Static members stay in the group without joining, until their session ends. */
    private void onAllJoined(int newGeneration, String leaderId) {
        if (!isRebalancing()) {
            begin(overlookedJoin(), nowMs());
        }
        for (TrackedMember member : List.copyOf(members.values())) {
            boolean isAbsent = member.waitingJoins == 0 && member.epoch != newGeneration;
            if (isAbsent && (member.instanceId == null || member.hasSessionEnded(nowMs()))) {
                removeAbsent(member);
            } else {
                release(member);
            }
        }
        joinedGeneration = newGeneration;
        isSyncing = true;
        isConfirmed = true;
        TrackedMember leader = members.get(leaderId);
        if (leader != null) {
            leader.isAwaited = true;
            leader.toldAtMs = nowMs();
        }
    }

    /** A member may join between the end of a rebalance and its record, and is then counted with that rebalance. */
    private Trigger overlookedJoin() {
        return members.values().stream()
                .filter(member -> member.waitingJoins > 0)
                .findFirst()
                .map(Trigger::joined)
                .orElse(Trigger.UNKNOWN);
    }

    private boolean removeSilentMembers() {
        long nowMs = nowMs();
        List<TrackedMember> silent = members.values().stream()
                .filter(member -> member.hasSessionEnded(nowMs))
                .toList();
        silent.forEach(this::removeAbsent);
        return !silent.isEmpty();
    }

    /**
     * The coordinator does not say why it has removed a member. Its timers may begin earlier than those here, so a
     * timeout is blamed once half of it has passed. A static member may also have been fenced.
     */
    private void removeAbsent(TrackedMember member) {
        long nowMs = nowMs();
        remove(member);
        if (isRebalancing() && !member.hasSessionEnded(nowMs) && rebalancingMs() >= member.rebalanceTimeoutMs / 2) {
            beginJoining(Trigger.rebalanceTimedOut(member));
        } else if (nowMs - member.lastSeenMs >= member.sessionTimeoutMs / 2) {
            beginJoining(
                    Trigger.sessionTimedOut(member, nowMs),
                    Math.min(nowMs, member.lastSeenMs + member.sessionTimeoutMs));
        } else {
            beginJoining(Trigger.removed(member));
        }
    }

    private void remove(TrackedMember member) {
        release(member);
        members.remove(member.id);
    }

    private void rename(TrackedMember member, String memberId) {
        if (!member.id.equals(memberId) && members.remove(member.id, member)) {
            member.id = memberId;
            member.name = new MemberName(memberId, member.name.clientId(), member.name.host());
            members.put(memberId, member);
        }
    }

    private TrackedMember member(String protocolType, GroupMetadataValue.MemberMetadata record) {
        TrackedMember member = new TrackedMember(record.memberId(), record.clientId(), record.clientHost(), nowMs());
        member.instanceId = record.groupInstanceId();
        member.sessionTimeoutMs = record.sessionTimeout();
        member.rebalanceTimeoutMs = record.rebalanceTimeout();
        member.topics = topics(protocolType, record.subscription());
        member.epoch = generation;
        return member;
    }

    /** Every version of a consumer's subscription begins with its version and its topics. The rest may be large. */
    private static Set<String> topics(String protocolType, byte[] subscription) {
        if (!CONSUMER.equals(protocolType)) {
            return Set.of();
        }
        Set<String> topics = new HashSet<>();
        try {
            ByteBuffer bytes = ByteBuffer.wrap(subscription);
            bytes.getShort();
            for (int left = Math.min(bytes.getInt(), MAX_TOPICS); left > 0; left--) {
                byte[] name = new byte[Math.max(0, bytes.getShort())];
                bytes.get(name);
                topics.add(new String(name, StandardCharsets.UTF_8));
            }
        } catch (BufferUnderflowException e) {
            return Set.of(); // The coordinator accepts any bytes here.
        }
        return Set.copyOf(topics);
    }
}
