package io.highwater.broker.api.fetch;

import io.highwater.broker.api.Client;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.Partitions;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Tells partitions when the connection of a follower has ended, which is the first sign that its process has died; only
 * for followers with a session. Tells {@link FollowerLinks} of the progress of all. Any thread.
 */
final class FollowerWatch {
    private final Partitions partitions;
    private final Clock clock;
    private final FollowerLinks links;

    /** The sessions of each follower with an open connection, one for each of its fetchers. Guarded by this. */
    private final Map<Integer, Set<FetchSession>> sessions = new HashMap<>();

    FollowerWatch(Partitions partitions, FollowerLinks links) {
        this.partitions = partitions;
        this.clock = partitions.clock();
        this.links = links;
    }

    /** Answers a follower's fetch, and records when it came and when it was answered. */
    Future<@Nullable ApiMessage> watchProgress(
            Client client, FetchRequestData body, Supplier<Future<@Nullable ApiMessage>> answer) {
        int id = FetchRequest.replicaId(body);
        String connection = client.connectionId();
        long brokerEpoch = body.replicaState().replicaEpoch();
        boolean mayEndDoubt = partitions.mayDelayAppends() && links.isOverdue(id, clock.monotonicMs());
        if (links.onFetch(id, brokerEpoch, connection, body.maxWaitMs(), clock.monotonicMs())) {
            client.closed().onComplete(closed -> links.onClosed(id, connection, clock.monotonicMs()));
        }
        if (mayEndDoubt) {
            partitions.parked().wake();
        }
        return answer.get().map(response -> {
            links.onResponse(id, connection, recordBytes(response), clock.monotonicMs());
            return response;
        });
    }

    private static long recordBytes(@Nullable ApiMessage response) {
        long bytes = 0;
        if (response instanceof FetchResponseData fetched) {
            for (FetchResponseData.FetchableTopicResponse topic : fetched.responses()) {
                for (FetchResponseData.PartitionData partition : topic.partitions()) {
                    bytes += FetchResponse.recordsSize(partition);
                }
            }
        }
        return bytes;
    }

    /** The follower uses {@code session} on this client's connection. */
    void watch(FetchSession session, int replicaId, Client client) {
        if (session.moveTo(client) && add(session, replicaId, client)) {
            client.closed().onComplete(closed -> {
                List<RequestedPartition> lost = lost(replicaId, client);
                // A follower resets the connection to a leader that is slow. It may need over a second for a new one.
                if (closed.succeeded() && !links.hasWaitedLong(replicaId, clock.monotonicMs())) {
                    tell(lost, replicaId);
                }
            });
        }
    }

    /** Returns whether it is the first session of that connection. */
    private synchronized boolean add(FetchSession session, int replicaId, Client client) {
        Set<FetchSession> open = sessions.computeIfAbsent(replicaId, id -> new HashSet<>());
        // Each fetcher has its own connection, so a new session on it replaces the previous one.
        boolean replaces = open.removeIf(former -> former != session && former.isOn(client));
        open.add(session);
        return !replaces;
    }

    /**
     * The partitions that are no longer fetched. The follower may have connected again before the end of its old
     * connection was noticed.
     */
    private synchronized List<RequestedPartition> lost(int replicaId, Client client) {
        Set<FetchSession> open = sessions.getOrDefault(replicaId, Set.of());
        FetchSession session =
                open.stream().filter(each -> each.isOn(client)).findAny().orElse(null);
        if (session == null || !open.remove(session)) {
            return List.of();
        }
        if (open.isEmpty()) {
            sessions.remove(replicaId);
        }
        return session.all().stream()
                .filter(wanted -> open.stream().noneMatch(other -> other.holds(wanted.key())))
                .toList();
    }

    private void tell(List<RequestedPartition> lost, int replicaId) {
        for (RequestedPartition wanted : lost) {
            Partition partition = partitions
                    .lookup(wanted.topic(), wanted.topicId(), wanted.index())
                    .partition();
            if (partition != null) {
                partition.leaderSide().onFollowerDisconnected(replicaId, lost.size());
            }
        }
    }
}
