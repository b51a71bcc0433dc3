package io.highwater.console.records;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.highwater.broker.peer.PeerRequest;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.wire.frame.FrameDecoder;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.Future;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.utils.Utils;

/** The leaders of one topic, with logs in memory. Broker N leads partition N. */
final class MemoryLeaders implements LeaderReads.Sender {
    private static final Uuid ID = new Uuid(7, 7);

    final List<Log> logs = new ArrayList<>();
    long fetchedBytes;
    Runnable beforeFetch = () -> {};

    static final class Log {
        /** By their last offsets. */
        final NavigableMap<Long, MemoryRecords> batches = new TreeMap<>();

        /** By the offsets of their markers. */
        final NavigableMap<Long, AbortedTransaction> aborted = new TreeMap<>();

        /** The first offset of each producer's open transaction. */
        final Map<Long, Long> open = new HashMap<>();

        long start;
        long end;
        int batchesPerFetch = Integer.MAX_VALUE;
        long tooLargeAt = -1;
        boolean isDead;
        Errors fetchError = Errors.NONE;

        void append(CompressionType codec, SimpleRecord... records) {
            add(MemoryRecords.withRecords(end, Compression.of(codec).build(), records));
        }

        void appendInTransaction(long producer) {
            open.putIfAbsent(producer, end);
            add(MemoryRecords.withTransactionalRecords(
                    end, Compression.NONE, producer, (short) 0, 0, 0, new SimpleRecord(new byte[1])));
        }

        void endTransaction(long producer, ControlRecordType type) {
            Long first = open.remove(producer);
            if (first != null && type == ControlRecordType.ABORT) {
                aborted.put(
                        end, new AbortedTransaction().setProducerId(producer).setFirstOffset(first));
            }
            add(MemoryRecords.withEndTransactionMarker(
                    end, 0, 0, producer, (short) 0, new EndTransactionMarker(type, 0)));
        }

        void add(MemoryRecords batch) {
            end = batch.firstBatch().nextOffset();
            batches.put(end - 1, batch);
        }

        long lastStable() {
            return open.values().stream().min(Long::compare).orElse(end);
        }
    }

    Log addPartition() {
        Log log = new Log();
        logs.add(log);
        return log;
    }

    TopicView topic() {
        List<Integer> none = List.of();
        return new TopicView(
                "t",
                ID,
                IntStream.range(0, logs.size())
                        .mapToObj(i -> new PartitionView(
                                "t", ID, i, i, 0, 0, none, none, none, none, none, none, List.of(), false))
                        .toList());
    }

    @Override
    public <T> Future<T> send(int broker, PeerRequest<T> request) {
        try {
            if (logs.get(broker).isDead) {
                throw new IOException("the connection was closed");
            }
            ApiMessage response = request.body() instanceof FetchRequestData fetch
                    ? fetch(broker, fetch, request.memory())
                    : request.body() instanceof DescribeProducersRequestData
                            ? producers(broker)
                            : list(broker, (ListOffsetsRequestData) request.body());
            return Future.succeededFuture(request.reader().apply(response));
        } catch (IOException e) {
            return Future.failedFuture(e);
        }
    }

    private ApiMessage producers(int partition) {
        var one = new DescribeProducersResponseData.PartitionResponse().setPartitionIndex(partition);
        logs.get(partition)
                .open
                .forEach((producer, first) -> one.activeProducers()
                        .add(new DescribeProducersResponseData.ProducerState()
                                .setProducerId(producer)
                                .setCurrentTxnStartOffset(first)));
        var response = new DescribeProducersResponseData();
        response.topics()
                .add(new DescribeProducersResponseData.TopicResponse()
                        .setName("t")
                        .setPartitions(List.of(one)));
        return response;
    }

    private ApiMessage list(int partition, ListOffsetsRequestData request) {
        Log log = logs.get(partition);
        boolean wantsStart =
                request.topics().get(0).partitions().get(0).timestamp() == ListOffsetsRequest.EARLIEST_TIMESTAMP;
        var one = new ListOffsetsPartitionResponse()
                .setPartitionIndex(partition)
                .setOffset(
                        wantsStart
                                ? log.start
                                : request.isolationLevel() == IsolationLevel.READ_COMMITTED.id()
                                        ? log.lastStable()
                                        : log.end);
        return new ListOffsetsResponseData()
                .setTopics(List.of(new ListOffsetsResponseData.ListOffsetsTopicResponse()
                        .setName("t")
                        .setPartitions(List.of(one))));
    }

    private ApiMessage fetch(int partition, FetchRequestData request, IntFunction<ByteBuffer> memory)
            throws IOException {
        beforeFetch.run();
        Log log = logs.get(partition);
        long offset = request.topics().get(0).partitions().get(0).fetchOffset();
        if (offset == log.tooLargeAt) {
            throw new IOException(
                    catchThrowable(() -> new EmbeddedChannel(new FrameDecoder(100, (size, isWhole, first) -> true))
                            .writeInbound(Unpooled.copyInt(101))));
        }
        boolean isCommitted = request.isolationLevel() == IsolationLevel.READ_COMMITTED.id();
        long bound = log.tooLargeAt > offset ? log.tooLargeAt : isCommitted ? log.lastStable() : log.end;
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        // As Kafka does, this cuts the last batch unless it is the first.
        log.batches.subMap(offset, Math.max(offset, bound)).values().stream()
                .limit(log.batchesPerFetch)
                .takeWhile(each -> bytes.size() < request.maxBytes())
                .map(each -> Utils.toArray(each.buffer()))
                .forEach(each -> bytes.write(
                        each,
                        0,
                        bytes.size() == 0 ? each.length : Math.min(each.length, request.maxBytes() - bytes.size())));
        fetchedBytes += bytes.size();
        var one = new PartitionData()
                .setPartitionIndex(partition)
                .setErrorCode((offset < log.start ? Errors.OFFSET_OUT_OF_RANGE : log.fetchError).code())
                .setHighWatermark(log.end)
                .setLastStableOffset(log.lastStable())
                .setAbortedTransactions(
                        isCommitted ? List.copyOf(log.aborted.tailMap(offset).values()) : null)
                .setRecords(MemoryRecords.readableRecords(
                        memory.apply(bytes.size()).put(bytes.toByteArray()).flip()));
        return new FetchResponseData()
                .setResponses(List.of(new FetchResponseData.FetchableTopicResponse()
                        .setTopicId(ID)
                        .setPartitions(List.of(one))));
    }
}
