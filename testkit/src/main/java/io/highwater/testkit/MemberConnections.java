package io.highwater.testkit;

import io.highwater.broker.api.ApiRequest;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Knows on which connections the members of groups have spoken, and so which of them a reset takes for ended: those
 * that have closed their connections without a cause. After a cause, such as an error or a killed broker, a live member
 * closes them too. It then counts as ended only if its client id has not connected to any broker for
 * {@link #RECONNECT_MS}. Any thread.
 */
final class MemberConnections {
    /** librdkafka pauses for up to 10 s between two attempts to connect. */
    static final long RECONNECT_MS = 12_000;

    /** A client may have timed out if it has waited for a response so long. */
    private static final long LATE_MS = 500;

    /** For so long after a disturbance, that counts as the cause of each close. */
    private static final long DISTURBED_MS = 2_000;

    /** Older members count as closed with a cause. */
    private static final int MAX_CLOSED_MEMBERS = 10_000;

    private final LongSupplier nowMs;
    private final Map<ConnectionId, Use> open = new HashMap<>();
    private final Map<Member, Use> closed = new LinkedHashMap<>();
    private long disturbedUntilMs = Long.MIN_VALUE;
    private long reachableSinceMs;

    enum Presence {
        CONNECTED,
        MAY_RETURN,
        ENDED
    }

    record Member(String group, String id) {}

    private record ConnectionId(int broker, String id) {}

    /** What has happened on one connection. */
    private static final class Use {
        final int broker;
        final String clientId;
        final Set<Member> members = new HashSet<>();
        int unanswered;
        long waitsSinceMs;
        long closedAtMs;
        boolean hasCauseToClose;
        boolean hasLeft;

        Use(int broker, String clientId) {
            this.broker = broker;
            this.clientId = clientId;
        }
    }

    MemberConnections(LongSupplier nowMs) {
        this.nowMs = nowMs;
        this.reachableSinceMs = nowMs.getAsLong();
    }

    /**
     * Notes a client's request and its response.
     *
     * @param brokerMayClose whether the broker itself may have closed the connection, asked when that ends
     */
    Future<@Nullable ApiMessage> watch(
            int broker,
            ApiRequest request,
            BooleanSupplier brokerMayClose,
            Supplier<Future<@Nullable ApiMessage>> handler) {
        Use use = onRequest(broker, request, brokerMayClose);
        return handler.get().andThen(response -> onResponse(use, request, response));
    }

    synchronized void onBrokerEnded(int broker) {
        open.keySet().stream().filter(id -> id.broker == broker).toList().forEach(id -> onClosed(id, true));
    }

    synchronized void onBrokerStarted() {
        reachableSinceMs = nowMs.getAsLong();
    }

    /** Something has happened that makes clients close healthy connections, such as the pause of a broker. */
    synchronized void onDisturbance() {
        reachableSinceMs = nowMs.getAsLong();
        disturbedUntilMs = reachableSinceMs + DISTURBED_MS;
    }

    /** @param coordinator the broker that has the member's group now */
    synchronized Presence presenceOf(Member member, String clientId, int coordinator) {
        if (open.values().stream().anyMatch(use -> use.members.contains(member))) {
            return Presence.CONNECTED;
        }
        Use last = closed.get(member);
        if (last != null && !last.hasCauseToClose && last.broker == coordinator) {
            return Presence.ENDED;
        }
        if (open.values().stream().anyMatch(use -> use.clientId.equals(clientId))) {
            return Presence.CONNECTED;
        }
        long sinceMs = last == null ? reachableSinceMs : Math.max(reachableSinceMs, last.closedAtMs);
        return nowMs.getAsLong() - sinceMs < RECONNECT_MS ? Presence.MAY_RETURN : Presence.ENDED;
    }

    /** The members of a group that have closed a connection without leaving. They may be alive. */
    synchronized List<Member> disconnected(String group) {
        return closed.entrySet().stream()
                .filter(last -> last.getKey().group.equals(group) && !last.getValue().hasLeft)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns whether the member was still known as disconnected. */
    synchronized boolean forget(Member member) {
        return closed.remove(member) != null;
    }

    private synchronized Use onRequest(int broker, ApiRequest request, BooleanSupplier brokerMayClose) {
        var id = new ConnectionId(broker, request.client().connectionId());
        boolean isNew = !open.containsKey(id);
        Use use = open.computeIfAbsent(id, absent -> new Use(broker, request.clientId()));
        Member member = GroupMessages.senderOf(request.body(), null);
        if (member != null) {
            use.members.add(member);
        }
        use.hasLeft |= request.api() == ApiKeys.LEAVE_GROUP;
        if (!waitsOnPurpose(request) && use.unanswered++ == 0) {
            use.waitsSinceMs = nowMs.getAsLong();
        }
        if (isNew) {
            request.client().closed().onComplete(ended -> onClosed(id, brokerMayClose.getAsBoolean()));
        }
        return use;
    }

    private synchronized void onResponse(Use use, ApiRequest request, AsyncResult<@Nullable ApiMessage> response) {
        if (!waitsOnPurpose(request)) {
            use.unanswered--;
            use.waitsSinceMs = nowMs.getAsLong();
        }
        ApiMessage answer = response.result();
        Member member = GroupMessages.senderOf(request.body(), answer);
        if (member != null) {
            use.members.add(member);
        }
        if (response.failed() || (answer != null && GroupMessages.sendsClientAway(answer, request.version()))) {
            use.hasCauseToClose = true;
            reachableSinceMs = nowMs.getAsLong();
            if (request.api() == ApiKeys.FIND_COORDINATOR) {
                onDisturbance(); // librdkafka then closes another connection, that to its coordinator
            }
        } else if (member != null
                && !request.client().closed().isComplete()
                && nowMs.getAsLong() - reachableSinceMs >= LATE_MS) {
            use.hasCauseToClose = false; // the client has kept the connection after the error
        }
    }

    private synchronized void onClosed(ConnectionId id, boolean byBroker) {
        Use use = open.remove(id);
        if (use == null) {
            return;
        }
        use.closedAtMs = nowMs.getAsLong();
        use.hasCauseToClose |= byBroker
                || use.closedAtMs < disturbedUntilMs
                || (use.unanswered > 0 && use.closedAtMs - use.waitsSinceMs >= LATE_MS);
        use.members.forEach(member -> closed.put(member, use));
        while (closed.size() > MAX_CLOSED_MEMBERS) {
            closed.remove(closed.keySet().iterator().next());
        }
    }

    private static boolean waitsOnPurpose(ApiRequest request) {
        return request.api() == ApiKeys.FETCH
                || request.api() == ApiKeys.JOIN_GROUP
                || request.api() == ApiKeys.SYNC_GROUP;
    }
}
