package io.highwater.broker.replicas;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.limits.quota.ReplicationThrottle;
import io.highwater.broker.limits.quota.ThrottledCopies;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.partition.ControllerRequests;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionEvents;
import io.highwater.broker.partition.PartitionServices;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.broker.partition.RoleListener;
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
import io.highwater.replication.Membership;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.replication.recovery.LogExtent;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.producer.OpenTransaction;
import io.highwater.storage.validation.BatchValidator;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.internal.MemoryRecords;

/**
 * {@link Partitions} over real directories, with a controller played by the test: what it decides is applied when a
 * method returns. Periodic tasks wait for {@link #startPeriodicTasks}, so they notice no fault before the test does.
 */
public final class TestNode implements AutoCloseable, ControllerRequests, PartitionEvents {
    public static final int ID = 1;

    public final ManualClock clock = new ManualClock();
    private final Workers workers = new Workers();
    public final DiskWorkers disk = workers;
    public final AtomicInteger appendTasks = workers.appendTasks;
    public final AtomicInteger preloads = workers.preloads;
    public final List<Uuid> assigned = new CopyOnWriteArrayList<>();
    public final List<Uuid> failed = new CopyOnWriteArrayList<>();

    /** What leaders here have asked of the controller; never answered. */
    public final List<InSyncReplicasProposal> proposals = new CopyOnWriteArrayList<>();

    /** Replicas that went offline, with the cause. */
    final List<String> offline = new CopyOnWriteArrayList<>();

    /** The transactions that were found to be late. */
    final List<OpenTransaction> lateTransactions = new CopyOnWriteArrayList<>();

    /** Roles that were given, as words. */
    public final List<String> roles = new CopyOnWriteArrayList<>();

    public final LiveConfig config;
    public final Partitions partitions;
    public final long previousEpoch;

    /** Learns of every change of a role. */
    public volatile RoleListener listener = RoleListener.NONE;

    /** What the logs of other brokers answer. At first they are whole, because they have no committed record. */
    public volatile PeerLog.Read peerRead = PeerLog.Read.of(0, 0, MemoryRecords.EMPTY);

    /** Whether the repairs that this node asks for never begin, because the test makes its own. */
    public volatile boolean ignoresRepairs;

    /** Whether it has lost the controller and its followers. */
    public volatile boolean isCutOff;

    /** Whether it is in doubt without being cut off. */
    volatile boolean mayBeReplaced;

    /** Which followers are late. */
    final FollowerLinks links = new FollowerLinks();

    private final ExecutorService repairs = RecoveryServices.repairThread();
    private final ExecutorService applier;
    private final List<LogDirectory> directories;
    private final Map<String, TopicView> topics;
    private final Map<String, Map<String, String>> configs = new HashMap<>();
    private final Map<Integer, BrokerView> brokers = new ConcurrentHashMap<>();
    private ClusterImage image = ClusterImage.empty();
    private volatile boolean isApplying = true;

    /** Opens the directories and applies a first image with {@code topics}. */
    public TestNode(Map<String, TopicView> topics, Path... paths) throws Exception {
        this(topics, Map.of(), paths);
    }

    /** As above, with settings by topic. */
    TestNode(Map<String, TopicView> topics, Map<String, Map<String, String>> settings, Path... paths) throws Exception {
        this(topics, settings, RemoteLogs.NONE, paths);
    }

    /** With tiered storage, which the test plays. */
    public TestNode(RemoteLogs remote, Path path) throws Exception {
        this(Map.of(), Map.of(), remote, path);
    }

    private TestNode(
            Map<String, TopicView> topics, Map<String, Map<String, String>> settings, RemoteLogs remote, Path... paths)
            throws Exception {
        this(
                topics,
                settings,
                remote,
                ThreadPool.single("highwater-partitions", ThreadPool.LIMITED_BY_CALLER),
                () -> {},
                paths);
        beginLoading();
        partitions.applied().await();
        partitions.loaded().await();
    }

    /**
     * A node that has no image until {@link #beginLoading}.
     *
     * @param onTime runs whenever the replicas ask for the time, as they do for each log and segment that they load
     */
    TestNode(
            Map<String, TopicView> topics,
            Map<String, Map<String, String>> settings,
            RemoteLogs remote,
            ExecutorService applier,
            Runnable onTime,
            Path... paths)
            throws Exception {
        this.applier = applier;
        configs.putAll(settings);
        this.topics = new LinkedHashMap<>(topics);
        directories = LogDirectory.openAll(List.of(paths), ID, null);
        for (LogDirectory directory : directories) {
            if (directory.identity() == null) {
                Files.writeString(
                        directory.path().resolve("meta.properties"),
                        "version=1\ncluster.id=cluster\nnode.id=" + ID + "\ndirectory.id=" + Uuid.randomUuid());
                directory.refreshIdentity();
            }
        }
        config = new LiveConfig(
                BrokerConfig.of(Map.of(
                        "metadata.log.dir",
                        "/elsewhere",
                        "highwater.transaction.flush.enable", // so that an append is committed when it returns
                        "false",
                        "log.dirs",
                        Stream.of(paths).map(Path::toString).collect(Collectors.joining(",")),
                        "remote.log.storage.system.enable",
                        Boolean.toString(remote != RemoteLogs.NONE),
                        "process.roles",
                        "broker,controller",
                        "node.id",
                        "1",
                        "controller.listener.names",
                        "CONTROLLER",
                        "listeners",
                        "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                        "controller.quorum.bootstrap.servers",
                        "127.0.0.1:9093")),
                Clock.SYSTEM);
        partitions = new Partitions(
                config,
                this::image,
                new PartitionServices(
                        ID,
                        new WatchedClock(clock, onTime),
                        clock,
                        disk,
                        new BatchValidator(),
                        new OwnMembership(new ImageMembership(this::image)),
                        this,
                        new Listener(),
                        this,
                        new Metrics(1, TestMetrics.USUAL),
                        remote),
                new RecoveryServices(
                        new PlayedPeers(),
                        task -> repairs.execute(ignoresRepairs ? () -> {} : task),
                        task -> repairs.execute(ignoresRepairs ? () -> {} : task),
                        new RepairEvents(this),
                        whole -> {},
                        () -> brokers.containsKey(ID) ? brokers.get(ID).brokerEpoch() : -1),
                cause -> {},
                applier);
        previousEpoch = partitions.use(directories);
    }

    public TestNode(Path... paths) throws Exception {
        this(Map.of(), paths);
    }

    /** Passes on the first image, and does not wait. */
    void beginLoading() {
        publish(List.of(), Set.of());
    }

    /** Whether it leads that partition, of whichever topic of that name. */
    public boolean isServing(String topic, int index) {
        Partition partition = partitions.lookup(topic, index).partition();
        return partition != null && partition.role().leading();
    }

    List<DataDirectory> directories() {
        return partitions.shared().directories().all();
    }

    /** While a test holds this monitor, the first directory writes no checkpoint. */
    public Object checkpointLock() {
        return directories().get(0).checkpoints();
    }

    /** The log of that partition could not be written or read. */
    public void fail(Partition partition, Throwable cause) {
        Objects.requireNonNull(partitions.shared().directories().of(partition)).failed(partition.log(), cause);
    }

    /** The newest image. */
    public synchronized ClusterImage image() {
        return image;
    }

    /** The controller creates a topic whose partitions this node leads alone. */
    public TopicView create(String name, int partitionCount) {
        return create(name, partitionCount, Uuid.ZERO_UUID);
    }

    public TopicView create(String name, int partitionCount, Uuid directory) {
        Uuid id = Uuid.randomUuid();
        TopicView topic = new TopicView(
                name,
                id,
                IntStream.range(0, partitionCount)
                        .mapToObj(index -> view(name, id, index, 0, 0, ID, List.of(ID), directory))
                        .toList());
        topics.put(name, topic);
        apply(List.of(), Set.of());
        return topic;
    }

    /** The controller changes one partition. */
    public void change(PartitionView view) {
        TopicView before = Objects.requireNonNull(topics.get(view.topic()));
        List<PartitionView> after = new ArrayList<>(before.partitions());
        after.set(view.index(), view);
        topics.put(view.topic(), new TopicView(view.topic(), view.topicId(), after));
        apply(List.of(), Set.of());
    }

    public void delete(String name) {
        beginDelete(name);
        awaitWork();
    }

    /** As {@link #delete}, but the files may still be there when this returns. */
    public void beginDelete(String name) {
        TopicView gone = Objects.requireNonNull(topics.remove(name));
        apply(List.of(gone), Set.of());
    }

    /** Directories that were full have room again. */
    void freeRoom() throws IOException {
        for (DataDirectory directory : directories()) {
            directory.lookAtRoom();
        }
    }

    /** There is room again, and what could not be opened, or has broken, is tried once more. */
    public void retryWithRoom() throws IOException {
        freeRoom();
        partitions.retryFailed();
        awaitWork();
    }

    /** Until disk workers have done what images so far have asked of them. */
    public void awaitWork() {
        ReplicaWork work = partitions.shared().work();
        partitions.applied().await();
        do { // one may end with the beginning of another
            CompletableFuture.runAsync(() -> {}, repairs).join();
            partitions.applied().await();
            work.ended().await();
            partitions.applied().await();
        } while (!work.ended().isComplete());
    }

    /** From now on, checkpoints, retries and the looks at the disks come in real time. */
    public void startPeriodicTasks() {
        workers.periodic.forEach(Runnable::run);
    }

    /** From now on, a read of records that are no longer hot runs on the thread that asks for it. */
    public void readAtOnce() {
        workers.readsAtOnce = true;
    }

    /** Earlier disk work, such as the flush after a roll, has ended, and none begins until this gate is opened. */
    public CountDownLatch keepDiskBusy() throws InterruptedException {
        CountDownLatch gate = new CountDownLatch(1);
        CountDownLatch busy = new CountDownLatch(2);
        for (int worker = 0; worker < 2; worker++) {
            var unused = disk.run(() -> {
                busy.countDown();
                gate.await();
            });
        }
        busy.await();
        return gate;
    }

    /** The controller's decisions are in the image at once, but reach the replicas only when the result is run. */
    public Runnable stopApplying() {
        CompletableFuture<Void> gate = new CompletableFuture<>();
        isApplying = false;
        applier.execute(gate::join);
        return () -> {
            isApplying = true;
            gate.complete(null);
            awaitWork();
        };
    }

    /** A broker registers: from now on the image knows it by that epoch. */
    public void register(int brokerId, long brokerEpoch) {
        brokers.put(
                brokerId,
                new BrokerView(brokerId, brokerEpoch, Uuid.randomUuid(), false, false, null, Map.of(), List.of()));
        apply(List.of(), Set.of());
    }

    public void configure(String topic, Map<String, String> settings) {
        configs.put(topic, settings);
        apply(List.of(), Set.of(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
    }

    public Map<String, TopicView> topics() {
        return topics;
    }

    public static PartitionView view(
            String topic,
            Uuid id,
            int index,
            int leaderEpoch,
            int partitionEpoch,
            int leader,
            List<Integer> replicas,
            Uuid directory) {
        return new PartitionView(
                topic,
                id,
                index,
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                replicas,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                replicas.stream().map(replica -> directory).toList(),
                false);
    }

    private void apply(List<TopicView> deleted, Set<ConfigResource> changedConfigs) {
        publish(deleted, changedConfigs);
        if (isApplying) {
            partitions.applied().await();
        }
    }

    private void publish(List<TopicView> deleted, Set<ConfigResource> changedConfigs) {
        ClusterImage before = image();
        ImageBuilder builder = new ImageBuilder().offset(before.offset() + 1);
        topics.values().forEach(builder::topic);
        brokers.values().forEach(builder::broker);
        configs.forEach(
                (topic, settings) -> builder.config(new ConfigResource(ConfigResource.Type.TOPIC, topic), settings));
        ClusterImage after = builder.build();
        synchronized (this) {
            image = after;
        }
        List<PartitionChange> changes = new ArrayList<>();
        for (TopicView topic : topics.values()) {
            for (PartitionView view : topic.partitions()) {
                PartitionView was = before.partition(topic.id(), view.index());
                if (!view.equals(was)) {
                    changes.add(new PartitionChange(was, view));
                }
            }
        }
        partitions.onChange(ImageChanges.of(before, after, deleted, changes, changedConfigs, Set.of(), false, false));
    }

    @Override
    public CompletionStage<InSyncReplicasAnswer> propose(Uuid topicId, int index, InSyncReplicasProposal proposal) {
        proposals.add(proposal);
        return new CompletableFuture<>();
    }

    @Override
    public void assignDirectory(Uuid topicId, int index, Uuid directoryId) {
        assigned.add(directoryId);
    }

    @Override
    public void directoryFailed(Uuid directoryId) {
        failed.add(directoryId);
    }

    @Override
    public void onLeading(TopicPartition partition, int leaderEpoch, long logEndOffset, long highWatermark) {
        roles.add(partition + " leads");
    }

    @Override
    public void onStorageFailure(TopicPartition partition, Throwable cause, boolean isOffline) {
        if (isOffline) {
            offline.add(partition + ": " + cause);
        }
    }

    @Override
    public void onLateTransaction(TopicPartition partition, int leaderEpoch, OpenTransaction transaction) {
        lateTransactions.add(transaction);
    }

    private record WatchedClock(Clock clock, Runnable onTime) implements Clock {
        @Override
        public long wallMs() {
            onTime.run();
            return clock.wallMs();
        }

        @Override
        public long monotonicMs() {
            onTime.run();
            return clock.monotonicMs();
        }
    }

    private static final class Workers extends DiskWorkers {
        /** Each starts a periodic task. */
        final List<Runnable> periodic = new CopyOnWriteArrayList<>();

        final AtomicInteger appendTasks = new AtomicInteger();
        final AtomicInteger preloads = new AtomicInteger();
        volatile boolean readsAtOnce;

        Workers() {
            super(2, Long.MAX_VALUE, Clock.SYSTEM);
        }

        /** All but appends and reads near the end share two workers, which {@link #keepDiskBusy} can hold. */
        @Override
        public <T> Future<T> submit(Lane lane, DirectoryDisk disk, Callable<T> work) {
            if ((lane == Lane.READ || lane == Lane.TAIL) && readsAtOnce) {
                try {
                    return Future.succeededFuture(work.call());
                } catch (Exception e) {
                    return Future.failedFuture(e);
                }
            }
            appendTasks.addAndGet(lane == Lane.APPEND ? 1 : 0);
            preloads.addAndGet(lane == Lane.PRELOAD ? 1 : 0);
            return lane == Lane.READ || lane == Lane.LOG ? submit(work) : super.submit(lane, disk, work);
        }

        @Override
        public Runnable every(long firstMs, long intervalMs, String name, Task work) {
            AtomicReference<Runnable> end = new AtomicReference<>(() -> {});
            periodic.add(() -> end.set(super.every(firstMs, intervalMs, name, work)));
            return () -> Objects.requireNonNull(end.get()).run();
        }
    }

    private final class PlayedPeers implements PeerLogs {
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
                public Read read(long offset, int maxBytes) {
                    return peerRead;
                }
            };
        }
    }

    private final class Listener implements RoleListener {
        @Override
        public void onRoleChanged(Partition partition) {
            listener.onRoleChanged(partition);
        }

        @Override
        public void onRolesGiven() {
            roles.add("all given");
            listener.onRolesGiven();
        }
    }

    /** The disk of a replica fails. */
    public void failDisk(TopicPartition replica) {
        PartitionLookup found = partitions.lookup(replica.topic(), replica.partition());
        fail(Objects.requireNonNull(found.partition()), new IOException("input/output error"));
    }

    /** Ends in order, under a broker epoch. */
    public void close(long brokerEpoch) throws IOException {
        partitions.close(brokerEpoch);
        release();
    }

    @Override
    public void close() throws IOException {
        close(1);
    }

    /** Ends as if the process had been killed: nothing is written down. */
    public void kill() throws IOException {
        partitions.hosted().forEach(partition -> partition.maintenance().abandon());
        release();
    }

    private void release() throws IOException {
        disk.close();
        for (LogDirectory directory : directories) {
            directory.close();
        }
    }

    /** A throttle without a limit. */
    public ReplicationThrottle noThrottle() {
        return new ReplicationThrottle(
                -1, () -> ReplicationThrottle.UNLIMITED, topic -> null, ThrottledCopies.NONE, 1, 1_000, clock);
    }

    private final class OwnMembership implements Membership {
        private final Membership registered;

        OwnMembership(Membership registered) {
            this.registered = registered;
        }

        @Override
        public boolean isActive(int brokerId) {
            return registered.isActive(brokerId);
        }

        @Override
        public long brokerEpoch(int brokerId) {
            return registered.brokerEpoch(brokerId);
        }

        @Override
        public boolean isCutOff() {
            return isCutOff;
        }

        @Override
        public boolean mayBeReplaced(long nowMs) {
            return isCutOff || mayBeReplaced;
        }

        @Override
        public boolean isLate(int brokerId, long nowMs) {
            return links.isOverdue(brokerId, nowMs);
        }
    }
}
