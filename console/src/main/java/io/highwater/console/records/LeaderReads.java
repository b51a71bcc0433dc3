package io.highwater.console.records;

import io.highwater.broker.peer.FetchedBatch;
import io.highwater.broker.peer.PeerRequest;
import io.highwater.controlplane.PartitionView;
import io.highwater.text.Phrases;
import io.highwater.wire.frame.FrameException;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Asks the leaders of partitions as a consumer does, and waits for them. For one step of a search, on its thread. */
final class LeaderReads {
    /** Small, because an event loop that also serves clients copies each response. A larger batch still comes whole. */
    static final int FETCH_BYTES = 256 << 10;

    private static final int MAX_WAIT_SECONDS = 10;

    /** Sends a request to a broker. */
    interface Sender {
        <T> Future<T> send(int brokerId, PeerRequest<T> request);
    }

    /** The batch at the wanted offset is larger than a response may be. */
    static final class LargeBatchException extends IOException {
        private static final long serialVersionUID = 1L;

        LargeBatchException() {
            super("the batch has over " + (RecordSearches.maxBatchBytes() >> 20) + " MiB");
        }
    }

    /** Used for one fetch after the other: a new one each time would make the collector pause the node's clients. */
    private static final class FetchBuffer {
        private ByteBuffer bytes = ByteBuffer.allocate(0);

        ByteBuffer take(int sizeBytes) {
            bytes = bytes.capacity() < sizeBytes ? ByteBuffer.allocate(sizeBytes + sizeBytes / 8) : bytes.clear();
            return bytes;
        }
    }

    private record Listing(int leader, long timestamp, IsolationLevel isolation) {}

    private final Sender sender;
    private final List<PartitionView> partitions;
    private final Map<Listing, Map<TopicPartition, ListOffsetsPartitionResponse>> listed = new HashMap<>();

    /** The first offset of each open transaction, by partition and producer. */
    private final Map<Integer, Map<Long, Long>> open = new HashMap<>();

    /** A broker that has failed is not asked again in this step. */
    private final Map<Integer, IOException> failed = new HashMap<>();

    private FetchBuffer buffer = new FetchBuffer();

    /** Offsets are listed for all these partitions of a leader at once. */
    LeaderReads(Sender sender, List<PartitionView> partitions) {
        this.sender = sender;
        this.partitions = partitions;
        failed.put(PartitionView.NO_LEADER, new IOException("the partition has no leader"));
    }

    /** The answer of ListOffsets: -1 if no record is as new as that. */
    long offset(PartitionView partition, long timestamp) throws IOException {
        return offset(partition, new Listing(partition.leader(), timestamp, IsolationLevel.READ_UNCOMMITTED));
    }

    /** It is not newer than the high watermark that {@link #offset} gives afterwards. */
    long lastStableOffset(PartitionView partition) throws IOException {
        long latest = ListOffsetsRequest.LATEST_TIMESTAMP;
        var stable = new Listing(partition.leader(), latest, IsolationLevel.READ_COMMITTED);
        if (!listed.containsKey(stable)) {
            listed.remove(new Listing(partition.leader(), latest, IsolationLevel.READ_UNCOMMITTED));
        }
        return offset(partition, stable);
    }

    private long offset(PartitionView partition, Listing listing) throws IOException {
        int leader = listing.leader;
        var found = listed.get(listing);
        if (found == null) {
            Map<TopicPartition, Integer> led = partitions.stream()
                    .filter(each -> each.leader() == leader)
                    .collect(Collectors.toMap(PartitionView::topicPartition, each -> -1));
            var request = PeerRequest.listOffsets(ListOffsetsRequest.CONSUMER_REPLICA_ID, led, listing.timestamp);
            ((ListOffsetsRequestData) request.body()).setIsolationLevel(listing.isolation.id());
            found = ask(leader, request);
            listed.put(listing, found);
        }
        ListOffsetsPartitionResponse one = found.get(partition.topicPartition());
        if (one == null) {
            throw problem(leader, "its response lacks the partition");
        }
        check(leader, one.errorCode());
        return one.offset();
    }

    /** Whether the leader says that the transaction of this record is open. */
    boolean isOpen(PartitionView partition, long producerId, long offset) throws IOException {
        Map<Long, Long> firstOffsets = open.get(partition.index());
        if (firstOffsets == null) {
            firstOffsets = openTransactions(partition);
            open.put(partition.index(), firstOffsets);
        }
        return firstOffsets.getOrDefault(producerId, Long.MAX_VALUE) <= offset;
    }

    private Map<Long, Long> openTransactions(PartitionView partition) throws IOException {
        var body = new DescribeProducersRequestData();
        body.topics()
                .add(new DescribeProducersRequestData.TopicRequest()
                        .setName(partition.topic())
                        .setPartitionIndexes(List.of(partition.index())));
        try {
            return ask(partition.leader(), PeerRequest.of(body, DescribeProducersResponseData.class)).topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .flatMap(one -> one.activeProducers().stream())
                    .filter(each -> each.currentTxnStartOffset() >= 0)
                    .collect(Collectors.toMap(each -> each.producerId(), each -> each.currentTxnStartOffset()));
        } catch (LargeBatchException tooManyProducers) {
            return Map.of(); // the log tells the same, more slowly
        }
    }

    /** At least one batch, from an offset below the high watermark. They are valid until the next fetch. */
    List<FetchedBatch> fetch(PartitionView partition, long offset, SearchCursor.Moment moment) throws IOException {
        // Only read_committed gets the list of aborted transactions, but it ends at the first open one.
        PartitionData data =
                offset < moment.stableOffset() ? fetch(partition, offset, IsolationLevel.READ_COMMITTED) : null;
        List<FetchedBatch> batches = data != null && offset < data.lastStableOffset()
                ? FetchedBatch.of(data, moment.stableOffset(), moment.highWatermark())
                : FetchedBatch.of(fetch(partition, offset, IsolationLevel.READ_UNCOMMITTED), 0, moment.highWatermark());
        if (batches.isEmpty() || batches.get(batches.size() - 1).endOffset() <= offset) {
            throw problem(partition.leader(), "it has sent nothing from offset " + offset + " on");
        }
        return batches;
    }

    private PartitionData fetch(PartitionView partition, long offset, IsolationLevel isolation) throws IOException {
        var wanted = new FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(FETCH_BYTES);
        var request = PeerRequest.fetch(Map.of(partition.topicIdPartition(), wanted), FETCH_BYTES, 0, isolation);
        PartitionData data = fetchFrom(partition.leader(), request);
        return data.preferredReadReplica() < 0 ? data : fetchFrom(data.preferredReadReplica(), request);
    }

    private PartitionData fetchFrom(int broker, PeerRequest<Map<TopicIdPartition, PartitionData>> request)
            throws IOException {
        PartitionData data = ask(broker, request.into(buffer::take)).values().stream()
                .findAny()
                .orElseThrow(() -> problem(broker, "a quota holds the search back"));
        check(broker, data.errorCode());
        return data;
    }

    private <T> T ask(int broker, PeerRequest<T> request) throws IOException {
        IOException failure = failed.get(broker);
        if (failure != null) {
            throw failure;
        }
        try {
            return sender.send(broker, request)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            if (cause.getCause() instanceof FrameException frame && frame.reason() == FrameException.Reason.TOO_LONG) {
                throw new LargeBatchException();
            }
            failure = problem(broker, reason(cause));
        } catch (TimeoutException e) {
            failure = problem(broker, "it has not answered within " + MAX_WAIT_SECONDS + " s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            failure = problem(broker, "this broker is shutting down");
        }
        buffer = new FetchBuffer(); // a late response may still fill the old one
        failed.put(broker, failure);
        throw failure;
    }

    /** In place of the names of system calls. */
    private static String reason(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        boolean isOfSocket = failure.getCause() instanceof SocketException
                || failure.getCause() instanceof UnknownHostException
                || message.contains("(..) failed");
        return isOfSocket ? "it is down, or cannot be reached" : message;
    }

    private static void check(int broker, short errorCode) throws IOException {
        Errors error = Errors.forCode(errorCode);
        if (error != Errors.NONE) {
            throw problem(
                    broker,
                    switch (error) {
                        case TOPIC_AUTHORIZATION_FAILED -> "brokers that are not super users need Read on the topic";
                        case NOT_LEADER_OR_FOLLOWER, OFFSET_NOT_AVAILABLE -> "the partition is changing its leader";
                        case KAFKA_STORAGE_ERROR -> "the log is damaged, or its disk or remote store fails";
                        default -> error.message();
                    });
        }
    }

    private static IOException problem(int broker, String reason) {
        return new IOException("broker " + broker + " cannot be read from: " + Phrases.cut(reason));
    }
}
