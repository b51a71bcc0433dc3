package io.highwater.broker.replicas.recovery.sweep;

import static io.highwater.broker.replicas.recovery.sweep.SimulatedController.NAME;
import static io.highwater.broker.replicas.recovery.sweep.SimulatedController.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.partition.ControllerRequests;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.FetcherAction;
import io.highwater.broker.partition.FollowerSide;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionEvents;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.replicas.ImageMembership;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.replicas.recovery.RecoveryServices;
import io.highwater.broker.replicas.recovery.RepairEvents;
import io.highwater.broker.replicas.recovery.Scrubber;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.FollowerAction;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.LeaderAnswer;
import io.highwater.replication.Refusal;
import io.highwater.replication.recovery.ReplicaRecovery;
import io.highwater.scheduling.Clock;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningAbortedException;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.compaction.DirtyRange;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.validation.BatchValidator;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** One broker process: the real replicas, logs and recovery over a real directory, without threads or a network. */
final class SimulatedNode implements ControllerRequests, PartitionEvents {
    private static final Metrics METRICS = new Metrics(1, TestMetrics.USUAL);
    private static final Map<Integer, BrokerConfig> CONFIGS = new ConcurrentHashMap<>();
    private static final CleanerSettings CLEANER = new CleanerSettings(16 << 10, 0.9, 4 << 10, Long.MAX_VALUE);

    final int id;
    final NodeTasks tasks;
    final Partitions partitions;

    /** Whether repairs wait, as on a full disk. */
    boolean holdsRepairs;

    private final SimulatedCluster cluster;
    private final SimulatedController controller;
    private final LogDirectory directory;
    private final Deque<Runnable> repairs = new ArrayDeque<>();
    private ClusterImage image = ClusterImage.empty();
    private int nextImage;
    private long brokerEpoch;
    private Partition fetchedFor;
    private int fetchedInEpoch;
    private Future<FetcherAction> fetch = Future.succeededFuture();

    /** @param firstImage the index of its first metadata; at most those of its registration */
    SimulatedNode(int id, SimulatedCluster cluster, int firstImage) throws Exception {
        this.id = id;
        this.cluster = cluster;
        this.controller = cluster.controller;
        this.tasks = new NodeTasks(cluster.clock);
        directory =
                LogDirectory.openAll(List.of(cluster.directoryOf(id)), id, null).get(0);
        Scrubber scrubber = new Scrubber(() -> 1, () -> Integer.MAX_VALUE, cluster.clock, tasks.executor());
        PartitionServices services = new PartitionServices(
                id,
                cluster.clock,
                cluster.clock,
                tasks,
                new BatchValidator(),
                new ImageMembership(() -> image),
                this,
                scrubber,
                this,
                METRICS,
                cluster.store.forBroker(this));
        RecoveryServices recovery = new RecoveryServices(
                new SimulatedPeers(cluster),
                repairs::add,
                repairs::add,
                new RepairEvents(this),
                whole -> {},
                () -> brokerEpoch);
        partitions = new Partitions(
                new LiveConfig(CONFIGS.computeIfAbsent(id, SimulatedNode::config), Clock.SYSTEM),
                () -> image,
                services,
                recovery,
                cause -> {
                    throw new AssertionError("node " + id + " has lost its directory", cause);
                },
                tasks.executor());
        scrubber.addListener((partition, damage) -> {
            cluster.onFound(id, damage);
            partitions.recoveries().onDamage(partition);
        });

        brokerEpoch = controller.register(id, partitions.use(List.of(directory)));
        nextImage = firstImage;
        work();
        partitions.loaded().await();
        controller.unfence(id);
    }

    private static BrokerConfig config(int id) {
        return BrokerConfig.of(Map.of(
                "process.roles",
                "broker",
                "node.id",
                Integer.toString(id),
                "controller.listener.names",
                "CONTROLLER",
                "listeners",
                "PLAINTEXT://127.0.0.1:0",
                "controller.quorum.bootstrap.servers",
                "127.0.0.1:9093",
                "remote.log.storage.system.enable",
                "true"));
    }

    SimulatedCluster cluster() {
        return cluster;
    }

    /** Null while the replica does not work. */
    Partition partition() {
        return partitions.lookup(TOPIC_ID, 0).partition();
    }

    ReplicaRecovery.State state() {
        return partitions.recoveries().stateOf(new TopicIdPartition(TOPIC_ID, NAME));
    }

    /** Does all that takes no time. Returns whether there was anything. */
    boolean work() {
        boolean hasWorked = tasks.drain();
        while (nextImage < controller.images().size()) {
            ClusterImage before = image;
            image = controller.images().get(nextImage++);
            PartitionView was = before.partition(TOPIC_ID, 0);
            PartitionView now = image.partition(TOPIC_ID, 0);
            partitions.onChange(new ImageChange(
                    before,
                    image,
                    List.of(),
                    now.equals(was) ? List.of() : List.of(new PartitionChange(was, now)),
                    Set.of(),
                    Set.of(),
                    false,
                    false,
                    SimulatedCluster.NO_ORIGINAL));
            hasWorked |= tasks.drain();
        }
        if (!holdsRepairs && !repairs.isEmpty()) {
            repairs.remove().run();
            tasks.drain();
            hasWorked = true;
        }
        return hasWorked;
    }

    /** One fetch from the leader. Returns whether it has changed the log or the high watermark. */
    boolean fetch(int maxBytes) {
        Partition own = partition();
        FetchPosition asked =
                own == null || !fetch.isComplete() ? null : own.followerSide().next();
        Partition leader = asked == null ? null : cluster.partition(asked.leaderId());
        if (leader == null) {
            return false;
        }
        FollowerSide follower = own.followerSide();
        if (own != fetchedFor || asked.leaderEpoch() != fetchedInEpoch) {
            fetchedFor = own;
            fetchedInEpoch = asked.leaderEpoch();
            fetch = follower.onNewLeaderEpoch();
            tasks.drain();
            return true;
        }
        FetchOutcome outcome = leader.fetch(new FetchSpec(
                asked.fetchOffset(),
                maxBytes,
                true,
                asked.leaderEpoch(),
                asked.lastFetchedEpoch(),
                Isolation.LOG_END,
                true,
                new FetchSpec.Follower(id, brokerEpoch, asked.logStartOffset(), false)));
        fetch = follower.onAnswer(asked, answerOf(outcome), SimulatedPeers.take(outcome));
        if (fetch.result() == FetcherAction.ASK_BOUNDS) {
            fetch = follower.onLeaderBounds(asked, leader.logStartOffset(), leader.logEndOffset());
        }
        tasks.drain();
        return own.logEndOffset() != asked.fetchOffset() || own.highWatermark() != asked.highWatermark();
    }

    private static LeaderAnswer answerOf(FetchOutcome outcome) {
        return switch (outcome.error()) {
            case NONE -> new LeaderAnswer(null, outcome.highWatermark(), outcome.logStartOffset(), outcome.diverging());
            case OFFSET_OUT_OF_RANGE -> LeaderAnswer.refused(Refusal.OFFSET_OUT_OF_RANGE);
            case OFFSET_MOVED_TO_TIERED_STORAGE -> LeaderAnswer.refused(Refusal.MOVED_TO_TIER);
            case FENCED_LEADER_EPOCH -> LeaderAnswer.refused(Refusal.FENCED_EPOCH);
            default -> LeaderAnswer.refused(Refusal.NOT_LEADER);
        };
    }

    /** One round of the scrub. */
    void scrub() throws IOException {
        Partition own = partition();
        for (long offset = 0; own != null && offset != Long.MAX_VALUE; ) {
            offset = own.log().checks().check(offset, SegmentReader.throughCache(SegmentReader.Pace.FREE));
        }
    }

    void compact() {
        Partition own = partition();
        DirtyRange range = own == null ? null : own.cleaning().dirtyRange();
        try {
            if (range != null && range.dirtyBytes() > 0) {
                own.cleaning().clean(CLEANER, CleaningPace.FREE);
            }
        } catch (CleaningAbortedException e) {
            cluster.note(id + " does not compact: " + e.getMessage());
        }
        tasks.drain();
    }

    /** A segment is closed when two rounds have found it unused. */
    void closeFiles() {
        tasks.runPeriodic("close idle segments");
        tasks.runPeriodic("close idle segments");
    }

    void end(boolean inOrder) throws IOException {
        tasks.beginClose();
        if (inOrder) {
            partitions.close(brokerEpoch);
        } else {
            partitions.abandon();
        }
        directory.close();
    }

    @Override
    public CompletionStage<InSyncReplicasAnswer> propose(Uuid topicId, int index, InSyncReplicasProposal proposal) {
        return tasks.submit(() -> controller.alterPartition(id, proposal)).toCompletionStage();
    }

    @Override
    public void assignDirectory(Uuid topicId, int index, Uuid directoryId) {
        boolean isToCopy = state() == ReplicaRecovery.State.LEAVING;
        tasks.after(0, "assignment", () -> {
            boolean wasInSync = controller.view().inSyncReplicas().contains(id);
            cluster.note(
                    id + (directoryId.equals(PartitionView.LOST_DIRECTORY) ? " hands over" : " reports its directory"));
            controller.assignDirectory(id, directoryId);
            assertThat(isToCopy
                            && wasInSync
                            && controller.view().inSyncReplicas().size() < SimulatedController.MIN_IN_SYNC)
                    .as("a copy takes the partition below min.insync.replicas")
                    .isFalse();
        });
    }

    @Override
    public void directoryFailed(Uuid directoryId) {
        throw new AssertionError("no disk has failed");
    }

    @Override
    public void onLeading(TopicPartition partition, int leaderEpoch, long logEndOffset, long highWatermark) {
        cluster.note(id + " leads in epoch " + leaderEpoch + " from " + logEndOffset);
    }

    @Override
    public void onCut(TopicPartition partition, int leaderId, FollowerAction step, long from, String cause) {
        cluster.note(id + " " + step + " from " + from + ": " + cause);
    }

    @Override
    public void onCopyingAnew(TopicPartition partition, String cause) {
        cluster.note(id + " copies its log: " + cause);
        cluster.onCopyBegun(this);
    }

    @Override
    public void onStorageFailure(TopicPartition partition, Throwable cause, boolean offline) {
        cluster.note(id + " fails: " + cause);
    }

    @Override
    public void onRepaired(TopicPartition partition, String text) {
        cluster.note(id + ": " + text);
    }

    @Override
    public void onUnrepaired(TopicPartition partition, String text, boolean lost) {
        cluster.note(id + ": " + text);
    }
}
