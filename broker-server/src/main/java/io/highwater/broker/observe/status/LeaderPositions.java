package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.Unread;
import io.highwater.broker.inspection.LogRange;
import io.highwater.broker.peer.PeerRequest;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.scheduling.Clock;
import io.highwater.storage.segment.TimestampedOffset;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/**
 * Answers the {@link InspectionRequest#positions} of other brokers by ListOffsets and Fetch. So lags need no HTTP between
 * brokers, and the leader may be a Kafka. Any thread.
 */
public final class LeaderPositions implements Peers {

    private static final long MAX_WAIT_MS = 3_000;

    /** A leader that owes an answer for so long is not asked again. */
    private static final long SILENT_MS = 1_000;

    /** For the timestamps of one question. The others are read for the next one. */
    private static final long MAX_DATING_MS = 300;

    private static final int MAX_DATING_BYTES = 16 << 20;

    /** Of one partition, unless the fetch before has brought none of its batches. */
    private static final int FIRST_FETCH_BYTES = 16 << 10;

    private static final int MAX_FETCH_BYTES = 4 << 20;

    private final Supplier<ClusterImage> image;
    private final Clock clock;
    private final Executor reading;

    /** By broker, since when an answer is missing. */
    private final Map<Integer, Long> owedSinceMs = new ConcurrentHashMap<>();

    private volatile @Nullable Sender requests;

    /** Sends a request to a broker. */
    public interface Sender {
        <T> CompletionStage<T> send(int brokerId, PeerRequest<T> request);
    }

    /**
     * Gives no answer until it is connected.
     *
     * @param reading decompresses batches
     */
    public LeaderPositions(Supplier<ClusterImage> image, Clock clock, Executor reading) {
        this.reading = reading;
        this.image = image;
        this.clock = clock;
    }

    public void connect(Sender connections) {
        requests = connections;
    }

    @Override
    public CompletionStage<@Nullable InspectionResponse> ask(BrokerView leader, InspectionRequest request) {
        Sender sender = requests;
        if (sender == null || whySilent(leader) != null) {
            return CompletableFuture.completedFuture(null);
        }
        owedSinceMs.putIfAbsent(leader.id(), clock.monotonicMs());
        CompletableFuture<@Nullable InspectionResponse> answer = new Question(sender, leader.id(), request.positions())
                .ask()
                .handle((unread, failure) -> {
                    owedSinceMs.remove(leader.id());
                    return failure == null ? InspectionResponse.of(unread) : null;
                });
        return clock.completeOnTimeout(answer.copy(), null, MAX_WAIT_MS);
    }

    @Override
    public @Nullable Silence whySilent(BrokerView broker) {
        Long sinceMs = owedSinceMs.get(broker.id());
        return sinceMs != null && clock.monotonicMs() - sinceMs > SILENT_MS
                ? new Silence("no answer came", true)
                : null;
    }

    private final class Question {
        private final Sender sender;
        private final int leader;
        private final List<Position> positions;
        private final Map<TopicPartition, LogRange> ranges = new HashMap<>();
        private final Map<Position, Long> timestampsMs = new ConcurrentHashMap<>();
        private long bytesLeft = MAX_DATING_BYTES;

        Question(Sender sender, int leader, List<Position> positions) {
            this.sender = sender;
            this.leader = leader;
            this.positions = positions;
        }

        /** The end comes last, so that it is not before the start. */
        CompletableFuture<List<Unread>> ask() {
            return offsets(ListOffsetsRequest.EARLIEST_TIMESTAMP)
                    .thenCompose(starts -> offsets(ListOffsetsRequest.LATEST_TIMESTAMP)
                            .thenAccept(ends -> ends.forEach((name, end) -> Optional.ofNullable(starts.get(name))
                                    .ifPresent(start -> ranges.put(name, new LogRange(start, end))))))
                    .thenCompose(listed -> clock.completeOnTimeout(
                            date(
                                            positions.stream()
                                                    .filter(this::hasRecords)
                                                    .toList(),
                                            FIRST_FETCH_BYTES,
                                            clock.monotonicMs() + MAX_DATING_MS)
                                    .exceptionally(failure -> false), // the lag in records is still known
                            false,
                            MAX_DATING_MS))
                    .thenApply(dated -> positions.stream()
                            .flatMap(each -> Stream.ofNullable(unread(each)))
                            .toList());
        }

        private @Nullable Unread unread(Position at) {
            LogRange range = ranges.get(nameOf(at));
            return range == null
                    ? null
                    : new Unread(
                            at.topic(),
                            at.partition(),
                            at.offset(),
                            range.logStartOffset(),
                            range.highWatermark(),
                            timestampsMs.getOrDefault(at, -1L));
        }

        private CompletableFuture<Map<TopicPartition, Long>> offsets(long timestamp) {
            Map<TopicPartition, Integer> inAnyEpoch = new HashMap<>();
            positions.forEach(each -> inAnyEpoch.put(nameOf(each), -1));
            return send(PeerRequest.listOffsets(ListOffsetsRequest.CONSUMER_REPLICA_ID, inAnyEpoch, timestamp))
                    .thenApply(found -> found.entrySet().stream()
                            .filter(each -> each.getValue().errorCode() == Errors.NONE.code())
                            .collect(Collectors.toMap(
                                    Map.Entry::getKey, each -> each.getValue().offset())));
        }

        /** A fetch can name each partition once. The result says whether all were read. */
        private CompletableFuture<Boolean> date(List<Position> undated, int partitionBytes, long deadlineMs) {
            if (undated.isEmpty() || bytesLeft <= 0 || clock.monotonicMs() >= deadlineMs) {
                return CompletableFuture.completedFuture(undated.isEmpty());
            }
            ClusterImage now = image.get();
            Map<TopicIdPartition, Position> asked = new HashMap<>();
            Map<TopicIdPartition, FetchPartition> wanted = new HashMap<>();
            for (Position each : undated) {
                PartitionView view = now.partition(each.topic(), each.partition());
                if (view != null
                        && asked.size() < MAX_FETCH_BYTES / partitionBytes
                        && asked.putIfAbsent(view.topicIdPartition(), each) == null) {
                    wanted.put(
                            view.topicIdPartition(),
                            new FetchPartition().setFetchOffset(nextOf(each)).setPartitionMaxBytes(partitionBytes));
                }
            }
            return send(PeerRequest.fetch(wanted, MAX_FETCH_BYTES, 0))
                    .thenComposeAsync(
                            found -> {
                                Set<Position> done = new HashSet<>();
                                asked.forEach((name, position) -> {
                                    var data = found.get(name);
                                    if (data == null
                                            || data.errorCode() != Errors.NONE.code()
                                            || read(position, data.records())) {
                                        done.add(position);
                                    }
                                });
                                return done.isEmpty()
                                        ? CompletableFuture.completedFuture(false)
                                        : date(
                                                undated.stream()
                                                        .filter(each -> !done.contains(each))
                                                        .toList(),
                                                done.size() == asked.size()
                                                        ? partitionBytes
                                                        : Math.min(4 * partitionBytes, MAX_FETCH_BYTES),
                                                deadlineMs);
                            },
                            reading);
        }

        /** False if the batch was too large to come. */
        private boolean read(Position position, @Nullable BaseRecords records) {
            bytesLeft -= records == null ? 0 : records.sizeInBytes();
            if (records instanceof MemoryRecords fetched && fetched.firstBatch() != null) {
                timestampsMs.put(position, TimestampedOffset.timestampAt(fetched.buffer(), nextOf(position)));
                return true;
            }
            return false;
        }

        private boolean hasRecords(Position position) {
            LogRange range = ranges.get(nameOf(position));
            return range != null && nextOf(position) < range.highWatermark();
        }

        private long nextOf(Position position) {
            return Math.max(
                    position.offset(),
                    Objects.requireNonNull(ranges.get(nameOf(position))).logStartOffset());
        }

        private <T> CompletableFuture<T> send(PeerRequest<T> request) {
            return sender.send(leader, request).toCompletableFuture();
        }
    }

    private static TopicPartition nameOf(Position position) {
        return new TopicPartition(position.topic(), position.partition());
    }
}
