package io.highwater.testkit;

import io.highwater.broker.thread.Threads;
import io.highwater.testkit.MemberConnections.Member;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shortens the wait of a member that joins a group at this coordinator: the others send their heartbeats at once, and those
 * that have ended without leaving are removed. While nobody joins, such a member stays until its session ends, because
 * it may only be cut off by a proxy of the test. Any thread.
 */
record WaitingMembers(TestBroker coordinator, MemberConnections connections, ScheduledExecutorService clock) {
    private static final Logger LOG = LoggerFactory.getLogger(WaitingMembers.class);
    private static final long FIRST_PAUSE_MS = 10;
    private static final long MAX_PAUSE_MS = 250;

    /** A client's request has reached the broker. */
    void onRequest(ApiMessage request, Future<?> response) {
        if (request instanceof JoinGroupRequestData join) {
            whileWaiting(join.groupId(), response, FIRST_PAUSE_MS);
        } else if (request instanceof LeaveGroupRequestData leave) {
            response.onComplete(left -> clock.execute(() -> JavaHeartbeats.send(leave.groupId())));
        } else if (request instanceof ConsumerGroupHeartbeatRequestData beat && beat.memberEpoch() == 0) {
            onFirstHeartbeat(GroupType.CONSUMER, beat.groupId());
        } else if (request instanceof StreamsGroupHeartbeatRequestData beat && beat.memberEpoch() == 0) {
            onFirstHeartbeat(GroupType.STREAMS, beat.groupId());
        }
    }

    private void whileWaiting(String group, Future<?> join, long pauseMs) {
        after(pauseMs, () -> {
            if (!join.isComplete()) {
                JavaHeartbeats.send(group);
                removeEnded(GroupType.CLASSIC, group);
                whileWaiting(group, join, Math.min(2 * pauseMs, MAX_PAUSE_MS));
            }
        });
    }

    /** No request of such a member stays open. The second look finds those that have ended just before it came. */
    private void onFirstHeartbeat(GroupType type, String group) {
        after(0, () -> removeEnded(type, group));
        after(MemberConnections.GONE_MS, () -> removeEnded(type, group));
    }

    private void after(long pauseMs, Runnable step) {
        var unused = clock.schedule(
                () -> {
                    if (coordinator.isRunning()) {
                        step.run();
                    }
                },
                pauseMs,
                TimeUnit.MILLISECONDS);
    }

    private void removeEnded(GroupType type, String group) {
        List<Member> ended = connections.takeEnded(group, coordinator.id());
        if (!ended.isEmpty()) {
            Threads.create("highwater-testkit-leave", () -> remove(type, ended)).start();
        }
    }

    private void remove(GroupType type, List<Member> ended) {
        try (var socket = new BrokerSocket(coordinator, OwnClients.newReaderId())) {
            for (Member member : ended) {
                socket.ask(EndedMembers.leave(type, member));
            }
        } catch (IOException e) {
            LOG.info("{} stay in their group until their sessions end: {}", ended, e.toString());
        }
    }
}
