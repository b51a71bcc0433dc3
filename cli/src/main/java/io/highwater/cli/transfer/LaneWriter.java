package io.highwater.cli.transfer;

import io.highwater.storage.log.MoveState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Writes each batch of its lanes once, and never truncates a log. A partition has one request in flight, because a leader
 * that has forgotten a producer takes any sequence number. For the same reason, the log is read before a batch is sent
 * again, and before each step unless the leader itself checks the offsets. For one thread.
 */
public final class LaneWriter {
    /** Of the placed batches for one partition in one request. No segment is smaller. */
    private static final int MAX_PAYLOAD_BYTES = 1 << 20;

    /** A leader applies a topic's new state of a move a moment after it shows it. */
    private static final int MAX_LOCKED_ROUNDS = 6;

    private final TargetLogs remote;
    private final Map<TopicIdPartition, TargetLog> logs = new HashMap<>();

    /** Shrinks if the records of one request inflate to more than a broker checks. */
    private long maxRoundBytes = Step.MAX_BYTES;

    private int refusedRounds;

    private record Parcel(Lane lane, NewBatch batch) {}

    public LaneWriter(Leaders leaders) {
        this(new RemoteLogs(leaders, new BatchReader(leaders)));
    }

    LaneWriter(TargetLogs remote) {
        this.remote = remote;
    }

    /** Finds out how far the lanes are. They replace all others of their partitions. */
    public void open(Collection<Lane> lanes) throws IOException, InterruptedException {
        Map<TopicIdPartition, TargetLog> opened = new LinkedHashMap<>();
        lanes.forEach(
                lane -> opened.computeIfAbsent(lane.partition, TargetLog::new).add(lane));
        logs.putAll(opened);
        lookAgain(opened.values());
    }

    /** The last batch of each of these partitions that has one, once it is committed. */
    public Map<TopicIdPartition, RecordBatch> lastBatches(List<TopicIdPartition> partitions)
            throws IOException, InterruptedException {
        return remote.call("read " + partitions.getFirst().topic(), () -> {
            Map<TopicIdPartition, Long> offsets = new LinkedHashMap<>(remote.logEnds(partitions));
            offsets.values().removeIf(end -> end == 0);
            offsets.replaceAll((partition, end) -> end - 1);
            return batchesAt(offsets);
        });
    }

    /** What a later run needs to open the lane again. */
    public Lane.Place placeOf(Lane lane) {
        return new Lane.Place(lane.stored, lane.lastOffset, Math.max(logOf(lane).known, lane.lastOffset + 1));
    }

    /** Returns when all batches are committed. */
    public void write(Step step) throws IOException, InterruptedException {
        Map<TargetLog, Deque<Parcel>> unsent = new LinkedHashMap<>();
        step.batches()
                .forEach((lane, batches) ->
                        batches.forEach(batch -> unsent.computeIfAbsent(logOf(lane), unused -> new ArrayDeque<>())
                                .add(new Parcel(lane, batch))));
        Set<TargetLog> unchecked = new HashSet<>(unsent.keySet());
        unchecked.removeIf(log -> log.newest().kind == Lane.Kind.PLACED);
        while (!unsent.isEmpty()) {
            remote.call(
                    "write to " + unsent.keySet().iterator().next().partition.topicPartition(), () -> {
                        look(unsent.keySet().stream()
                                .filter(log -> log.isInDoubt || unchecked.contains(log))
                                .toList());
                        unchecked.clear();
                        dropStored(unsent);
                        sendRound(unsent);
                        dropStored(unsent);
                        return true;
                    });
        }
    }

    /** Fails if a log has lost or repeated a batch of these lanes. Others may have written behind them. */
    public void confirm(Collection<Lane> lanes) throws IOException, InterruptedException {
        List<TargetLog> all = lanes.stream().map(this::logOf).distinct().toList();
        lookAgain(all);
        all.forEach(log -> log.check(false));
    }

    private TargetLog logOf(Lane lane) {
        return Objects.requireNonNull(logs.get(lane.partition));
    }

    private void lookAgain(Collection<TargetLog> wanted) throws IOException, InterruptedException {
        if (!wanted.isEmpty()) {
            remote.call("read " + wanted.iterator().next().partition.topic(), () -> {
                look(wanted);
                return true;
            });
        }
    }

    private void look(Collection<TargetLog> wanted) throws IOException, ExecutionException, InterruptedException {
        List<TargetLog> all =
                wanted.stream().filter(log -> !log.newest().isBlind()).toList();
        Set<TargetLog> doubted = all.stream().filter(log -> log.isInDoubt).collect(Collectors.toSet());
        all.forEach(log -> log.isInDoubt = true); // until they are settled
        var sequences = remote.awaitAppends(partitionsOf(doubted));
        Map<TopicIdPartition, Long> ends = remote.logEnds(partitionsOf(all));
        ToLongFunction<TargetLog> endOf = log -> Objects.requireNonNull(ends.get(log.partition));
        List<TargetLog> unread = new ArrayList<>(all);
        unread.removeIf(log -> !doubted.contains(log) && log.known == endOf.applyAsLong(log));

        var last = batchesAt(unread, log -> log.newest().isExclusive() ? endOf.applyAsLong(log) - 1 : Lane.NONE);
        unread.removeIf(
                log -> log.newest().isExclusive() && log.onLastBatch(last.get(log.partition), endOf.applyAsLong(log)));

        unread.forEach(log -> log.onEnd(endOf.applyAsLong(log)));
        var own = batchesAt(unread, log -> doubted.contains(log) ? log.newest().lastOffset : Lane.NONE);
        unread.forEach(log -> log.onOwnBatch(own.get(log.partition)));

        while (true) {
            Map<TopicIdPartition, BatchReader.Range> ranges = new LinkedHashMap<>();
            unread.stream()
                    .filter(log -> log.hasUnread(endOf.applyAsLong(log)))
                    .forEach(
                            log -> ranges.put(log.partition, new BatchReader.Range(log.known, endOf.applyAsLong(log))));
            if (ranges.isEmpty()) {
                break;
            }
            readCommitted(ranges)
                    .forEach((partition, chunk) ->
                            Objects.requireNonNull(logs.get(partition)).onRead(chunk));
        }
        all.forEach(log -> log.settle(endOf.applyAsLong(log), sequences.getOrDefault(log.partition, Map.of())));
    }

    private static List<TopicIdPartition> partitionsOf(Collection<TargetLog> logs) {
        return logs.stream().map(log -> log.partition).toList();
    }

    private Map<TopicIdPartition, RecordBatch> batchesAt(List<TargetLog> wanted, ToLongFunction<TargetLog> offsetOf)
            throws IOException, ExecutionException, InterruptedException {
        Map<TopicIdPartition, Long> offsets = new LinkedHashMap<>();
        wanted.forEach(log -> offsets.put(log.partition, offsetOf.applyAsLong(log)));
        offsets.values().removeIf(offset -> offset == Lane.NONE);
        return batchesAt(offsets);
    }

    /** Only their headers, and none for an offset that retention or compaction has removed. */
    private Map<TopicIdPartition, RecordBatch> batchesAt(Map<TopicIdPartition, Long> offsets)
            throws IOException, ExecutionException, InterruptedException {
        Map<TopicIdPartition, BatchReader.Range> ranges = new LinkedHashMap<>();
        offsets.forEach((partition, offset) -> ranges.put(partition, new BatchReader.Range(offset, offset + 1)));
        Map<TopicIdPartition, RecordBatch> found = new HashMap<>();
        while (!ranges.isEmpty()) {
            readCommitted(ranges).forEach((partition, chunk) -> {
                ranges.remove(partition);
                chunk.batches().forEach(batch -> found.put(partition, batch.onlyHeader()));
            });
        }
        return found;
    }

    /** The chunks that have moved on, and at least one. */
    private Map<TopicIdPartition, BatchReader.Chunk> readCommitted(Map<TopicIdPartition, BatchReader.Range> ranges)
            throws IOException, ExecutionException, InterruptedException {
        Map<TopicIdPartition, BatchReader.Chunk> chunks = new HashMap<>(remote.read(ranges));
        chunks.values().removeIf(BatchReader.Chunk::isEmpty);
        if (chunks.isEmpty()) {
            var first = ranges.entrySet().iterator().next();
            throw new IOException(first.getKey().topicPartition() + " has not committed offset "
                    + first.getValue().from() + " yet");
        }
        return chunks;
    }

    private static void dropStored(Map<TargetLog, Deque<Parcel>> unsent) {
        unsent.forEach((log, parcels) -> {
            log.check(false);
            parcels.removeIf(parcel -> parcel.batch.nextSequence() <= parcel.lane.stored);
            Parcel next = parcels.peekFirst();
            if (next != null) {
                log.check(true);
                if (next.batch.sequence() != next.lane.stored) {
                    throw new TopicFailure(
                            log.partition.topic(),
                            "another run of this command has written to " + log.partition.topicPartition()
                                    + ". When none is running, run it again");
                }
            }
        });
        unsent.values().removeIf(Deque::isEmpty);
    }

    private void sendRound(Map<TargetLog, Deque<Parcel>> unsent)
            throws IOException, ExecutionException, InterruptedException {
        Map<TopicIdPartition, List<Parcel>> round = new LinkedHashMap<>();
        Map<TopicIdPartition, TargetLogs.Payload> payloads = new LinkedHashMap<>();
        long leftBytes = maxRoundBytes;
        for (var each : unsent.entrySet()) {
            if (leftBytes > 0) {
                List<Parcel> parcels = nextOf(each.getValue(), Math.min(leftBytes, MAX_PAYLOAD_BYTES));
                TargetLogs.Payload payload = payloadOf(parcels);
                round.put(each.getKey().partition, parcels);
                payloads.put(each.getKey().partition, payload);
                leftBytes -= payload.records().sizeInBytes();
                each.getKey().isInDoubt = true; // until its answer comes
            }
        }
        boolean isOneBatch = round.values().stream().mapToInt(List::size).sum() == 1;
        long halfBytes = Math.max(1, (maxRoundBytes - leftBytes) / 2);
        List<KafkaException> refusals = new ArrayList<>();
        remote.produce(payloads, (partition, answer) -> {
            List<Parcel> parcels = Objects.requireNonNull(round.get(partition));
            Lane lane = parcels.getFirst().lane;
            if (answer.errorCode() == Errors.NONE.code()) {
                logOf(lane).isInDoubt = false;
                logOf(lane).onAcknowledged(lane, parcels.getLast().batch.nextSequence(), answer.baseOffset());
            } else if (answer.errorCode() == Errors.MESSAGE_TOO_LARGE.code() && !isOneBatch) {
                maxRoundBytes = halfBytes;
            } else {
                refusals.add(refusal(parcels.getFirst(), answer));
            }
        });
        refusedRounds = refusals.isEmpty() ? 0 : refusedRounds + 1;
        if (!refusals.isEmpty()) {
            throw Leaders.worstOf(refusals);
        }
    }

    /** One batch, or as many placed ones as fit, and as one segment can number. */
    private static List<Parcel> nextOf(Deque<Parcel> parcels, long maxBytes) {
        Parcel first = parcels.getFirst();
        List<Parcel> next = new ArrayList<>();
        long bytes = 0;
        for (Parcel each : parcels) {
            bytes += each.batch.bytes().limit();
            if (!next.isEmpty()
                    && (first.lane.kind != Lane.Kind.PLACED
                            || bytes > maxBytes
                            || each.batch.nextSequence() - first.batch.sequence() > Integer.MAX_VALUE)) {
                break;
            }
            next.add(each);
        }
        return next;
    }

    private static TargetLogs.Payload payloadOf(List<Parcel> parcels) {
        Lane lane = parcels.getFirst().lane;
        ByteBuffer bytes = parcels.getFirst().batch.signedBy(lane);
        if (parcels.size() > 1) {
            ByteBuffer all = ByteBuffer.allocate(parcels.stream()
                            .mapToInt(each -> each.batch.bytes().limit())
                            .sum())
                    .put(bytes);
            parcels.subList(1, parcels.size()).forEach(each -> all.put(each.batch.signedBy(lane)));
            bytes = all.flip();
        }
        return new TargetLogs.Payload(
                MemoryRecords.readableRecords(bytes), lane.kind == Lane.Kind.PLACED ? lane.move : null);
    }

    /** A retriable exception if another attempt may pass, after a look at the log. */
    private KafkaException refusal(Parcel first, PartitionProduceResponse answer) {
        TopicIdPartition partition = first.lane.partition;
        Errors error = Errors.forCode(answer.errorCode());
        String detail = answer.recordErrors().isEmpty()
                ? Objects.requireNonNullElse(answer.errorMessage(), error.message())
                : answer.recordErrors().getFirst().batchIndexErrorMessage();
        boolean mayPass = switch (error) {
            case OUT_OF_ORDER_SEQUENCE_NUMBER, DUPLICATE_SEQUENCE_NUMBER, OFFSET_OUT_OF_RANGE ->
                first.lane.kind != Lane.Kind.BLIND;
            case POLICY_VIOLATION -> first.lane.move != MoveState.NONE && refusedRounds < MAX_LOCKED_ROUNDS;
            default -> error.exception() instanceof RetriableException;
        };
        if (mayPass) {
            return new NetworkException(partition.topicPartition() + ": " + detail);
        }
        String cause = switch (error) {
            case MESSAGE_TOO_LARGE, RECORD_LIST_TOO_LARGE ->
                "a record of " + first.batch.bytes().limit() + " bytes. Raise its max.message.bytes or segment.bytes";
            case INVALID_TIMESTAMP ->
                "a timestamp (" + detail
                        + "). Raise its message.timestamp.before.max.ms or message.timestamp.after.max.ms";
            case INVALID_RECORD ->
                "a record (" + detail + "). A record without a key needs a cleanup.policy without compact";
            default -> null;
        };
        return new TopicFailure(
                partition.topic(),
                partition.topicPartition()
                        + (cause == null ? ": " + detail : " refuses " + cause + ", and run the command again"));
    }
}
