package io.highwater.broker.replicas.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.limits.quota.ReplicationThrottle;
import io.highwater.broker.limits.quota.ThrottledCopies;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.ScriptedLeader;
import io.highwater.broker.peer.TestNetwork;
import io.highwater.broker.replicas.TestNode;
import io.highwater.broker.time.ManualClock;
import io.highwater.broker.time.SkippingClock;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.scheduling.Clock;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Fetchers of one broker, and a leader whose responses a test writes. */
abstract class FetchersFixture {
    static final int LEADER = 2;
    static final int OTHER_LEADER = 3;
    static final int SESSION = 77;
    static final long BROKER_EPOCH = 5;
    static final int EPOCH = 4;

    @TempDir
    Path directory;

    final Vertx vertx = Vertx.vertx();
    final SkippingClock clock = new SkippingClock();
    final TestNetwork network = new TestNetwork();
    final ManualClock rateClock = new ManualClock();
    final Map<String, String> throttledReplicas = new ConcurrentHashMap<>();
    final AtomicInteger checksBeforeRegistration = new AtomicInteger();
    volatile long bytesPerSecond = ReplicationThrottle.UNLIMITED;
    final AtomicBoolean failsOnce = new AtomicBoolean();
    final LiveConfig config = new LiveConfig(config(), Clock.SYSTEM);
    final MemoryPool memory = MemoryBudget.ofProcess(Clock.SYSTEM).pool(Pool.REPLICATION);
    TestNode node;
    ScriptedLeader leader;
    ReplicaFetchers fetchers;
    Uuid topicId;
    Partition partition;

    @BeforeEach
    void start() throws Exception {
        node = new TestNode(logDirectories());
        leader = new ScriptedLeader();
        startFetchers();
        topicId = node.create("orders", 1).id();
        partition = Objects.requireNonNull(node.partitions.lookup("orders", 0).partition());
    }

    Path[] logDirectories() {
        return new Path[] {directory};
    }

    static BrokerConfig config() {
        return BrokerConfig.of(settings());
    }

    static Map<String, String> settings() {
        return Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.listener.names", "CONTROLLER",
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "controller.quorum.bootstrap.servers", "127.0.0.1:9093",
                "replica.fetch.backoff.ms", "500");
    }

    final void startFetchers() {

        fetchers = new ReplicaFetchers(
                vertx,
                config,
                this::cluster,
                () -> checksBeforeRegistration.getAndDecrement() > 0 ? -1 : BROKER_EPOCH,
                new ReplicationThrottle(
                        TestNode.ID,
                        this::bytesPerSecond,
                        throttledReplicas::get,
                        ThrottledCopies.NONE,
                        11,
                        1_000,
                        rateClock),
                network.connector(vertx, config, this::cluster),
                memory,
                clock);
        node.listener = fetchers;
    }

    long bytesPerSecond() {
        if (failsOnce.getAndSet(false)) {
            throw new IllegalStateException("an error in this broker");
        }
        return bytesPerSecond;
    }

    @AfterEach
    void stop() throws Exception {
        fetchers.close();
        node.close();
        leader.close();
        network.close();
        vertx.close().await();
    }

    /** Follows the leader with another topic, so that the connection stays open. */
    void followWithAnotherTopic(Uuid others) {
        node.change(
                TestNode.view("others", others, 0, EPOCH, EPOCH, LEADER, List.of(TestNode.ID, LEADER), Uuid.ZERO_UUID));
    }

    /** Returns when the fetcher knows of it, so that a response that comes now leads to a request for it. */
    void follow(int leaderId, int epoch) {
        node.change(TestNode.view(
                "orders",
                topicId,
                0,
                epoch,
                epoch,
                leaderId,
                List.of(TestNode.ID, LEADER, OTHER_LEADER),
                Uuid.ZERO_UUID));
        awaitEventLoops();
    }

    void awaitEventLoops() {
        for (EventExecutor loop : ((VertxInternal) vertx).nettyEventLoopGroup()) {
            var unused = loop.submit(() -> {}).syncUninterruptibly();
        }
    }

    ClusterImage cluster() {
        Endpoint endpoint = new Endpoint("PLAINTEXT", SecurityProtocol.PLAINTEXT, TestNetwork.HOST, leader.port());
        BrokerView broker = new BrokerView(
                LEADER, 1, Uuid.randomUuid(), false, false, null, Map.of("PLAINTEXT", endpoint), List.of());
        return new ImageBuilder().broker(broker).feature("metadata.version", 33).build();
    }

    FetchPartition asked(FetchRequestData request) {
        assertThat(request.topics()).hasSize(1);
        assertThat(request.topics().get(0).topicId()).isEqualTo(topicId);
        return request.topics().get(0).partitions().get(0);
    }

    FetchResponseData answer(MemoryRecords records, long highWatermark) {
        return answer(topicId, records, highWatermark);
    }

    FetchResponseData answer(Uuid topic, MemoryRecords records, long highWatermark) {
        PartitionData data = new PartitionData()
                .setPartitionIndex(0)
                .setHighWatermark(highWatermark)
                .setLogStartOffset(0)
                .setRecords(records);
        return answer(topic, data);
    }

    FetchResponseData refused(Errors error) {
        return answer(new PartitionData()
                .setPartitionIndex(0)
                .setErrorCode(error.code())
                .setHighWatermark(-1)
                .setRecords(MemoryRecords.EMPTY));
    }

    FetchResponseData answer(PartitionData data) {
        return answer(topicId, data);
    }

    static FetchResponseData answer(Uuid topic, PartitionData data) {
        return new FetchResponseData()
                .setSessionId(SESSION)
                .setResponses(
                        List.of(new FetchableTopicResponse().setTopicId(topic).setPartitions(List.of(data))));
    }

    static MemoryRecords records(long baseOffset, String... values) {
        SimpleRecord[] records = Arrays.stream(values)
                .map(value -> new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)))
                .toArray(SimpleRecord[]::new);
        MemoryRecords made = MemoryRecords.withRecords(baseOffset, Compression.NONE, EPOCH, records);
        ByteBuffer copy =
                ByteBuffer.allocate(made.sizeInBytes()).put(made.buffer()).flip();
        return MemoryRecords.readableRecords(copy);
    }
}
