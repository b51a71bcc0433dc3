package io.highwater.broker.replicas.tier;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.inspection.RemoteState;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.OffsetOutcome;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ControlPlane;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.replication.FetchPosition;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.SharedLog;
import io.highwater.tiering.RemoteStatus;
import io.highwater.tiering.Tiering;
import io.highwater.tiering.TieringSettings;
import io.highwater.tiering.read.RemoteFetch;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Records;
import org.jspecify.annotations.Nullable;

/** Tiered storage for the partitions of a broker that has a store. */
public final class TieredStorage implements RemoteLogs {
    private final LiveConfig config;
    private final Supplier<Partitions> partitions;
    private final Calls reads;
    private final Calls writes;
    private final StateTopicSettings topicSettings;
    private final MetadataTopicClient topic;
    private final Tiering tiering;
    private final AtomicBoolean stopped = new AtomicBoolean();
    private volatile TieringSettings settings;
    private volatile boolean started;

    /**
     * Loads the store, but does not use it yet.
     *
     * @param peers opens connections to other brokers, for a purpose
     * @throws org.apache.kafka.common.config.ConfigException if a setting is wrong, or a plug-in cannot be loaded
     */
    public TieredStorage(
            LiveConfig config,
            String clusterId,
            ControlPlane controlPlane,
            Supplier<Partitions> partitions,
            Function<String, PeerRequests> peers,
            Journal journal,
            MemoryPool cache,
            Clock clock) {
        BrokerConfig atStart = config.current();
        topicSettings = TierSettings.metadataTopic(atStart);
        this.config = config;
        this.partitions = partitions;
        settings = TierSettings.of(atStart, cache.maxBytes());
        cache.setMaxBytes(settings.cacheBytes());
        reads = new Calls(peers.apply("tiering-reads"));
        writes = new Calls(peers.apply("tiering-writes"));
        topic = new MetadataTopicClient(atStart.nodeId(), controlPlane, topicSettings, reads, writes, clock);
        tiering = Tiering.open(
                atStart.raw(),
                clusterId,
                atStart.logDirs(),
                new BrokerHost(atStart.nodeId(), partitions, controlPlane, journal),
                topic,
                () -> settings,
                clock);
        config.onChange(now -> {
            settings = TierSettings.of(now, cache.maxBytes());
            tiering.onSettingsChanged();
        });
    }

    /** How the metadata topic is created, also if a client asks for it first. */
    public StateTopicSettings metadataTopic() {
        return topicSettings;
    }

    /** For metrics and the live view. */
    public Tiering tiering() {
        return tiering;
    }

    /** Null if the log is not tiered, or has neither a status nor a problem yet. */
    public @Nullable RemoteState stateOf(Partition partition) {
        TopicIdPartition id = new TopicIdPartition(partition.topicId(), partition.topicPartition());
        RemoteStatus status = tiering.status(id);
        if (status == null) {
            String problem = tiering.problem(id); // such as a metadata topic that cannot be created
            return problem == null ? null : new RemoteState(partition.log().localStartOffset(), -1, 0, 0, problem);
        }
        return new RemoteState(
                status.localStartOffset(),
                status.copiedEndOffset(),
                status.stored().bytes(),
                status.stored().segments(),
                status.problem());
    }

    @Override
    public void start() {
        started = true;
        tiering.start();
    }

    /** May be called twice. */
    @Override
    public void stop() {
        if (stopped.getAndSet(true)) {
            return;
        }
        tiering.stop();
        topic.stop();
        reads.requests().close();
        writes.requests().close();
        tiering.close();
    }

    @Override
    public void onRoleChanged(Partition partition) {
        if (started && partition.log().settings().tiering().enabled()) {
            tiering.onReplicaChanged(new TopicIdPartition(partition.topicId(), partition.topicPartition()));
        }
    }

    @Override
    public CompletableFuture<Optional<Records>> read(
            TopicIdPartition id, SharedLog log, FetchSpec spec, long upperBound, boolean isOptional) {
        RemoteFetch fetch = new RemoteFetch(
                spec.fetchOffset(),
                upperBound,
                spec.maxBytes(),
                spec.isolation() == Isolation.LAST_STABLE_OFFSET,
                isOptional);
        return tiering.read(id, log, fetch)
                .thenApply(read -> read.map(records ->
                        new Records(records.batches(), records.aborted(), records.onTaken(), records.release())))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        Tiering.isLasting(failure)
                                ? new CorruptRecordException(failure.getMessage(), failure)
                                : failure));
    }

    @Override
    public CompletableFuture<OffsetOutcome> find(
            TopicIdPartition id, SharedLog log, long timestampMs, long endOffset, int timeoutMs) {
        long waitMs = timeoutMs > 0 ? timeoutMs : config.current().getLong("remote.list.offsets.request.timeout.ms");
        return tiering.find(id, log, timestampMs, endOffset, waitMs)
                .thenApply(found -> found.map(first -> new OffsetOutcome(
                                Errors.NONE, first.offset(), first.timestampMs(), first.leaderEpoch()))
                        .orElse(OffsetOutcome.NOTHING))
                .exceptionally(failure -> OffsetOutcome.refused(
                        failure.getCause() instanceof TimeoutException
                                ? Errors.REQUEST_TIMED_OUT
                                : Errors.forException(failure)));
    }

    @Override
    public long timestampAt(TopicIdPartition id, SharedLog log, long offset) {
        return tiering.timestampAt(id, log, offset);
    }

    @Override
    public long everCopiedEndOffset(TopicIdPartition id) {
        return tiering.everCopiedEndOffset(id);
    }

    @Override
    public void rebuild(TopicIdPartition id, FetchPosition asked) {
        Partition partition =
                partitions.get().lookup(id.topicId(), id.partition()).partition();
        if (partition == null || !started) {
            return;
        }
        boolean isNew = partition.log().localStartOffset() == asked.fetchOffset();
        tiering.rebuild(
                id,
                new AskedLeader(reads, settings.nodeId(), id.topicPartition(), asked),
                isNew && config.current().getBoolean("follower.fetch.last.tiered.offset.enable"),
                end -> {
                    var unused = partition.followerSide().onRemoteEnd(asked, end);
                });
    }

    @Override
    public int maxWaitMs() {
        return config.current().getInt("remote.fetch.max.wait.ms");
    }
}
