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
import io.highwater.broker.time.Clock;
import io.highwater.controlplane.ClusterImage;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.runtime.CoordinatorMetric;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The groups that this broker coordinates and how far they lag, for metrics. Committed offsets are read first and high
 * watermarks after them, so that no lag is negative; the high watermark is that of the replica here if it leads or is
 * in sync, and else the leader's. One thread at a time, which waits for the coordinator and for leaders for a short
 * time: if they are busy, the metrics repeat their last answer.
 */
public final class GroupLagSource implements GroupMetrics.View {
    /** For all together. */
    private static final long PATIENCE_MS = 500;

    /** After that, a share group has no offsets until its share coordinator answers again. */
    private static final long SHARE_TIMEOUT_MS = 10_000;

    private final GroupCoordination groups;
    private final CoordinatedGroups local;
    private final Partitions partitions;
    private final RemoteLag elsewhere;
    private final Clock clock;
    private CompletableFuture<List<CoordinatedGroup>> asked = CompletableFuture.completedFuture(List.of());
    private List<GroupSample> last = List.of();

    /** Asks nothing yet. */
    public GroupLagSource(
            int nodeId,
            GroupCoordination groups,
            Partitions partitions,
            Supplier<ClusterImage> image,
            Peers peers,
            Clock clock) {
        this.groups = groups;
        this.local = new CoordinatedGroups(groups, Integer.MAX_VALUE, Integer.MAX_VALUE, SHARE_TIMEOUT_MS, 0);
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
    public synchronized List<GroupSample> groups() {
        long giveUpAtMs = clock.monotonicMs() + PATIENCE_MS;
        if (asked.isDone()) {
            asked = local.all().toCompletableFuture();
        }
        try {
            last = samples(asked.get(PATIENCE_MS, TimeUnit.MILLISECONDS), giveUpAtMs);
        } catch (TimeoutException | ExecutionException e) {
            return last;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return last;
    }

    private List<GroupSample> samples(List<CoordinatedGroup> found, long giveUpAtMs) {
        Set<Position> away = new HashSet<>();
        for (CoordinatedGroup group : found) {
            for (Committed each : group.committed()) {
                if (needsLeader(each)) {
                    away.add(position(each));
                }
            }
        }
        Map<Position, Unread> answers = elsewhere.of(away, Math.max(0, giveUpAtMs - clock.monotonicMs()));
        return found.stream()
                .map(group -> new GroupSample(
                        group.id(),
                        Math.max(0, group.members()),
                        group.committed().stream()
                                .map(each -> offset(each, answers))
                                .toList()))
                .toList();
    }

    /** A follower applies retention by itself, so it may have deleted records that the leader still serves. */
    private boolean needsLeader(Committed committed) {
        Partition partition = hosted(committed);
        return partition == null
                || elsewhere.isBehindHere(committed.topic(), committed.partition())
                || (committed.offset() < partition.logStartOffset()
                        && !partition.role().leading());
    }

    private Offset offset(Committed committed, Map<Position, Unread> answers) {
        Unread unread = answers.get(position(committed));
        if (unread != null) {
            return offset(committed, unread.range(), unread::timestampMs);
        }
        Partition partition = hosted(committed);
        if (partition == null) {
            return new Offset(committed.topic(), committed.partition(), committed.offset(), -1, -1);
        }
        return offset(
                committed,
                new LogRange(partition.logStartOffset(), partition.highWatermark()),
                () -> partition.remote().timestampAt(Math.max(committed.offset(), partition.logStartOffset())));
    }

    private Offset offset(Committed committed, LogRange range, LongSupplier timestampMs) {
        long lag = range.lagOf(committed);
        long timestamp = lag == 0 ? -1 : timestampMs.getAsLong();
        long lagMs = timestamp < 0 ? -1 : Math.max(0, clock.wallMs() - timestamp);
        return new Offset(committed.topic(), committed.partition(), committed.offset(), lag, lag == 0 ? 0 : lagMs);
    }

    private @Nullable Partition hosted(Committed committed) {
        return partitions.lookup(committed.topic(), committed.partition()).partition();
    }

    private static Position position(Committed committed) {
        return new Position(committed.topic(), committed.partition(), committed.offset());
    }
}
