package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.coordinator.share.ShareSettings;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.interleaving.judge.Faults;
import io.highwater.broker.interleaving.schedule.Accesses;
import io.highwater.broker.interleaving.schedule.Tasks;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.partition.ControllerRequests;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionEvents;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.broker.partition.RoleListener;
import io.highwater.broker.replicas.ImageMembership;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.replicas.TestNode;
import io.highwater.broker.replicas.recovery.PeerLog;
import io.highwater.broker.replicas.recovery.PeerLogs;
import io.highwater.broker.replicas.recovery.RecoveryServices;
import io.highwater.broker.replicas.recovery.RepairEvents;
import io.highwater.broker.time.ManualClock;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.ImageChanges;
import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.recovery.LogExtent;
import io.highwater.scheduling.Clock;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.validation.BatchValidator;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Broker 1 with its real replicas, directories and recovery. It has one partition, which broker 2 has too. */
final class SweptNode implements ControllerRequests, PartitionEvents, PeerLogs {
    static final int ID = 1;
    static final int OTHER = 2;
    static final List<Integer> BOTH = List.of(ID, OTHER);
    static final long BROKER_EPOCH = 1;
    static final Uuid TOPIC_ID = new Uuid(7, 7);
    static final Metrics METRICS = new Metrics(1, TestMetrics.USUAL);
    static final BrokerConfig CONFIG = BrokerConfig.of(Map.of(
            "process.roles", "broker",
            "node.id", "1",
            "controller.listener.names", "CONTROLLER",
            "listeners", "PLAINTEXT://127.0.0.1:0",
            "controller.quorum.bootstrap.servers", "127.0.0.1:9093",
            "remote.log.storage.system.enable", "true"));

    private static final BatchValidator VALIDATOR = new BatchValidator();

    final ManualClock clock = new ManualClock();
    final Workers disk = new Workers();
    final List<RoleListener> listeners = new ArrayList<>();
    final TopicPartition name;
    final Partitions partitions;

    /** The folders in which a truncation has kept committed records. */
    final List<Path> keptAside = new ArrayList<>();

    /** What broker 2 answers to a repair, by offset. */
    LongFunction<PeerLog.Read> peerLog = offset -> PeerLog.Read.of(0, 0, MemoryRecords.EMPTY);

    boolean isStopped;

    /** Whether it has a reason to ask for another leader. The controller never answers. */
    boolean mayHandOver;

    private final Map<String, String> settings;
    private final List<LogDirectory> directories;
    private ClusterImage image = ClusterImage.empty();
    private @Nullable Partition latest;

    /** Periodic tasks run only when an operation asks for them. */
    static final class Workers extends DiskWorkers {
        private final Map<String, DiskWorkers.Task> periodic = new HashMap<>();

        Workers() {
            super(2, Long.MAX_VALUE, Clock.SYSTEM);
        }

        @Override
        public Runnable every(long firstMs, long intervalMs, String name, DiskWorkers.Task work) {
            periodic.put(name, work);
            return () -> {};
        }

        void runPeriodic(String... names) throws Exception {
            for (String name : names) {
                Objects.requireNonNull(periodic.get(name), name).run();
            }
        }
    }

    /** Opens its log with the first {@link #elect}. */
    SweptNode(List<Path> paths, String topic, Map<String, String> settings, RemoteLogs remote) throws Exception {
        this.name = new TopicPartition(topic, 0);
        this.settings = settings;
        for (Path path : paths) {
            if (!Files.exists(path)) {
                Files.writeString(
                        Files.createDirectories(path).resolve("meta.properties"),
                        "version=1\ncluster.id=cluster\nnode.id=1\ndirectory.id=" + new Uuid(1, paths.indexOf(path)));
            }
        }
        directories = LogDirectory.openAll(paths, ID, null);
        listeners.add(partition -> latest = partition);
        Executor repairs = RecoveryServices.repairThread();
        partitions = new Partitions(
                new LiveConfig(CONFIG, Clock.SYSTEM),
                this::image,
                new PartitionServices(
                        ID,
                        clock,
                        clock,
                        disk,
                        VALIDATOR,
                        new ImageMembership(this::image),
                        this,
                        RoleListener.all(listeners),
                        this,
                        METRICS,
                        remote),
                new RecoveryServices(this, repairs, repairs, new RepairEvents(this), whole -> {}, () -> BROKER_EPOCH),
                Faults::add);
        var unused = partitions.use(directories);
    }

    ClusterImage image() {
        Accesses.object(this, "image", false, "image");
        return image;
    }

    /** The replica that has last got a role. It may have stopped since. */
    Partition partition() {
        return Objects.requireNonNull(latest);
    }

    int leaderEpoch() {
        return Objects.requireNonNull(image.partition(TOPIC_ID, 0)).leaderEpoch();
    }

    void elect(int leader, int leaderEpoch) {
        elect(leader, leaderEpoch, BOTH);
    }

    void elect(int leader, int leaderEpoch, List<Integer> replicas) {
        PartitionView view =
                TestNode.view(name.topic(), TOPIC_ID, 0, leaderEpoch, leaderEpoch, leader, replicas, Uuid.ZERO_UUID);
        ClusterImage before = image;
        ImageBuilder builder = new ImageBuilder()
                .offset(before.offset() + 1)
                .feature(ShareSettings.FEATURE, 1)
                .topic(new TopicView(name.topic(), TOPIC_ID, List.of(view)))
                .config(new ConfigResource(ConfigResource.Type.TOPIC, name.topic()), settings);
        replicas.forEach(id -> builder.broker(
                new BrokerView(id, BROKER_EPOCH, new Uuid(2, id), false, false, null, Map.of(), List.of())));
        Accesses.object(this, "image", true, "image");
        image = builder.build();
        List<PartitionChange> changed = List.of(new PartitionChange(before.partition(TOPIC_ID, 0), view));
        partitions.onChange(ImageChanges.of(before, image, List.of(), changed, Set.of(), Set.of(), false, false));
        Tasks.finish();
    }

    void stop() {
        isStopped = true;
        partitions.close(BROKER_EPOCH);
    }

    /** Writes nothing more. May follow {@link #stop}. */
    void kill() throws IOException {
        try {
            partitions.abandon();
        } finally {
            for (LogDirectory directory : directories) {
                directory.close();
            }
        }
    }

    @Override
    public CompletionStage<InSyncReplicasAnswer> propose(Uuid topicId, int index, InSyncReplicasProposal proposal) {
        return new CompletableFuture<>();
    }

    @Override
    public void assignDirectory(Uuid topicId, int index, Uuid directoryId) {
        Faults.check(
                !directoryId.equals(PartitionView.LOST_DIRECTORY) || mayHandOver, "a good replica is reported as lost");
    }

    @Override
    public void directoryFailed(Uuid directoryId) {
        Faults.add("a good directory counts as failed");
    }

    @Override
    public void onStorageFailure(TopicPartition partition, Throwable cause, boolean isOffline) {
        Faults.add(new AssertionError("the log fails with " + cause, cause));
    }

    @Override
    public void onCommittedCut(TopicPartition partition, String what, @Nullable Path folder) {
        if (folder != null) {
            keptAside.add(folder);
        }
    }

    @Override
    public Future<Map<PartitionView, LogExtent>> logEnds(int brokerId, Collection<PartitionView> asked) {
        return Future.succeededFuture(
                asked.stream().collect(Collectors.toMap(view -> view, view -> LogExtent.UNKNOWN)));
    }

    @Override
    public PeerLog log(int brokerId, Partition local) {
        return new PeerLog() {
            @Override
            public int brokerId() {
                return brokerId;
            }

            @Override
            public PeerLog.Read read(long offset, int maxBytes) {
                return peerLog.apply(offset);
            }
        };
    }
}
