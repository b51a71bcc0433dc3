package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.Unread;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * How far groups lag in partitions whose high watermark this broker does not know well enough: it asks their leaders,
 * all at once. The last answer of a leader is used for {@link #KEPT_MS}, so that a lag neither vanishes nor jumps when
 * an answer is lost. One thread at a time.
 */
final class RemoteLag {
    /** What is older is not known any more. */
    static final long KEPT_MS = 60_000;

    /** To one leader in one go, of {@link InspectionRequest#MOST_POSITIONS} each; what is beyond is not asked. */
    static final int MOST_QUESTIONS = 4;

    /** For an answer that no earlier one can stand in for. Both nodes may have just started, and be slow. */
    private static final long FIRST_ANSWER_MS = 3_000;

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final Peers peers;
    private final LongSupplier monotonicMs;

    /** Written by answers, which may come late, from any thread. */
    private final Map<PartitionName, Mark> marks = new ConcurrentHashMap<>();

    /** The same. */
    private final Map<Position, Dated> dates = new ConcurrentHashMap<>();

    /** It does not hold for a later topic of the same name. */
    private record Mark(@Nullable Uuid topicId, LogRange range, long knownAtMs) {}

    /** The timestamp of the group's next record, which has this offset; -1 if there was none yet. */
    private record Dated(@Nullable Uuid topicId, long offset, long timestampMs, long readAtMs) {}

    /** @param first those of them that are about a partition of which nothing is known yet */
    private record Questions(List<CompletableFuture<?>> all, List<CompletableFuture<?>> first) {}

    /** Asks nothing yet. */
    RemoteLag(int nodeId, Supplier<ClusterImage> image, Peers peers, LongSupplier monotonicMs) {
        this.nodeId = nodeId;
        this.image = image;
        this.peers = peers;
        this.monotonicMs = monotonicMs;
    }

    /** Whether a replica here, should there be one, is out of sync, and another broker leads. */
    boolean isBehindHere(String topic, int partition) {
        PartitionView view = image.get().partition(topic, partition);
        return view != null && hasOtherLeader(view) && !view.inSyncReplicas().contains(nodeId);
    }

    private boolean hasOtherLeader(PartitionView view) {
        return view.leader() != PartitionView.NO_LEADER && view.leader() != nodeId;
    }

    /**
     * Asks, and waits for at most {@code patienceMs}. It then waits up to {@link #FIRST_ANSWER_MS} for leaders that are
     * asked about a partition for the first time, unless they are known to be silent.
     *
     * @return what is known of these; others are missing
     */
    Map<Position, Unread> of(Set<Position> positions, long patienceMs) {
        forgetAllBut(positions);
        if (positions.isEmpty()) {
            return Map.of();
        }
        Questions questions = ask(positions);
        await(questions.all, patienceMs);
        await(questions.first, FIRST_ANSWER_MS);
        Map<Position, Unread> known = new HashMap<>();
        for (Position each : positions) {
            Unread unread = known(each);
            if (unread != null) {
                known.put(each, unread);
            }
        }
        return known;
    }

    private @Nullable Unread known(Position position) {
        Mark mark = marks.get(partition(position));
        if (mark == null
                || monotonicMs.getAsLong() - mark.knownAtMs > KEPT_MS
                || !Objects.equals(mark.topicId, topicId(image.get(), position))) {
            return null;
        }
        Dated dated = isDated(position, image.get()) ? dates.get(position) : null;
        return new Unread(
                position.topic(),
                position.partition(),
                position.offset(),
                mark.range.logStartOffset(),
                mark.range.highWatermark(),
                dated == null ? -1 : dated.timestampMs);
    }

    private Questions ask(Set<Position> positions) {
        ClusterImage now = image.get();
        Map<Integer, List<Position>> byLeader = new HashMap<>();
        for (Position each : positions) {
            PartitionView view = now.partition(each.topic(), each.partition());
            if (view != null && hasOtherLeader(view)) {
                byLeader.computeIfAbsent(view.leader(), id -> new ArrayList<>())
                        .add(isDated(each, now) ? Position.atEnd(partition(each)) : each);
            }
        }
        // A leader may have no time for all, so the least current come first. Among equals it opens each segment once.
        Map<Position, Long> readAtMs = new HashMap<>();
        dates.forEach((position, dated) -> readAtMs.put(position, dated.readAtMs));
        Comparator<Position> order = Comparator.<Position>comparingLong(each ->
                        each.offset() == Long.MAX_VALUE ? Long.MAX_VALUE : readAtMs.getOrDefault(each, Long.MIN_VALUE))
                .thenComparing(Position::topic)
                .thenComparingInt(Position::partition);
        Questions asked = new Questions(new ArrayList<>(), new ArrayList<>());
        byLeader.forEach((id, all) -> {
            List<Position> led = all.stream().distinct().sorted(order).toList();
            BrokerView leader = now.broker(id);
            for (int from = 0, i = 0; leader != null && from < led.size() && i < MOST_QUESTIONS; i++) {
                int to = Math.min(led.size(), from + InspectionRequest.MOST_POSITIONS);
                ask(leader, List.copyOf(led.subList(from, to)), now, asked);
                from = to;
            }
        });
        return asked;
    }

    /** Then its leader need not read the record again. */
    private boolean isDated(Position position, ClusterImage now) {
        Dated dated = dates.get(position);
        Mark mark = marks.get(partition(position));
        return dated != null
                && mark != null
                && dated.timestampMs >= 0
                && Objects.equals(dated.topicId, topicId(now, position))
                && dated.offset == Math.max(position.offset(), mark.range.logStartOffset());
    }

    private void ask(BrokerView leader, List<Position> positions, ClusterImage now, Questions asked) {
        InspectionRequest question = InspectionRequest.positions(positions);
        boolean isFirst = peers.whySilent(leader) == null
                && positions.stream().anyMatch(each -> !marks.containsKey(partition(each)));
        CompletableFuture<?> learnt = (isFirst ? peers.askPatiently(leader, question) : peers.ask(leader, question))
                .thenAccept(answer -> learn(answer, now))
                .toCompletableFuture();
        asked.all.add(learnt);
        if (isFirst) {
            asked.first.add(learnt);
        }
    }

    private void learn(@Nullable InspectionResponse answer, ClusterImage whenAsked) {
        if (answer == null) {
            return;
        }
        long nowMs = monotonicMs.getAsLong();
        for (Unread each : answer.unread()) {
            Position position = new Position(each.topic(), each.partition(), each.offset());
            Uuid topicId = topicId(whenAsked, position);
            marks.put(partition(position), new Mark(topicId, each.range(), nowMs));
            long next = Math.max(each.offset(), each.logStartOffset());
            Dated before = dates.get(position);
            if (each.timestampMs() >= 0 || next >= each.highWatermark()) {
                dates.put(position, new Dated(topicId, next, each.timestampMs(), nowMs));
            } else if (before != null && !(Objects.equals(before.topicId, topicId) && before.offset == next)) {
                dates.remove(position);
            }
        }
    }

    private void forgetAllBut(Set<Position> positions) {
        Set<PartitionName> partitions = new HashSet<>();
        positions.forEach(each -> partitions.add(partition(each)));
        marks.keySet().retainAll(partitions);
        dates.keySet().retainAll(positions);
    }

    private static @Nullable Uuid topicId(ClusterImage image, Position position) {
        PartitionView view = image.partition(position.topic(), position.partition());
        return view == null ? null : view.topicId();
    }

    private static PartitionName partition(Position position) {
        return new PartitionName(position.topic(), position.partition());
    }

    private static void await(List<CompletableFuture<?>> answers, long patienceMs) {
        try {
            CompletableFuture.allOf(answers.toArray(new CompletableFuture<?>[0]))
                    .get(patienceMs, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            return; // what has come is there, and what comes later is for the next time
        } catch (ExecutionException e) {
            throw new IllegalStateException("a question to a peer failed instead of being silent", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
