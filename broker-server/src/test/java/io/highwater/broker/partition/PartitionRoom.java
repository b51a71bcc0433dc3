package io.highwater.broker.partition;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskFull;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.time.ManualClock;
import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.Leadership;
import io.highwater.replication.Membership;
import io.highwater.replication.ReplicaSettings;
import io.highwater.scheduling.Clock;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.log.BackgroundTasks;
import io.highwater.storage.log.LogOpenOptions;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.segment.OpenSegments;
import io.highwater.storage.segment.PageCacheClock;
import io.highwater.storage.validation.BatchValidator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** A partition over a real log in a temporary directory, with time, controller and followers played by the test. */
public final class PartitionRoom implements AutoCloseable, ControllerRequests, PartitionEvents, ReplicaDirectory {
    volatile boolean diskIsFull;

    /** For the partitions that are created next. */
    Membership membership = ALL_ACTIVE;

    /** For the partitions that are created next. */
    int node = NODE;

    /** For the partitions that are created next. */
    String topic = "orders";

    /** For the partitions that are created next. */
    boolean flushesTransactions;

    /** Whether the logs that are opened next were closed cleanly. */
    boolean wasClean = true;

    /** Of the first partition. */
    volatile long storedRecoveryPoint;

    /** What a truncation does in its middle: while it runs, the log belongs to a disk worker. */
    volatile BackgroundTasks.Task duringTruncation = () -> {};

    static final int NODE = 1;

    /** All brokers are active and have no epoch. */
    static final Membership ALL_ACTIVE = new Membership() {
        @Override
        public boolean isActive(int brokerId) {
            return true;
        }

        @Override
        public long brokerEpoch(int brokerId) {
            return -1;
        }
    };

    static final int MAX_LAG_MS = 30_000;
    static final int GRACE_MS = 500;

    final ManualClock clock = new ManualClock();
    final DiskWorkers disk = new DiskWorkers(1, Long.MAX_VALUE, Clock.SYSTEM);
    final List<InSyncReplicasProposal> proposals = new ArrayList<>();
    final List<CompletableFuture<InSyncReplicasAnswer>> answers = new ArrayList<>();
    final List<Throwable> failures = new CopyOnWriteArrayList<>();

    /** What those were told who hear of an answer. */
    final List<ReplicaSettings> toldSettings = new ArrayList<>();

    final PartitionServices services = new PartitionServices(
            NODE,
            clock,
            clock,
            disk,
            new BatchValidator(),
            ALL_ACTIVE,
            this,
            RoleListener.NONE,
            this,
            new Metrics(1, TestMetrics.USUAL),
            RemoteLogs.NONE);
    private final Path directory;
    private final DirectoryDisk directoryDisk;
    private final List<Partition> partitions = new ArrayList<>();

    public PartitionRoom(Path directory) {
        this.directory = directory;
        this.directoryDisk = new DirectoryDisk(directory, () -> 1, clock);
    }

    /** A partition without a role. */
    Partition partition(int index, Map<String, String> settings) {
        return partition(index, settings, clock);
    }

    /** As above, with a clock of its own. */
    Partition partition(int index, Map<String, String> settings, Clock itsClock) {
        PartitionServices services = new PartitionServices(
                node,
                itsClock,
                clock,
                disk,
                new BatchValidator(),
                membership,
                this,
                RoleListener.NONE,
                this,
                new Metrics(1, TestMetrics.USUAL),
                RemoteLogs.NONE);
        DirectoryTasks tasks = new DirectoryTasks(disk, this);
        LogSettings ofTopic = LogSettings.of(TopicDefinition.SETTINGS, settings);
        try {
            PartitionLog log = PartitionLog.open(
                    new LogOpenOptions(
                            directory.resolve(topic + "-" + index),
                            new TopicPartition(topic, index),
                            flushesTransactions ? ofTopic.flushingTransactions() : ofTopic,
                            0,
                            0,
                            0,
                            0,
                            Integer.MAX_VALUE,
                            wasClean,
                            86_400_000,
                            new OpenSegments(8, new PageCacheClock(clock::nanos)),
                            LogOpenOptions.RecoveryProgress.NONE,
                            LogOpenOptions.Aside.NONE),
                    tasks,
                    clock.wallMs());
            Partition partition =
                    new Partition(Uuid.randomUuid(), log, 0, new LagLimits(MAX_LAG_MS, GRACE_MS), services, tasks);
            partitions.add(partition);
            return partition;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A partition that leads alone. */
    public Partition alone() {
        Partition partition = partition(0, Map.of());
        partition.lead(new Leadership(0, 0, List.of(NODE), List.of(NODE), List.of(), List.of()));
        return partition;
    }

    /** A partition that leads with broker 2 as a follower in sync. */
    Partition withFollower(Map<String, String> settings) {
        Partition partition = partition(0, settings);
        partition.lead(new Leadership(0, 0, List.of(NODE, 2), List.of(NODE, 2), List.of(), List.of()));
        return partition;
    }

    /** What a consumer reads from {@code offset} on. */
    List<String> read(Partition partition, long offset) {
        FetchOutcome outcome = partition.fetch(consumer(offset, 1 << 20, Isolation.HIGH_WATERMARK));
        ByteBuffer view = outcome.slice().view();
        ByteBuffer copy = ByteBuffer.allocate(view.remaining()).put(view).flip();
        outcome.slice().release();
        return Batches.values(copy);
    }

    static FetchSpec consumer(long offset, int maxBytes, Isolation isolation) {
        return new FetchSpec(offset, maxBytes, true, -1, -1, isolation, true, null);
    }

    static FetchSpec replica(int id, long offset) {
        return replica(id, offset, -1);
    }

    static FetchSpec replica(int id, long offset, int leaderEpoch) {
        FetchSpec.Follower follower = new FetchSpec.Follower(id, -1, 0, false);
        return new FetchSpec(offset, 1 << 20, true, leaderEpoch, -1, Isolation.LOG_END, true, follower);
    }

    @Override
    public CompletionStage<InSyncReplicasAnswer> propose(Uuid topicId, int index, InSyncReplicasProposal proposal) {
        proposals.add(proposal);
        CompletableFuture<InSyncReplicasAnswer> answer = new CompletableFuture<>();
        answers.add(answer);
        return answer;
    }

    @Override
    public void onAnswered(
            TopicPartition partition,
            InSyncReplicasProposal proposal,
            InSyncReplicasAnswer answer,
            ReplicaSettings settings) {
        toldSettings.add(settings);
    }

    @Override
    public void assignDirectory(Uuid topicId, int index, Uuid directoryId) {}

    @Override
    public void directoryFailed(Uuid directoryId) {}

    @Override
    public void failed(SharedLog log, Throwable cause) {
        failures.add(cause);
        if (!DiskFull.causes(cause)) {
            partitions.stream()
                    .filter(partition -> partition.log() == log)
                    .forEach(partition -> partition.stop(Errors.KAFKA_STORAGE_ERROR));
        }
    }

    @Override
    public void failed(Throwable cause) {
        failures.add(cause);
    }

    @Override
    public void checkpointShorterLogs() throws IOException {
        duringTruncation.run();
    }

    @Override
    public void checkpointRecoveryPoints() {
        storedRecoveryPoint = partitions.get(0).log().recoveryPoint();
    }

    @Override
    public DirectoryDisk disk() {
        return directoryDisk;
    }

    @Override
    public AsideFiles aside() {
        return new AsideFiles(directory, () -> new AsideFiles.Limits(1 << 20, 1_000), clock::wallMs);
    }

    @Override
    public void checkpointHighWatermarks() {}

    @Override
    public void checkpointLogStarts() {}

    @Override
    public void checkpointFirstDirtyOffsets() {}

    @Override
    public boolean isShortOfRoom() {
        return false;
    }

    @Override
    public boolean refusesRecords() {
        return diskIsFull;
    }

    @Override
    public void close() {
        partitions.forEach(partition -> partition.maintenance().abandon());
        disk.close();
    }
}
