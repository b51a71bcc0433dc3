package io.highwater.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.Requests;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.metrics.TrafficMetrics;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RemoteLogs;
import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.highwater.wire.frame.LeasedRecords;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Fetches of records that are only in the store, which the test plays. */
class RemoteFetchTest {
    private static final int STORE_WAIT_MS = 500;
    private static final int PARTITIONS = RemoteReads.MAX_PARTITIONS + 1;
    private static final MemoryRecords OLD = Batches.of(0, "old");

    private final List<Read> reads = new ArrayList<>();
    private boolean isCached;
    private TestNode node;
    private TopicView topic;
    private FetchHandler handler;

    private record Read(
            long upperBound, CompletableFuture<Optional<RemoteLogs.Records>> result, AtomicInteger releases) {
        void deliver() {
            result.complete(
                    Optional.of(new RemoteLogs.Records(OLD.buffer(), null, bytes -> {}, releases::incrementAndGet)));
        }
    }

    private final class Store implements RemoteLogs {
        @Override
        public CompletableFuture<Optional<Records>> read(
                TopicIdPartition id, SharedLog log, FetchSpec spec, long upperBound, boolean isOptional) {
            Read read = new Read(upperBound, new CompletableFuture<>(), new AtomicInteger());
            reads.add(read);
            if (isCached) {
                read.deliver();
            }
            return read.result;
        }

        @Override
        public int maxWaitMs() {
            return STORE_WAIT_MS;
        }
    }

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        node = new TestNode(new Store(), directory);
        topic = node.create("t", PARTITIONS);
        node.configure("t", Map.of("remote.storage.enable", "true", "local.retention.bytes", "0"));
        node.awaitWork();
        handler = new FetchHandler(
                new FetchServices(
                        node.partitions,
                        node::image,
                        node.clock,
                        node.disk,
                        new AbortSearches(new LongWork(MemoryBudget.ofProcess(Clock.SYSTEM)), node.disk),
                        () -> 50_000_000,
                        ReadReplicas.leadersOnly(),
                        node.noThrottle(),
                        new TrafficMetrics(),
                        new Metrics(1, TestMetrics.USUAL).waits(),
                        () -> Runnable::run),
                new FetchSessions(
                        10, MemoryBudget.ofProcess(Clock.SYSTEM).pool(Pool.FETCH_SESSIONS), node.clock::monotonicMs),
                new FollowerLinks());
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({"0,0", "0,10000", "1,0"})
    void aFetchThatWouldNotWaitForNewRecordsWaitsForTheStore(int minBytes, int maxWaitMs) throws Exception {
        moveToStore(0, batch());
        var response = fetch(request(1).setMinBytes(minBytes).setMaxWaitMs(maxWaitMs));
        node.clock.advance(STORE_WAIT_MS - 1);
        assertThat(response.isComplete()).isFalse();

        reads.get(0).deliver();

        assertThat(sizes(response)).containsExactly(OLD.sizeInBytes());
        assertThat(reads).hasSize(1);
    }

    @Test
    void theMemoryOfARemoteReadGoesBackWhenItsResponseIsWrittenOrWasSentWithoutIt() throws Exception {
        moveToStore(0, batch());
        moveToStore(1, batch());
        var answer = fetch(request(2));
        reads.get(0).deliver();
        FetchResponseData response = answer.await(1, TimeUnit.MINUTES);
        assertThat(reads.get(0).releases()).hasValue(0);

        LeasedRecords.releaseAll(response);
        reads.get(1).deliver();

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(reads)
                        .extracting(read -> read.releases().get())
                        .containsExactly(1, 1));
    }

    /** A follower can be in this state: another replica has copied the segment, and the marker is not here yet. */
    @Test
    void readCommittedEndsAtTheLastStableOffset() throws Exception {
        moveToStore(0, batch(), Batches.transactional(node.clock.wallMs(), 7, 0, "open"), batch());

        var committed = fetch(request(1).setIsolationLevel(IsolationLevel.READ_COMMITTED.id()));
        var uncommitted = fetch(request(1));
        reads.forEach(Read::deliver);

        assertThat(reads).extracting(Read::upperBound).containsExactly(1L, 3L);
        assertThat(sizes(committed)).isEqualTo(sizes(uncommitted));
    }

    @Test
    void aStoreThatHangsGivesNoErrorAndDelaysNeitherWritersNorReadersOfTheTail() throws Exception {
        moveToStore(0, batch());
        var old = fetch(request(1));

        produce(1, batch());
        produce(0, batch());
        FetchRequestData tail = request(1);
        tail.topics().get(0).partitions().get(0).setFetchOffset(1);
        assertThat(sizes(fetch(tail))).containsExactly(batch().sizeInBytes());
        assertThat(sizes(fetch(request(2)))).containsExactly(0, batch().sizeInBytes());
        assertThat(old.isComplete()).isFalse();

        node.clock.advance(STORE_WAIT_MS);

        assertThat(sizes(old)).containsExactly(0);
    }

    /** KAFKA-19763 and KAFKA-19795. */
    @Test
    void parallelReadsAreLimitedAndTogetherStayWithinTheResponse() throws Exception {
        for (int index = 0; index < PARTITIONS; index++) {
            moveToStore(index, batch());
        }
        var late = fetch(request(PARTITIONS));
        assertThat(reads).hasSize(RemoteReads.MAX_PARTITIONS);
        node.clock.advance(STORE_WAIT_MS);
        assertThat(sizes(late)).containsOnly(0);

        isCached = true;
        var response = fetch(request(PARTITIONS).setMaxBytes(3 * OLD.sizeInBytes() - 1));

        assertThat(sizes(response)).filteredOn(size -> size > 0).containsExactly(OLD.sizeInBytes(), OLD.sizeInBytes());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void eachPartitionGetsItsOwnReadWhileAnotherBeginsToRest(int delivered) throws Exception {
        moveToStore(1, batch());
        moveToStore(2, batch());
        int sessionId = fetch(request(1).setSessionEpoch(0).setMaxWaitMs(0))
                .await(1, TimeUnit.MINUTES)
                .sessionId();
        var answer = fetch(request(3).setSessionId(sessionId).setSessionEpoch(1));

        reads.get(delivered - 1).deliver();

        FetchResponseData response = answer.await(1, TimeUnit.MINUTES);
        assertThat(response.responses().get(0).partitions())
                .filteredOn(each -> each.records().sizeInBytes() > 0)
                .extracting(PartitionData::partitionIndex)
                .containsExactly(delivered);
        assertThat(reads).hasSize(2);
        LeasedRecords.releaseAll(response);
    }

    private MemoryRecords batch() {
        return Batches.of(node.clock.wallMs(), "a");
    }

    private Partition partition(int index) {
        return Objects.requireNonNull(node.partitions.lookup("t", index).partition());
    }

    private void produce(int index, MemoryRecords records) throws TimeoutException {
        assertThat(partition(index)
                        .leaderSide()
                        .produce(records, VerificationGuards.ANY, (short) -1, 1_000, ValidationBudget.unbounded())
                        .await(1, TimeUnit.MINUTES)
                        .error())
                .isEqualTo(Errors.NONE);
    }

    private void moveToStore(int index, MemoryRecords... batches) throws TimeoutException {
        for (MemoryRecords records : batches) {
            produce(index, records);
        }
        Partition partition = partition(index);
        partition.maintenance().retain(); // rolls
        partition.remote().onCopied(batches.length, partition.log().epochs());
        partition.maintenance().retain();
        assertThat(partition.log().localStartOffset()).isEqualTo(batches.length);
    }

    /** For offset 0 of the first partitions. */
    private FetchRequestData request(int partitions) {
        FetchTopic wanted = new FetchTopic().setTopicId(topic.id());
        for (int index = 0; index < partitions; index++) {
            wanted.partitions().add(new FetchPartition().setPartition(index).setPartitionMaxBytes(1 << 20));
        }
        return new FetchRequestData().setMinBytes(1).setMaxWaitMs(10_000).setTopics(List.of(wanted));
    }

    private Future<FetchResponseData> fetch(FetchRequestData request) {
        return handler.handle(Requests.request(ApiKeys.FETCH, 17, request), request)
                .map(FetchResponseData.class::cast);
    }

    /** The bytes of each partition, none of which may have an error. The clock stands, so no deadline ends the wait. */
    private static List<Integer> sizes(Future<FetchResponseData> answer) throws TimeoutException {
        FetchResponseData response = answer.await(1, TimeUnit.MINUTES);
        List<PartitionData> partitions = response.responses().get(0).partitions();
        List<Integer> sizes =
                partitions.stream().map(each -> each.records().sizeInBytes()).toList();
        LeasedRecords.releaseAll(response);
        assertThat(partitions).extracting(PartitionData::errorCode).containsOnly(Errors.NONE.code());
        return sizes;
    }
}
