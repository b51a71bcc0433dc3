package io.highwater.coordination.group;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskOffset;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Counts what the coordinator keeps of members without writing it: all that a classic member joins with, and the task
 * offsets of a streams member. It counts until the member leaves or its session ends. Any thread; guarded by itself.
 */
final class UnrecordedState {
    /** A protocol, a subscribed topic, or a task's offset. */
    private static final long ENTRY_BYTES = 100;

    private final LongSupplier clockMs;

    /** A member that has no id yet is its own key. */
    private final Map<String, Group> groups = new HashMap<>();

    private volatile long bytes;

    private static final class Group {
        final Map<Object, Member> members = new HashMap<>();
        long bytes;
    }

    private static final class Member {
        final long bytes;
        final long sessionMs;
        long seenAtMs;

        /** Its requests that wait. The session does not end meanwhile. */
        int waiting;

        Member(long bytes, long sessionMs, long nowMs) {
            this.bytes = bytes;
            this.sessionMs = sessionMs;
            this.seenAtMs = nowMs;
        }
    }

    /** @param clockMs monotonic */
    UnrecordedState(LongSupplier clockMs) {
        this.clockMs = clockMs;
    }

    /** A new member's id begins with its client id or instance id. */
    static long bytesOf(JoinGroupRequestData join, String clientId) {
        long bytes = GroupWeights.MEMBER_BYTES
                + GroupWeights.text(join.groupId())
                + 3 * (GroupWeights.text(clientId) + GroupWeights.text(join.groupInstanceId()))
                + GroupWeights.text(join.protocolType());
        long topics = 0;
        for (JoinGroupRequestData.JoinGroupRequestProtocol protocol : join.protocols()) {
            bytes += ENTRY_BYTES + GroupWeights.text(protocol.name()) + protocol.metadata().length;
            topics = Math.max(topics, subscribedTopics(join.protocolType(), protocol.metadata()));
        }
        return bytes + ENTRY_BYTES * topics;
    }

    /** Each of the two lists stays until the member replaces it, so both count as large as the larger. */
    static long bytesOf(StreamsGroupHeartbeatRequestData heartbeat) {
        long offsets = Math.max(bytesOf(heartbeat.taskOffsets()), bytesOf(heartbeat.taskEndOffsets()));
        return offsets == 0
                ? 0
                : 2 * offsets + GroupWeights.text(heartbeat.groupId()) + GroupWeights.text(heartbeat.memberId());
    }

    private static long bytesOf(@Nullable List<TaskOffset> offsets) {
        long bytes = 0;
        String former = null;
        for (TaskOffset offset : offsets == null ? List.<TaskOffset>of() : offsets) {
            boolean isNext = !offset.subtopologyId().equals(former);
            former = offset.subtopologyId();
            bytes += ENTRY_BYTES + (isNext ? 2 * ENTRY_BYTES + GroupWeights.text(former) : 0);
        }
        return bytes;
    }

    /** Every version of a consumer's subscription begins with its version and the number of its topics. */
    private static long subscribedTopics(String protocolType, byte[] metadata) {
        if (!ConsumerProtocol.PROTOCOL_TYPE.equals(protocolType) || metadata.length < Short.BYTES + Integer.BYTES) {
            return 0;
        }
        return Math.min(ByteBuffer.wrap(metadata).getInt(Short.BYTES), metadata.length / Short.BYTES);
    }

    /** A JoinGroup request, which {@code send} passes to the coordinator. */
    CompletableFuture<JoinGroupResponseData> join(
            JoinGroupRequestData request, String clientId, Supplier<CompletableFuture<JoinGroupResponseData>> send) {
        String group = request.groupId();
        Member joining = new Member(bytesOf(request, clientId), request.sessionTimeoutMs(), clockMs.getAsLong());
        joining.waiting = 1;
        Object key = request.memberId().isEmpty() ? joining : request.memberId();
        Member former = put(group, key, joining);
        return send.get().whenComplete((response, failure) -> onJoined(group, key, joining, former, response));
    }

    /** Another request of a member that may wait, and that {@code send} passes to the coordinator. */
    <T> CompletableFuture<T> waitFor(String group, String memberId, Supplier<CompletableFuture<T>> send) {
        Member member = find(group, memberId);
        if (member == null) {
            return send.get();
        }
        addWaiting(member, 1);
        return send.get().whenComplete((response, failure) -> addWaiting(member, -1));
    }

    /** The coordinator has accepted the heartbeat of a streams member. */
    synchronized void onHeartbeat(StreamsGroupHeartbeatRequestData request, long maxSessionMs) {
        String group = request.groupId();
        long most = request.memberEpoch() < 0 ? 0 : Math.max(bytesOf(request), bytes(group, request.memberId()));
        put(group, request.memberId(), most == 0 ? null : new Member(most, maxSessionMs, clockMs.getAsLong()));
    }

    synchronized void onContact(String group, String memberId) {
        Member member = find(group, memberId);
        if (member != null) {
            member.seenAtMs = clockMs.getAsLong();
        }
    }

    void onLeft(String group, String memberId) {
        put(group, memberId, null);
    }

    /** Forgets the members whose sessions have ended. */
    synchronized void expire() {
        long nowMs = clockMs.getAsLong();
        long remaining = 0;
        for (Group group : groups.values()) {
            group.members
                    .values()
                    .removeIf(member -> member.waiting == 0 && nowMs - member.seenAtMs > member.sessionMs);
            group.bytes = group.members.values().stream()
                    .mapToLong(member -> member.bytes)
                    .sum();
            remaining += group.bytes;
        }
        groups.values().removeIf(group -> group.members.isEmpty());
        bytes = remaining;
    }

    long bytes() {
        return bytes;
    }

    synchronized long bytes(String group) {
        Group known = groups.get(group);
        return known == null ? 0 : known.bytes;
    }

    long bytes(String group, String memberId) {
        Member member = find(group, memberId);
        return member == null ? 0 : member.bytes;
    }

    /** Counts an accepted join under the id that the member got; after a refusal, its former join again. */
    private synchronized void onJoined(
            String group,
            Object key,
            Member joining,
            @Nullable Member former,
            @Nullable JoinGroupResponseData response) {
        addWaiting(joining, -1);
        if (!joining.equals(find(group, key))) {
            return; // it has left, or joined again
        }
        Errors error = response == null ? Errors.UNKNOWN_SERVER_ERROR : Errors.forCode(response.errorCode());
        if (response != null && (error == Errors.NONE || error == Errors.MEMBER_ID_REQUIRED)) {
            put(group, key, null);
            put(group, response.memberId(), joining);
        } else {
            // The coordinator has kept the former join, but does not answer it any more.
            put(group, key, former == null ? null : new Member(former.bytes, former.sessionMs, clockMs.getAsLong()));
        }
    }

    private synchronized void addWaiting(Member member, int change) {
        member.waiting += change;
        member.seenAtMs = clockMs.getAsLong();
    }

    private synchronized @Nullable Member find(String group, Object key) {
        Group known = groups.get(group);
        return known == null ? null : known.members.get(key);
    }

    /** Null removes the member. Returns the former one. */
    private synchronized @Nullable Member put(String id, Object key, @Nullable Member member) {
        Group group = groups.computeIfAbsent(id, none -> new Group());
        Member former = member == null ? group.members.remove(key) : group.members.put(key, member);
        long change = (member == null ? 0 : member.bytes) - (former == null ? 0 : former.bytes);
        group.bytes += change;
        bytes += change;
        if (group.members.isEmpty()) {
            groups.remove(id);
        }
        return former;
    }
}
