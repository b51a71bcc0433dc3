package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.interleaving.schedule.Tasks;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.OffsetOutcome;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.broker.replicas.tier.HostedReplicas;
import io.highwater.storage.log.SharedLog;
import io.highwater.tiering.TieredReplica;
import io.highwater.tiering.Tiering;
import io.highwater.tiering.TieringHost;
import io.highwater.tiering.TieringSettings;
import io.highwater.tiering.UnclaimedTiering;
import io.highwater.tiering.read.RemoteFetch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.LoggerFactory;

/** Connects the real {@link Tiering}, on a store in a folder, to a node that has no network. */
final class SweptTier implements RemoteLogs, TieringHost {
    private static final TieringSettings SETTINGS = new TieringSettings(
            SweptNode.ID, 60_000, 2, 2, 2, 2, 10, 16 << 20, 1 << 20, Long.MAX_VALUE, Long.MAX_VALUE, 128);
    private static final long ROUND_DELAY_MS = 100;

    private final Supplier<Partition> partition;
    private final MetadataFile metadata;
    private final Tiering tiering;

    SweptTier(Path home, Supplier<Partition> partition) throws IOException {
        this.partition = partition;
        metadata = new MetadataFile(home.resolve("remote-metadata"));
        tiering = UnclaimedTiering.open(Files.createDirectories(home.resolve("store")), this, metadata, SETTINGS);
    }

    /** Learns what the store has, and changes nothing there. */
    void load() {
        metadata.refusesWrites = true;
        round();
        metadata.refusesWrites = false;
    }

    /** Copies and deletes all that is due. */
    void round() {
        tiering.onReplicaChanged(
                new TopicIdPartition(SweptNode.TOPIC_ID, partition.get().topicPartition()));
        Tasks.fireTimers(ROUND_DELAY_MS);
    }

    @Override
    public CompletableFuture<Optional<RemoteLogs.Records>> read(
            TopicIdPartition id, SharedLog log, FetchSpec spec, long upperBound, boolean isOptional) {
        var fetch = new RemoteFetch(
                spec.fetchOffset(),
                upperBound,
                spec.maxBytes(),
                spec.isolation() == Isolation.LAST_STABLE_OFFSET,
                isOptional);
        return tiering.read(id, log, fetch)
                .thenApply(read -> read.map(
                        got -> new RemoteLogs.Records(got.batches(), got.aborted(), got.onTaken(), got.release())));
    }

    @Override
    public CompletableFuture<OffsetOutcome> find(
            TopicIdPartition id, SharedLog log, long timestampMs, long endOffset, int timeoutMs) {
        return tiering.find(id, log, timestampMs, endOffset, timeoutMs)
                .thenApply(found -> found.map(first -> new OffsetOutcome(
                                Errors.NONE, first.offset(), first.timestampMs(), first.leaderEpoch()))
                        .orElse(OffsetOutcome.NOTHING))
                .exceptionally(failure -> OffsetOutcome.refused(Errors.forException(failure)));
    }

    @Override
    public List<TieredReplica> replicas() {
        return partition.get().isGone() ? List.of() : List.of(HostedReplicas.of(partition.get()));
    }

    @Override
    public boolean isGivenUp(TopicIdPartition id) {
        return false;
    }

    @Override
    public boolean isDeleted(TopicIdPartition id) {
        return false;
    }

    @Override
    public String processOf(int nodeId) {
        return "";
    }

    @Override
    public void awaitClusterMetadata() {}

    @Override
    public void onEvent(TopicPartition name, boolean failed, String text) {
        LoggerFactory.getLogger(SweptTier.class).info("{}", text);
    }
}
