package io.highwater.tiering;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.RateBucket;
import io.highwater.scheduling.Timers;
import io.highwater.tiering.access.Activity;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.metadata.MetadataPartition;
import io.highwater.tiering.metadata.MetadataTopic;
import io.highwater.tiering.store.StoreClaim;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.metadata.storage.RemoteLogMetadataTopicPartitioner;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The background work. A round reads the metadata of all tiered replicas here, and then lets leaders copy and delete.
 * Each kind has its own threads, so that a store that hangs stops neither retention nor reads of the metadata.
 */
final class Rounds {
    /** Unused quota is kept for this long. */
    static final double BURST_SECONDS = 1;

    /** Wishes for an early round are gathered for this long. */
    private static final long SOON_MS = 100;

    private final TieringHost host;
    private final MetadataTopic topic;
    private final RemoteStore store;
    private final Supplier<TieringSettings> settings;
    private final Problems problems;
    private final Clock clock;
    private final RateBucket copyQuota;
    private final Ownership ownership;
    private final Timers timer;
    private final Workers followers;
    private final Workers copiers;
    private final Workers deleters;
    private final Map<TopicIdPartition, ReplicaTier> tiers = new ConcurrentHashMap<>();
    private final Set<TopicIdPartition> urgent = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isSoon = new AtomicBoolean();

    /** By index. Only the timer uses these two. */
    private final Map<Integer, MetadataPartition> logs = new HashMap<>();

    private MetadataTopic.@Nullable Description described;

    Rounds(
            TieringHost host,
            MetadataTopic topic,
            RemoteStore store,
            @Nullable StoreClaim claim,
            Supplier<TieringSettings> settings,
            Problems problems,
            Clock clock) {
        this.host = host;
        this.topic = topic;
        this.store = store;
        this.settings = settings;
        this.problems = problems;
        this.clock = clock;
        timer = new Timers("highwater-tiering", clock);
        copyQuota = RateBucket.empty((double) settings.get().copyBytesPerSecond(), BURST_SECONDS, clock.nanos());
        ownership = new Ownership(
                claim, settings.get().intervalMs(), clock, () -> tiers.keySet().forEach(this::hurry));
        followers = new Workers("tiering-metadata", settings.get().metadataThreads());
        copiers = new Workers("tiering-copy", settings.get().copyThreads());
        deleters = new Workers("tiering-delete", settings.get().deleteThreads());
    }

    /** @param inEachRound other periodic work */
    void start(Runnable inEachRound) {
        timer.every(0, settings.get().intervalMs(), () -> {
            inEachRound.run();
            round(true);
        });
    }

    /** Reads the metadata of a partition soon. */
    void hurry(TopicIdPartition partition) {
        urgent.add(partition);
        if (isSoon.compareAndSet(false, true)) {
            timer.after(SOON_MS, () -> {
                isSoon.set(false);
                round(false);
            });
        }
    }

    /** Those of the last round. */
    Map<TopicIdPartition, ReplicaTier> tiers() {
        return tiers;
    }

    /** Runs a task on the thread of the rounds, unless they have ended. */
    void between(Runnable task) {
        timer.after(0, task);
    }

    void resize(int spareCopiers, int spareDeleters) {
        followers.pool().resize(settings.get().metadataThreads());
        copiers.pool().resize(settings.get().copyThreads() + spareCopiers);
        deleters.pool().resize(settings.get().deleteThreads() + spareDeleters);
    }

    List<ThreadPoolExecutor> pools() {
        return List.of(timer, followers.pool(), copiers.pool(), deleters.pool(), ownership.pool());
    }

    private void round(boolean isFull) {
        Set<TopicIdPartition> wanted = new HashSet<>(urgent);
        urgent.removeAll(wanted);
        List<TieredReplica> replicas = host.replicas();
        store.countTopics(replicas.stream().map(each -> each.id().topic()).collect(Collectors.toSet()));
        try {
            MetadataTopic.Description now = describe(replicas);
            if (now != null && isFull) {
                ownership.onRound();
            }
            Map<Integer, List<ReplicaTier>> byLog = now == null ? Map.of() : assign(replicas, now);
            byLog.forEach((index, its) -> {
                if (isFull
                        || its.stream()
                                .anyMatch(tier -> wanted.contains(tier.replica().id()))) {
                    follow(logAt(index), its, now != null && now.led().contains(index));
                }
            });
        } catch (IOException | RuntimeException e) {
            replicas.forEach(replica -> problems.onFailure(replica.id(), Activity.METADATA, e));
        }
        Set<TopicIdPartition> hosted = replicas.stream().map(TieredReplica::id).collect(Collectors.toSet());
        // A sweep that fails is tried again in each round, by this broker while it leads the metadata.
        problems.forget((partition, activity) ->
                !hosted.contains(partition) && !(activity == Activity.DELETE && isSweptHere(partition)));
    }

    /** Null while there is no topic; asks for one if it is needed. */
    private MetadataTopic.@Nullable Description describe(List<TieredReplica> replicas) throws IOException {
        MetadataTopic.Description now = topic.describe();
        MetadataTopic.Description before = described;
        described = now;
        if (now == null || before == null || !now.id().equals(before.id())) {
            logs.clear();
            tiers.clear();
        }
        if (now == null && !replicas.isEmpty()) {
            topic.create();
            replicas.forEach(replica -> hurry(replica.id()));
        } else if (now != null && now.led().contains(0)) {
            topic.mendSettings();
        }
        return now;
    }

    /** The replicas by their metadata partition; also has the partitions that are led here. */
    private Map<Integer, List<ReplicaTier>> assign(List<TieredReplica> replicas, MetadataTopic.Description now) {
        RemoteLogMetadataTopicPartitioner partitioner = new RemoteLogMetadataTopicPartitioner(now.partitions());
        Map<Integer, List<ReplicaTier>> byLog = new HashMap<>();
        now.led().forEach(index -> byLog.put(index, new ArrayList<>()));
        Set<TopicIdPartition> hosted = new HashSet<>();
        for (TieredReplica replica : replicas) {
            int index = partitioner.metadataPartition(replica.id());
            ReplicaTier tier = tiers.get(replica.id());
            if (tier == null || tier.metadata() != logAt(index)) {
                tier = new ReplicaTier(replica, logAt(index), ownership::isHeld);
                tiers.put(replica.id(), tier);
            }
            tier.setReplica(replica);
            byLog.computeIfAbsent(index, none -> new ArrayList<>()).add(tier);
            hosted.add(replica.id());
        }
        tiers.keySet().retainAll(hosted);
        logs.keySet().retainAll(byLog.keySet());
        return byLog;
    }

    private MetadataPartition logAt(int index) {
        return logs.computeIfAbsent(index, none -> new MetadataPartition(topic, index));
    }

    private boolean isSweptHere(TopicIdPartition partition) {
        MetadataTopic.Description now = described;
        return now != null
                && host.isGivenUp(partition)
                && now.led()
                        .contains(new RemoteLogMetadataTopicPartitioner(now.partitions()).metadataPartition(partition));
    }

    private void follow(MetadataPartition log, List<ReplicaTier> its, boolean sweeps) {
        Set<TopicIdPartition> ids =
                its.stream().map(tier -> tier.replica().id()).collect(Collectors.toSet());
        followers.repeat(log, () -> {
            try {
                log.follow(ids, sweeps);
            } catch (IOException | RuntimeException e) {
                ids.forEach(id -> problems.onFailure(id, Activity.METADATA, e));
                return false;
            }
            SegmentWriter writer = new SegmentWriter(store, log, settings.get(), clock::wallMs);
            its.forEach(tier -> work(tier, writer));
            if (sweeps) {
                deleters.repeat(log, () -> {
                    new Sweep(host, writer, ownership, problems).run();
                    return false;
                });
            }
            return false;
        });
    }

    private void work(ReplicaTier tier, SegmentWriter writer) {
        TopicIdPartition id = tier.replica().id();
        problems.attempt(id, Activity.METADATA, () -> {
            tier.expire(writer.wallMs().getAsLong());
            return false;
        });
        copiers.repeat(id, () -> problems.attempt(id, Activity.COPY, () -> copy(tier, writer)));
        deleters.repeat(id, () -> problems.attempt(id, Activity.DELETE, () -> delete(tier, writer)));
    }

    private boolean copy(ReplicaTier tier, SegmentWriter writer) throws IOException {
        if (ownership.isHeld() && tier.checkNextCopy(writer)) {
            return true;
        }
        // The first copy may have to create the store, in which the claim is.
        boolean mayCopy = ownership.isHeld()
                || (!ownership.isRefused() && tier.remote().spans().isEmpty());
        boolean hasCopied = mayCopy && tier.copyNext(writer, this::awaitQuota);
        if (!tier.remote().spans().isEmpty() || !tier.garbage().isEmpty()) {
            ownership.onSegments();
        }
        if (!hasCopied) {
            ownership.check(); // reports why segments stay on the disk, also on followers
        }
        return hasCopied;
    }

    private boolean delete(ReplicaTier tier, SegmentWriter writer) throws IOException {
        if (ownership.isRefused()) {
            tier.skipDeleted(store);
        } else if (ownership.isHeld()) {
            for (RemoteLogSegmentMetadata segment : tier.garbage()) {
                writer.delete(segment);
            }
            for (RemoteLogSegmentMetadata segment :
                    tier.leftovers(writer.wallMs().getAsLong())) {
                writer.deleteLeftover(segment);
            }
        }
        return false;
    }

    /** False if the broker stops meanwhile. */
    private boolean awaitQuota(long bytes) {
        while (!copyQuota.tryTake((double) bytes, (double) settings.get().copyBytesPerSecond(), clock.nanos())) {
            if (timer.isShutdown()) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SOON_MS));
        }
        return true;
    }
}
