package io.highwater.testkit;

import io.highwater.broker.boot.NodeInspection;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/** Moves the start of every log to its end, as retention would. All brokers must run, without faults. */
final class TopicEmptying {
    /** An application may be about to commit, and an abort would cost it its producer. */
    private static final long COMMIT_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final String TIERED_METADATA = "__remote_log_metadata";

    private final HighwaterTestCluster cluster;
    private final Admin admin;

    TopicEmptying(HighwaterTestCluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /** Returns the names of the topics. */
    Set<String> run() {
        List<TopicPartition> all = ClusterInspection.logs(cluster.brokers()).keySet().stream()
                .map(TopicIdPartition::topicPartition)
                .filter(partition -> !Topic.isInternal(partition.topic())
                        && !partition.topic().equals(TIERED_METADATA))
                .toList();
        Map<TopicPartition, Long> ends = new HashMap<>();
        List<TopicPartition> left = new ArrayList<>(all);
        left.removeIf(partition -> empty(partition, ends));
        List<TopicPartition> hadRecords = List.copyOf(left);
        endTransactions();
        Await.until(
                () -> {
                    left.removeIf(partition -> empty(partition, ends));
                    return left.isEmpty();
                },
                Await.TIMEOUT,
                () -> "could not empty " + left + ", which needs a leader, all replicas and no open transaction:\n"
                        + cluster.state(left.get(0).topic(), left.get(0).partition()) + "\n"
                        + cluster.describeLastEvents());
        cluster.brokers().forEach(broker -> checkpoint(broker, hadRecords));
        return all.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    }

    /** An open transaction would hold back the next test's readers. */
    private void endTransactions() {
        if (cluster.partitionCount(Topic.TRANSACTION_STATE_TOPIC_NAME) == 0) {
            return;
        }
        long nowMs = Clock.SYSTEM.wallMs();
        Set<String> open = openSince(nowMs);
        long startNanos = Clock.SYSTEM.nanos();
        while (!open.isEmpty() && Clock.SYSTEM.nanos() - startNanos < COMMIT_WAIT_NANOS) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
            open = openSince(nowMs);
        }
        if (!open.isEmpty()) {
            OwnClients.await(admin.fenceProducers(open).all(), "abort the transactions of " + open);
        }
    }

    /** The ids whose present transaction had begun by this time. */
    private Set<String> openSince(long timeMs) {
        var ongoing = new ListTransactionsOptions().filterStates(List.of(TransactionState.ONGOING));
        List<String> ids = OwnClients.await(admin.listTransactions(ongoing).all(), "list the transactions").stream()
                .map(TransactionListing::transactionalId)
                .toList();
        return OwnClients.await(admin.describeTransactions(ids).all(), "describe the transactions").entrySet().stream()
                .filter(each -> each.getValue().state() == TransactionState.ONGOING
                        && each.getValue().transactionStartTimeMs().orElse(0) <= timeMs)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /**
     * Takes the next step, and tells whether all replicas are empty.
     *
     * @param ends where each log ended at the first look, so that a client that goes on writing does not hold this up
     */
    private boolean empty(TopicPartition partition, Map<TopicPartition, Long> ends) {
        PartitionState state = ClusterInspection.state(cluster.brokers(), partition.topic(), partition.partition())
                .orElse(null);
        if (state == null) {
            return true; // a client has deleted it
        }
        if (!PartitionCondition.hasLeader().holds(state)) {
            return false;
        }
        ReplicaState leader = Objects.requireNonNull(state.replica(state.leader()));
        long end = ends.merge(partition, leader.logEndOffset(), Math::min); // a new leader may have fewer records
        if (leader.logStartOffset() < end && leader.lastStableOffset() >= end) {
            inside(cluster.broker(state.leader())).deleteRecords(partition, end);
        }
        return state.replicas().values().stream().allMatch(replica -> replica.logStartOffset() >= end);
    }

    private static void checkpoint(TestBroker broker, List<TopicPartition> partitions) {
        try {
            for (TopicPartition partition : partitions) {
                inside(broker).checkpointLogStart(partition);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("broker " + broker.id() + " cannot store where its logs start", e);
        }
    }

    private static NodeInspection inside(TestBroker broker) {
        return Objects.requireNonNull(broker.inside(), () -> "broker " + broker.id() + " does not run");
    }
}
