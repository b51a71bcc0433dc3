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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The groups that this broker coordinates and how far they lag, for metrics. Committed offsets are read first and high
 * watermarks after them, so that no lag is negative; the high watermark is that of the replica here if it leads or is
 * in sync, and else the leader's. One thread at a time, which waits for the coordinator and for leaders for a short
 * time: if they are busy, the metrics repeat their last answer. So do the ages of records that it has no time to read.
 */
public final class GroupLagSource implements GroupMetrics.View {
    /** For all together. */
    private static final long PATIENCE_MS = 500;

    /** No log is read after so long a time of reading. */
    private static final long MAX_READING_MS = 1_000;

    private static final long NOT_READ = -2;

    /** After that, a share group has no offsets until its share coordinator answers again. */
    private static final long SHARE_TIMEOUT_MS = 10_000;

    private final GroupCoordination groups;
    private final CoordinatedGroups local;
    private final Partitions partitions;
    private final RemoteLag elsewhere;
    private final Clock clock;
    private final KnownTimestamps times = new KnownTimestamps();
    private CompletableFuture<List<CoordinatedGroup>> asked = CompletableFuture.completedFuture(List.of());
    private List<GroupSample> last = List.of();

    /** A committed offset in a replica here, and the place for its sample. */
    private record Local(Committed committed, long lastAgeMs, List<Offset> samples, int index) {}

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
        Map<String, List<Offset>> lastByGroup = new HashMap<>();
        last.forEach(group -> lastByGroup.put(group.id(), group.offsets()));
        List<GroupSample> samples = new ArrayList<>(found.size());
        Map<Partition, List<Local>> here = new HashMap<>();
        for (CoordinatedGroup group : found) {
            List<Offset> before = lastByGroup.getOrDefault(group.id(), List.of());
            List<Offset> offsets = new ArrayList<>(group.committed().size());
            for (Committed each : group.committed()) {
                Unread unread = answers.isEmpty() ? null : answers.get(position(each));
                Partition partition = unread == null ? hosted(each) : null;
                if (partition != null) {
                    here.computeIfAbsent(partition, first -> new ArrayList<>())
                            .add(new Local(each, lastAgeMs(before, offsets.size(), each), offsets, offsets.size()));
                }
                offsets.add(
                        unread == null
                                ? new Offset(each.topic(), each.partition(), each.offset(), -1, -1)
                                : offset(each, unread.range(), unread.timestampMs(), -1));
            }
            samples.add(new GroupSample(group.id(), Math.max(0, group.members()), offsets));
        }
        fillIn(here);
        return samples;
    }

    /** Partition by partition, so that each segment is opened once. In random order, so that each gets its turn. */
    private void fillIn(Map<Partition, List<Local>> here) {
        List<Map.Entry<Partition, List<Local>>> order = new ArrayList<>(here.entrySet());
        Collections.shuffle(order);
        long stopAtMs = clock.monotonicMs() + MAX_READING_MS;
        for (Map.Entry<Partition, List<Local>> entry : order) {
            Partition partition = entry.getKey();
            List<Local> locals = entry.getValue();
            locals.sort(Comparator.comparingLong(each -> each.committed.offset()));
            LogRange range = new LogRange(partition.logStartOffset(), partition.highWatermark());
            long[] offsets = new long[locals.size()];
            Arrays.setAll(offsets, i -> Math.max(locals.get(i).committed.offset(), range.logStartOffset()));
            boolean mayRead = clock.monotonicMs() < stopAtMs;
            long[] timestampsMs = times.of(
                    partition.log(),
                    offsets,
                    at -> mayRead && at < range.highWatermark()
                            ? partition.remote().timestampAt(at)
                            : NOT_READ);
            for (int i = 0; i < offsets.length; i++) {
                Local each = locals.get(i);
                each.samples.set(each.index, offset(each.committed, range, timestampsMs[i], each.lastAgeMs));
            }
        }
    }

    /** Of the last scrape; -1 if that had another partition in this place. */
    private static long lastAgeMs(List<Offset> before, int index, Committed now) {
        Offset then = index < before.size() ? before.get(index) : null;
        return then != null
                        && then.partition() == now.partition()
                        && then.topic().equals(now.topic())
                ? then.lagMs()
                : -1;
    }

    /** A follower applies retention by itself, so it may have deleted records that the leader still serves. */
    private boolean needsLeader(Committed committed) {
        Partition partition = hosted(committed);
        return partition == null
                || elsewhere.isBehindHere(committed.topic(), committed.partition())
                || (committed.offset() < partition.logStartOffset()
                        && !partition.role().leading());
    }

    private Offset offset(Committed committed, LogRange range, long timestamp, long lastAgeMs) {
        long lag = range.lagOf(committed);
        long lagMs = timestamp < 0 ? (timestamp == NOT_READ ? lastAgeMs : -1) : Math.max(0, clock.wallMs() - timestamp);
        return new Offset(committed.topic(), committed.partition(), committed.offset(), lag, lag == 0 ? 0 : lagMs);
    }

    private @Nullable Partition hosted(Committed committed) {
        return partitions.lookup(committed.topic(), committed.partition()).partition();
    }

    private static Position position(Committed committed) {
        return new Position(committed.topic(), committed.partition(), committed.offset());
    }
}
