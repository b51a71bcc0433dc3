package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedGroup.Committed;
import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.InspectionResponse.Unread;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.metrics.GroupMetrics;
import io.highwater.broker.metrics.GroupSample;
import io.highwater.broker.metrics.GroupSample.Offset;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.runtime.CoordinatorMetric;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.KnownTimestamps;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The groups that this broker coordinates and how far they lag, for metrics. Committed offsets are read first and high
 * watermarks after them, so that no lag is negative; the high watermark is that of the replica here if it leads or is
 * in sync, and else the leader's. One thread at a time, which waits for the coordinator and for leaders for a short
 * time. If the coordinator is silent, no group has a series, and neither has an age that there was no time to read.
 */
public final class GroupLagSource implements GroupMetrics.View {
    private static final long COORDINATOR_PATIENCE_MS = 3_000;

    /** For all leaders together. */
    private static final long LEADER_PATIENCE_MS = 500;

    /** No log is read after so long a time of reading. */
    private static final long MAX_READING_MS = 1_000;

    /** After that, a consumer group has its last committed offsets, and a share group has none. */
    private static final long OFFSETS_TIMEOUT_MS = 1_500;

    private static final CompletableFuture<CoordinatedGroups.Listing> ANSWERED =
            CompletableFuture.completedFuture(CoordinatedGroups.Listing.NONE);

    private final GroupCoordination groups;
    private final CoordinatedGroups local;
    private final Partitions partitions;
    private final RemoteLag elsewhere;
    private final Clock clock;
    private final KnownTimestamps times = new KnownTimestamps();
    private CompletableFuture<CoordinatedGroups.Listing> asked = ANSWERED;

    /** A committed offset, and the place for its sample. */
    private record Lag(Committed committed, List<Offset> samples, int index) {
        void set(Offset sample) {
            samples.set(index, sample);
        }
    }

    /** Asks nothing yet. */
    public GroupLagSource(
            int nodeId,
            GroupCoordination groups,
            Partitions partitions,
            Supplier<ClusterImage> image,
            Peers peers,
            Clock clock) {
        this.groups = groups;
        this.local = new CoordinatedGroups(groups, Integer.MAX_VALUE, Integer.MAX_VALUE, OFFSETS_TIMEOUT_MS, 0, clock);
        this.partitions = partitions;
        this.elsewhere = new RemoteLag(nodeId, image, peers, clock::monotonicMs);
        this.clock = clock;
    }

    @Override
    public Collection<CoordinatorMetric> counts() {
        return groups.groupCounts();
    }

    @Override
    public Collection<CoordinatorMetric> measurements() {
        return groups.metrics();
    }

    @Override
    public synchronized Optional<List<GroupSample>> groups() {
        if (!asked.isDone()) {
            return Optional.empty(); // an earlier scrape has waited in vain
        }
        asked = local.matching(id -> true);
        try {
            CoordinatedGroups.Listing found = asked.get(COORDINATOR_PATIENCE_MS, TimeUnit.MILLISECONDS);
            asked = ANSWERED;
            return found.isReady() ? Optional.of(samples(found.groups())) : Optional.empty();
        } catch (TimeoutException | ExecutionException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private List<GroupSample> samples(List<CoordinatedGroup> found) {
        List<GroupSample> samples = new ArrayList<>(found.size());
        Map<TopicPartition, List<Lag>> byPartition = new HashMap<>();
        for (CoordinatedGroup group : found) {
            List<Offset> offsets = new ArrayList<>(group.committed().size());
            for (Committed each : group.committed()) {
                byPartition
                        .computeIfAbsent(new TopicPartition(each.topic(), each.partition()), first -> new ArrayList<>())
                        .add(new Lag(each, offsets, offsets.size()));
                offsets.add(new Offset(each.topic(), each.partition(), each.offset(), -1, -1));
            }
            samples.add(new GroupSample(group.id(), group.members(), offsets, !group.offsetsUnknown()));
        }
        fillIn(byPartition, elsewhere.of(positionsForLeaders(byPartition), LEADER_PATIENCE_MS));
        return samples;
    }

    /** A follower applies retention by itself, so it may have deleted records that the leader still serves. */
    private Set<Position> positionsForLeaders(Map<TopicPartition, List<Lag>> byPartition) {
        Set<Position> positions = new HashSet<>();
        byPartition.forEach((name, lags) -> {
            Partition partition = hosted(name);
            boolean isBehind = elsewhere.isBehindHere(name.topic(), name.partition());
            for (Lag each : lags) {
                if (partition == null
                        || isBehind
                        || (!partition.role().leading() && each.committed.offset() < partition.logStartOffset())) {
                    positions.add(position(each.committed));
                }
            }
        });
        return positions;
    }

    /** Partition by partition, so that each segment is opened once. In random order, so that each gets its turn. */
    private void fillIn(Map<TopicPartition, List<Lag>> byPartition, Map<Position, Unread> ofLeaders) {
        List<Map.Entry<TopicPartition, List<Lag>>> order = new ArrayList<>(byPartition.entrySet());
        Collections.shuffle(order);
        long stopAtMs = clock.monotonicMs() + MAX_READING_MS;
        for (Map.Entry<TopicPartition, List<Lag>> entry : order) {
            List<Lag> unanswered = new ArrayList<>();
            for (Lag each : entry.getValue()) {
                Unread unread = ofLeaders.isEmpty() ? null : ofLeaders.get(position(each.committed));
                if (unread == null) {
                    unanswered.add(each);
                } else {
                    each.set(offset(each.committed, unread.range(), unread.timestampMs()));
                }
            }
            TopicPartition name = entry.getKey();
            Partition partition = unanswered.isEmpty() || elsewhere.isBehindHere(name.topic(), name.partition())
                    ? null
                    : hosted(name);
            if (partition != null) {
                readHere(partition, unanswered, clock.monotonicMs() < stopAtMs);
            }
        }
    }

    private void readHere(Partition partition, List<Lag> lags, boolean mayRead) {
        lags.sort(Comparator.comparingLong(each -> each.committed.offset()));
        LogRange range = new LogRange(partition.logStartOffset(), partition.highWatermark());
        long[] offsets = new long[lags.size()];
        Arrays.setAll(offsets, i -> Math.max(lags.get(i).committed.offset(), range.logStartOffset()));
        long[] timestampsMs = times.of(
                partition.log(),
                offsets,
                at -> mayRead && at < range.highWatermark() ? partition.remote().timestampAt(at) : -1);
        for (int i = 0; i < offsets.length; i++) {
            lags.get(i).set(offset(lags.get(i).committed, range, timestampsMs[i]));
        }
    }

    private @Nullable Partition hosted(TopicPartition name) {
        return partitions.lookup(name.topic(), name.partition()).partition();
    }

    private Offset offset(Committed committed, LogRange range, long timestamp) {
        long lag = range.lagOf(committed);
        long lagMs = timestamp < 0 ? -1 : Math.max(0, clock.wallMs() - timestamp);
        return new Offset(committed.topic(), committed.partition(), committed.offset(), lag, lag == 0 ? 0 : lagMs);
    }

    private static Position position(Committed committed) {
        return new Position(committed.topic(), committed.partition(), committed.offset());
    }
}
