package io.highwater.testkit;

import io.highwater.scheduling.Clock;
import io.highwater.testkit.MemberConnections.Member;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Leaves groups in the name of the members that have ended without leaving. For one reset. */
final class EndedMembers {
    private static final Logger LOG = LoggerFactory.getLogger(EndedMembers.class);
    private static final int LEAVING_EPOCH = -1;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final List<TestBroker> brokers;
    private final MemberConnections connections;
    private final long maxReturnMs;
    private final long startNanos = Clock.SYSTEM.nanos();

    /** Why the last pass was not the final one; empty if it was. */
    private String obstacle = "";

    /** @param maxReturnMs how long to wait for members that may return */
    EndedMembers(List<TestBroker> brokers, MemberConnections connections, long maxReturnMs) {
        this.maxReturnMs = maxReturnMs;
        this.brokers = brokers;
        this.connections = connections;
    }

    /** Waits for coordinators that load. */
    void remove() {
        Await.until(this::pass, Await.TIMEOUT, () -> "could not remove the members that have ended: " + obstacle);
    }

    private boolean pass() {
        if (!obstacle.isEmpty()) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        obstacle = "";
        boolean mayWait = Clock.SYSTEM.msSince(startNanos) < maxReturnMs;
        for (TestBroker broker : brokers) {
            if (!broker.isRunning() || ClusterInspection.isFenced(brokers, broker.id())) {
                continue;
            }
            try (var socket = new BrokerSocket(broker, OwnClients.newReaderId())) {
                for (ListedGroup group : ((ListGroupsResponseData) ask(socket, new ListGroupsRequestData())).groups()) {
                    removeFrom(group, broker.id(), socket, mayWait);
                }
            } catch (IOException e) {
                obstacle = "broker " + broker.id() + " does not answer: " + e;
            }
        }
        return obstacle.isEmpty();
    }

    private void removeFrom(ListedGroup group, int coordinator, BrokerSocket socket, boolean mayWait)
            throws IOException {
        GroupType type = GroupType.parse(group.groupType());
        for (Map.Entry<String, String> each :
                clientIdsByMember(socket, type, List.of(group.groupId())).entrySet()) {
            Member member = new Member(group.groupId(), each.getKey());
            MemberConnections.Presence presence = connections.presenceOf(member, each.getValue(), coordinator);
            if (presence == MemberConnections.Presence.ENDED) {
                LOG.info("{} is removed from its group, because its connections are closed", member);
                ask(socket, leave(type, member));
            } else if (presence == MemberConnections.Presence.MAY_RETURN && mayWait) {
                obstacle = member + " may connect again";
            }
        }
    }

    private Map<String, String> clientIdsByMember(BrokerSocket socket, GroupType type, List<String> group)
            throws IOException {
        Map<String, String> found = new HashMap<>();
        switch (type) {
            case CONSUMER ->
                ((ConsumerGroupDescribeResponseData)
                                ask(socket, new ConsumerGroupDescribeRequestData().setGroupIds(group)))
                        .groups()
                        .get(0)
                        .members()
                        .forEach(member -> found.put(member.memberId(), member.clientId()));
            case SHARE ->
                ((ShareGroupDescribeResponseData) ask(socket, new ShareGroupDescribeRequestData().setGroupIds(group)))
                        .groups()
                        .get(0)
                        .members()
                        .forEach(member -> found.put(member.memberId(), member.clientId()));
            case STREAMS ->
                ((StreamsGroupDescribeResponseData)
                                ask(socket, new StreamsGroupDescribeRequestData().setGroupIds(group)))
                        .groups()
                        .get(0)
                        .members()
                        .forEach(member -> found.put(member.memberId(), member.clientId()));
            default ->
                ((DescribeGroupsResponseData) ask(socket, new DescribeGroupsRequestData().setGroups(group)))
                        .groups()
                        .get(0)
                        .members()
                        .forEach(member -> found.put(member.memberId(), member.clientId()));
        }
        return found;
    }

    /** LeaveGroup also removes static members, and both kinds of members of a consumer group. */
    static ApiMessage leave(GroupType type, Member member) {
        return switch (type) {
            case SHARE ->
                new ShareGroupHeartbeatRequestData()
                        .setGroupId(member.group())
                        .setMemberId(member.id())
                        .setMemberEpoch(LEAVING_EPOCH);
            case STREAMS ->
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId(member.group())
                        .setMemberId(member.id())
                        .setMemberEpoch(LEAVING_EPOCH);

            default ->
                new LeaveGroupRequestData()
                        .setGroupId(member.group())
                        .setMembers(List.of(
                                new MemberIdentity().setMemberId(member.id()).setReason("its connections are closed")));
        };
    }

    private ApiMessage ask(BrokerSocket socket, ApiMessage request) throws IOException {
        AbstractResponse response = socket.ask(request);
        for (Errors error : response.errorCounts().keySet()) {
            if (error.exception() instanceof RetriableException) {
                obstacle = request + " gets " + error;
            } else if (error != Errors.NONE
                    && error != Errors.GROUP_ID_NOT_FOUND
                    && error != Errors.UNKNOWN_MEMBER_ID) {
                LOG.warn("members that have ended may stay in their group, because {} gets {}", request, error);
            }
        }
        return response.data();
    }
}
