package io.highwater.controlplane.session;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.quorum.ControlExecutor;
import io.highwater.controlplane.quorum.ControllerChannel;
import io.highwater.scheduling.Backoff;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AssignReplicasToDirsRequestData;
import org.apache.kafka.common.message.AssignReplicasToDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the controller which log directory each replica of this broker is in. Sends many in one request. The replica's
 * recovery and the broker's health can each want it in the LOST directory; it gets its real one only when neither does.
 * Owned by the thread of {@link ControlExecutor}.
 */
public final class DirectoryAssignments {
    /** The maximum in one request, a limit of the controller. */
    static final int MAX_BATCH = 2_250;

    /** The time to collect assignments for one request, for example those of a new topic. */
    static final long GATHER_MS = 5;

    private static final Backoff BACKOFF = new Backoff(100, 10_000);
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryAssignments.class);

    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final Supplier<ClusterImage> image;
    private final ControllerChannel channel;
    private final ControlExecutor executor;
    private final Map<Replica, Assignment> waiting = new LinkedHashMap<>();

    /** The replicas that are held in the LOST directory, each with the assignment that waits for its release. */
    private final Map<Replica, Optional<Assignment>> held = new HashMap<>();

    private boolean scheduled;
    private boolean inFlight;
    private boolean closed;
    private int failures;

    private record Replica(Uuid topicId, int partition) {}

    /** The latest assignment of a replica, with the callers that wait for it or for an earlier one. */
    private record Assignment(Uuid directoryId, List<CompletableFuture<Void>> askers) {
        Assignment with(Assignment other) {
            List<CompletableFuture<Void>> all = new ArrayList<>(askers);
            all.addAll(other.askers);
            return new Assignment(directoryId, all);
        }

        void taken() {
            askers.forEach(asker -> asker.complete(null));
        }

        void abandoned() {
            askers.forEach(asker -> asker.completeExceptionally(closedException()));
        }
    }

    public DirectoryAssignments(
            int brokerId,
            LongSupplier brokerEpoch,
            Supplier<ClusterImage> image,
            ControllerChannel channel,
            ControlExecutor executor) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.image = image;
        this.channel = channel;
        this.executor = executor;
    }

    public CompletableFuture<Void> assign(Uuid topicId, int partition, Uuid directoryId) {
        CompletableFuture<Void> taken = new CompletableFuture<>();
        Assignment wish = new Assignment(directoryId, List.of(taken));
        Replica replica = new Replica(topicId, partition);
        executor.run(() -> {
            if (held.computeIfPresent(
                            replica, (same, older) -> older.map(wish::with).or(() -> Optional.of(wish)))
                    == null) {
                add(replica, wish);
            }
        });
        return taken;
    }

    /** See {@link io.highwater.controlplane.ControlPlane#holdReplica}. */
    public CompletableFuture<Void> hold(Uuid topicId, int partition) {
        CompletableFuture<Void> taken = new CompletableFuture<>();
        Replica replica = new Replica(topicId, partition);
        executor.run(() -> {
            if (!closed) {
                held.putIfAbsent(replica, Optional.empty());
            }
            add(replica, new Assignment(PartitionView.LOST_DIRECTORY, List.of(taken)));
        });
        return taken;
    }

    /** Without an assignment that has waited, the replica stays where it is: its recovery reports it once it is in sync. */
    public void release(Uuid topicId, int partition) {
        Replica replica = new Replica(topicId, partition);
        executor.run(() -> {
            held.getOrDefault(replica, Optional.empty()).ifPresent(wish -> add(replica, wish));
            held.remove(replica);
        });
    }

    private void add(Replica replica, Assignment wish) {
        if (closed) {
            wish.abandoned();
            return;
        }
        waiting.merge(replica, wish, (older, newer) -> newer.with(older));
        sendIn(GATHER_MS);
    }

    private void sendIn(long delayMs) {
        if (!scheduled && !inFlight && !waiting.isEmpty() && !closed) {
            scheduled = true;
            executor.after(delayMs, () -> {
                scheduled = false;
                send();
            });
        }
    }

    private void send() {
        if (inFlight || closed) {
            return;
        }
        Map<Replica, Assignment> sent = new HashMap<>();
        Iterator<Map.Entry<Replica, Assignment>> next = waiting.entrySet().iterator();
        while (next.hasNext() && sent.size() < MAX_BATCH) {
            Map.Entry<Replica, Assignment> entry = next.next();
            next.remove();
            PartitionView now = image.get()
                    .partition(entry.getKey().topicId(), entry.getKey().partition());
            // The controller would refuse it for ever.
            if (now == null || !now.replicas().contains(brokerId)) {
                entry.getValue().taken();
            } else {
                sent.put(entry.getKey(), entry.getValue());
            }
        }
        if (sent.isEmpty()) {
            return;
        }
        inFlight = true;
        channel.ask(request(sent), ControllerChannel.NO_DEADLINE_MS)
                .whenComplete((response, failure) -> executor.run(() -> onAnswer(sent, response, failure)));
    }

    private AssignReplicasToDirsRequestData request(Map<Replica, Assignment> sent) {
        Map<Uuid, Map<Uuid, AssignReplicasToDirsRequestData.TopicData>> byDirectory = new HashMap<>();
        sent.forEach((replica, assignment) -> byDirectory
                .computeIfAbsent(assignment.directoryId, id -> new HashMap<>())
                .computeIfAbsent(replica.topicId, id -> new AssignReplicasToDirsRequestData.TopicData().setTopicId(id))
                .partitions()
                .add(new AssignReplicasToDirsRequestData.PartitionData().setPartitionIndex(replica.partition)));
        List<AssignReplicasToDirsRequestData.DirectoryData> directories = new ArrayList<>();
        byDirectory.forEach((id, topics) -> directories.add(new AssignReplicasToDirsRequestData.DirectoryData()
                .setId(id)
                .setTopics(new ArrayList<>(topics.values()))));
        return new AssignReplicasToDirsRequestData()
                .setBrokerId(brokerId)
                .setBrokerEpoch(brokerEpoch.getAsLong())
                .setDirectories(directories);
    }

    private void onAnswer(
            Map<Replica, Assignment> sent, @Nullable AbstractResponse response, @Nullable Throwable failure) {
        inFlight = false;
        if (closed || failure instanceof ControlPlaneException) {
            sent.values().forEach(Assignment::abandoned);
            return;
        }
        Errors error = response == null
                ? Errors.forException(failure)
                : Errors.forCode(((AssignReplicasToDirsResponseData) response.data()).errorCode());
        if (response != null && error == Errors.NONE) {
            ((AssignReplicasToDirsResponseData) response.data())
                    .directories()
                    .forEach(directory -> directory
                            .topics()
                            .forEach(topic -> topic.partitions().forEach(partition -> {
                                if (partition.errorCode() == Errors.NONE.code()) {
                                    Assignment done =
                                            sent.remove(new Replica(topic.topicId(), partition.partitionIndex()));
                                    if (done != null) {
                                        done.taken();
                                    }
                                }
                            })));
        }
        if (sent.isEmpty()) {
            failures = 0;
            sendIn(0);
            return;
        }
        long backoffMs = BACKOFF.pauseMs(failures++);
        LOG.info(
                "the controller has not taken {} directory assignments yet ({}); again in {} ms",
                sent.size(),
                error,
                backoffMs);
        // An assignment that came meanwhile is newer than the failed one.
        sent.forEach(
                (replica, assignment) -> waiting.merge(replica, assignment, (newer, failed) -> newer.with(failed)));
        sendIn(backoffMs);
    }

    /** All waiting and later assignments fail. */
    public void close() {
        closed = true;
        waiting.values().forEach(Assignment::abandoned);
        waiting.clear();
        held.values().forEach(wish -> wish.ifPresent(Assignment::abandoned));
        held.clear();
    }

    private static ControlPlaneException closedException() {
        return new ControlPlaneException(ControlPlaneException.Reason.NOT_RUNNING, "the control plane is closed");
    }
}
