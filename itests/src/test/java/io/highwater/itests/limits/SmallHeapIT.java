package io.highwater.itests.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.share.ShareGroups;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A process with the heap of the smallest container, and a limit of the state that is far too high for it. */
@Tag("measure")
class SmallHeapIT {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private static final Map<TopicPartition, OffsetAndMetadata> LARGE =
            Map.of(PARTITION, new OffsetAndMetadata(0, "x".repeat(4_000)));

    private NodeProcess node;

    @BeforeEach
    void configure(@TempDir Path directory) {
        node = ProcessCluster.in(directory)
                .javaOptions("-Xmx42m", "-XX:+ExitOnOutOfMemoryError")
                .settings("offsets.topic.replication.factor=1", "highwater.state.max.bytes=1000000000")
                .build()
                .node(1);
        node.install(Program.HIGHWATER, withoutLibrariesOfTests());
    }

    /** The directories of their jars would take 2 MiB of the heap, which no real node loses. */
    private static String withoutLibrariesOfTests() {
        return Stream.of(Program.HIGHWATER.classPath().split(File.pathSeparator, -1))
                .filter(entry -> !new File(entry)
                        .getName()
                        .matches("(byte-buddy|bc(prov|pkix|util)|assertj|junit|kafka-streams)-.*"))
                .collect(Collectors.joining(File.pathSeparator));
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void largeGroupsAreRefusedInTimeAndLoadedAfterAKill() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.address()))) {
            node.start();
            node.awaitServing();
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1)))
                    .all()
                    .get();

            assertThatThrownBy(() -> {
                        for (int i = 0; i < 20_000; i++) {
                            admin.alterConsumerGroupOffsets("group-" + i, LARGE)
                                    .all()
                                    .get();
                        }
                    })
                    .hasCauseInstanceOf(PolicyViolationException.class);
            assertThat(node.console()).contains("heap is almost full");

            int groups = admin.listGroups().all().get().size();
            node.kill();
            node.start();
            admin.alterConsumerGroupOffsets("group-0", LARGE).all().get();
            await().untilAsserted(
                            () -> assertThat(admin.listGroups().all().get()).hasSize(groups));
        }
    }

    @Test
    void longTextsOfIdleConnectionsAndOfSettingsDoNotFillTheHeap() throws Exception {
        String longText = "x".repeat(32_000);
        List<Socket> idle = new ArrayList<>();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.address()))) {
            node.start();
            node.awaitServing();
            for (int i = 0; i < 400; i++) {
                idle.add(introducedAs(longText + i));
            }

            var change = List.of(new AlterConfigOp(
                    new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET));
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 2_000; i++) {
                            var group = new ConfigResource(ConfigResource.Type.GROUP, longText + i);
                            admin.incrementalAlterConfigs(Map.of(group, change))
                                    .all()
                                    .get();
                        }
                    })
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("settings of groups");
            admin.createTopics(List.of(new NewTopic(PARTITION.topic(), 1, (short) 1)))
                    .all()
                    .get();
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void recordsThatInflateBeyondTheHeapFailOnlyTheirOwnWriteOrCompaction() throws Exception {
        String servers = node.address();
        Map<String, String> compacted =
                Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0");
        Map<String, String> large =
                Map.of("compression.type", "gzip", "max.request.size", "100000000", "buffer.memory", "100000000");
        String huge = "0".repeat(50 << 20);
        List<Header> headers = Collections.nCopies(500_000, new RecordHeader("", null));
        node.addSettings("log.cleaner.backoff.ms=100");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            node.start();
            node.awaitServing();
            admin.createTopics(List.of(
                            new NewTopic("plain", 1, (short) 1).configs(Map.of("compression.type", "uncompressed")),
                            new NewTopic("compacted", 2, (short) 1).configs(compacted)))
                    .all()
                    .get();

            try (var producer = Clients.producer(servers, large)) {
                assertThatThrownBy(() -> producer.send(new ProducerRecord<>("plain", huge))
                                .get(1, TimeUnit.MINUTES))
                        .hasCauseInstanceOf(RecordTooLargeException.class);
                producer.send(new ProducerRecord<>("compacted", 0, 1L, "key", huge))
                        .get();
                producer.send(new ProducerRecord<>("compacted", 1, 1L, "key", "value", headers))
                        .get();
                producer.send(new ProducerRecord<>("compacted", 0, "key", "later"))
                        .get();
                producer.send(new ProducerRecord<>("compacted", 1, "key", "later"))
                        .get();

                await().atMost(Duration.ofSeconds(90))
                        .untilAsserted(() -> assertThat(node.console().lines())
                                .filteredOn(line -> line.contains("a fifth of the max heap"))
                                .hasSizeGreaterThanOrEqualTo(2));
                producer.send(new ProducerRecord<>("plain", "small")).get();
            }
        }
    }

    /** In many ordinary batches, or in one huge one. */
    @ParameterizedTest
    @CsvSource({"50, 2000", "1, 100000"})
    void shareGroupsThatReleaseEverySecondRecordStopNoOtherGroup(int partitions, int records) throws Exception {
        String servers = node.address();
        Map<String, String> oneBatch = Map.of(
                "compression.type",
                "gzip",
                "batch.size",
                "2000000",
                "linger.ms",
                "60000",
                "buffer.memory",
                "200000000");
        List<KafkaShareConsumer<String, String>> releasing = new ArrayList<>();
        node.addSettings("""
                highwater.state.max.bytes=-1
                share.coordinator.state.topic.replication.factor=1
                share.coordinator.state.topic.min.isr=1
                share.coordinator.state.topic.num.partitions=2
                offsets.topic.num.partitions=2
                group.share.min.heartbeat.interval.ms=200
                group.share.heartbeat.interval.ms=200
                """);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            node.start();
            node.awaitServing();
            // Its records have an old timestamp, so retention would delete them in a slow run.
            NewTopic jobs = new NewTopic("jobs", partitions, (short) 1).configs(Map.of("retention.ms", "-1"));
            admin.createTopics(List.of(jobs, new NewTopic("few", 1, (short) 1)))
                    .all()
                    .get();
            try (var producer = Clients.producer(servers, oneBatch)) {
                for (int i = 0; i < partitions * records; i++) {
                    var unused = producer.send(new ProducerRecord<>("jobs", i % partitions, 1L, null, ""));
                }
                for (int i = 0; i < 200; i++) {
                    var unused = producer.send(new ProducerRecord<>("few", ""));
                }
            }
            for (int i = 0; i < 4; i++) {
                var consumer = shareConsumer(admin, "releasing-" + i, "jobs");
                releasing.add(consumer);
                ShareGroups.consume(
                        consumer,
                        1,
                        record -> record.offset() % 2 == 0 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
            }

            try (var bystander = shareConsumer(admin, "bystander", "few")) {
                assertThat(ShareGroups.consume(bystander, 200, record -> AcknowledgeType.ACCEPT))
                        .hasSize(200);
            }
            assertThat(node.isRunning()).as(node.console()).isTrue();
        } finally {
            releasing.forEach(consumer -> consumer.close(Duration.ZERO));
        }
    }

    private KafkaShareConsumer<String, String> shareConsumer(Admin admin, String group, String topic) throws Exception {
        ShareGroups.configure(admin, group, Map.of("share.auto.offset.reset", "earliest"));
        return ShareGroups.consumer(node.address(), group, topic, Map.of("max.poll.records", "1000000"));
    }

    private Socket introducedAs(String text) throws IOException {
        short version = 3;
        RequestHeader header = new RequestHeader(ApiKeys.API_VERSIONS, version, text, 1);
        var body = new ApiVersionsRequestData().setClientSoftwareName(text).setClientSoftwareVersion(text);
        ByteBuffer request = RequestUtils.serialize(header.data(), header.headerVersion(), body, version);
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port("PLAINTEXT"));
        socket.setTcpNoDelay(true);
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + request.remaining())
                        .putInt(request.remaining())
                        .put(request)
                        .array());
        assertThat(new DataInputStream(socket.getInputStream()).readInt()).isPositive();
        return socket;
    }
}
