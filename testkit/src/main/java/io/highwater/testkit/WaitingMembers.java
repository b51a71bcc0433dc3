package io.highwater.testkit;

import io.highwater.broker.api.groups.HeartbeatPace;
import io.highwater.scheduling.Threads;
import io.highwater.testkit.MemberConnections.Member;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shortens the wait of a member that joins a classic group at this coordinator: the others send their heartbeats at
 * once, and {@link ClosedConsumers} that have not left are removed, unless they are static. Any thread.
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
        } else if (request instanceof SyncGroupRequestData sync && sync.groupInstanceId() == null) {
            ClosedConsumers.watch(sync.groupId(), sync.memberId());
        }
    }

    private void whileWaiting(String group, Future<?> join, long pauseMs) {
        after(pauseMs, () -> {
            if (!join.isComplete()) {
                JavaHeartbeats.send(group);
                removeClosed(group);
                whileWaiting(group, join, Math.min(2 * pauseMs, MAX_PAUSE_MS));
            }
        });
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

    private void removeClosed(String group) {
        for (Member member : connections.disconnected(group)) {
            if (ClosedConsumers.contains(member.id()) && connections.forget(member)) {
                Threads.start("highwater-testkit-leave", () -> remove(member));
            }
        }
    }

    private void remove(Member member) {
        try (var socket = new BrokerSocket(coordinator, OwnClients.newReaderId())) {
            Set<Errors> errors = socket.ask(EndedMembers.leave(GroupType.CLASSIC, member))
                    .errorCounts()
                    .keySet();
            if (errors.equals(Set.of(Errors.NONE))) {
                LOG.warn(
                        "removed the member {} from the group {}, because its consumer was closed without leaving."
                                + " With {}=false, it stays until its session ends, as in Kafka",
                        member.id(),
                        member.group(),
                        HeartbeatPace.SETTING);
            } else if (!errors.contains(Errors.UNKNOWN_MEMBER_ID)) {
                LOG.info("{} stays in its group until its session ends: {}", member, errors);
            }
        } catch (IOException e) {
            LOG.info("{} stays in its group until its session ends: {}", member, e.toString());
        }
    }
}
