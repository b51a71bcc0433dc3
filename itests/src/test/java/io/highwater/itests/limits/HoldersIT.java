package io.highwater.itests.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.itests.limits.Holders.Manner;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Scrape;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever clients hold, and however they hold it, other clients keep their connections and their writes. The node has
 * 1,024 files, and nearly as many partitions. One limit covers the files and the mappings of segments.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class HoldersIT {
    private static final String WIDE = "wide";
    private static final String OTHER = "other";
    private static final String EMPTY = "empty";
    private static final int PARTITIONS = 900;
    private static final int BYSTANDERS = 50;
    private static final int READERS = 300;
    private static final int UPLOAD_BYTES = 4 << 20;

    private final List<RawConnection> bystanders = new ArrayList<>();
    private ProcessCluster cluster;
    private NodeProcess node;
    private SSLSocketFactory tls;
    private Admin admin;
    private int turn;
    private long slowestWriteMs;

    enum Held {
        REQUESTS,
        RESPONSES,
        FRAMES,
        SEGMENTS
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        TestCertificate key = new TestCertificates(Files.createDirectory(directory.resolve("keys"))).issue("node");
        tls = key.trustingContext().getSocketFactory();
        cluster = ProcessCluster.in(directory)
                .listeners("CLIENTS", "TLS")
                .http()
                .javaOptions("-Xmx256m", "-XX:+ExitOnOutOfMemoryError")
                .build();
        node = cluster.node(1);
        node.addSettings(key.pemSettings());
        node.addSettings(
                "listener.security.protocol.map=CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT,TLS:SSL",
                "inter.broker.listener.name=CLIENTS",
                "offsets.topic.replication.factor=1",
                "offsets.topic.num.partitions=1",
                "socket.send.buffer.bytes=8192",
                "socket.listen.backlog.size=500");
        node.limitOpenFiles(1_024);
        node.start();
        node.awaitServing();
        admin = Admin.create(Map.of("bootstrap.servers", node.address()));
        admin.createTopics(List.of(
                        new NewTopic(WIDE, PARTITIONS, (short) 1),
                        new NewTopic(OTHER, 1, (short) 1),
                        new NewTopic(EMPTY, 1, (short) 1)))
                .all()
                .get();
        for (int i = 0; i < BYSTANDERS; i++) {
            boolean usesTls = i % 2 == 1;
            bystanders.add(new RawConnection(usesTls ? tls.createSocket() : new Socket(), port(usesTls)));
            write(bystanders.getLast(), OTHER, 0, 100); // a connection without a handshake would time out
        }
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int index = 0; index < PARTITIONS; index++) {
            write(bystanders.getFirst(), WIDE, index, 100_000);
            offsets.put(new TopicPartition(WIDE, index), new OffsetAndMetadata(0, "x".repeat(4_000)));
            if (offsets.size() == 100) {
                admin.alterConsumerGroupOffsets(WIDE, Map.copyOf(offsets)).all().get();
                offsets.clear();
            }
        }
    }

    @AfterAll
    void stop() throws IOException {
        for (RawConnection each : bystanders) {
            each.close();
        }
        admin.close();
        cluster.close();
    }

    /** All, or only those of {@code -Dhighwater.held=SEGMENTS}. */
    static Stream<Arguments> ways() {
        return Stream.of(Held.values())
                .filter(held ->
                        System.getProperty("highwater.held", held.name()).equals(held.name()))
                .flatMap(held -> Stream.of(Manner.values())
                        .flatMap(manner -> Stream.of(false, true).map(usesTls -> Arguments.of(held, manner, usesTls))));
    }

    @ParameterizedTest(name = "{0}, {1}, TLS: {2}")
    @MethodSource("ways")
    @Timeout(300)
    void aBystanderLosesNoConnectionAndNoWrite(Held held, Manner manner, boolean usesTls) throws Exception {
        slowestWriteMs = 0;
        double shortagesBefore = shortages(held);
        try (Holders holders = new Holders(port(usesTls), usesTls ? tls : null, manner)) {
            add(holders, held);
            await("the holders have all that they can get")
                    .atMost(Duration.ofSeconds(90))
                    .pollInSameThread()
                    .until(() -> {
                        writeSmallRecords();
                        return held == Held.SEGMENTS
                                ? holders.answered() == READERS
                                : shortages(held) > shortagesBefore;
                    });

            writeSmallRecords();
            long offset = write(bystanders.getFirst(), OTHER, 0, 100_000);
            admin.createTopics(List.of(new NewTopic("new-" + turn, 1, (short) 1)))
                    .all()
                    .get();
            await("a bystander reads").atMost(Duration.ofSeconds(90)).until(() -> canRead(offset));
        } finally {
            System.out.printf("%s, %s, TLS %s: the slowest write took %d ms%n", held, manner, usesTls, slowestWriteMs);
        }

        writeSmallRecords();
        assertThat(node.console()).doesNotContain("Too many open files", "OutOfMemoryError");
    }

    private void add(Holders holders, Held held) {
        switch (held) {
            case SEGMENTS -> {
                for (int i = 0; i < READERS; i++) {
                    IntStream indexes = i < 2 ? IntStream.range(0, PARTITIONS) : IntStream.range(3 * i, 3 * i + 3);
                    holders.add(RawConnection.frame(fetch(WIDE, indexes, 0), 11), 0);
                }
            }
            case FRAMES -> {
                ByteBuffer upload = RawConnection.frame(produce(OTHER, 0, UPLOAD_BYTES), 8);
                IntStream.range(0, 48).forEach(i -> holders.add(upload, 1 << 20));
            }
            case REQUESTS -> {
                var waits = fetch(EMPTY, IntStream.range(0, 9_000), 0)
                        .setMaxWaitMs(3_600_000)
                        .setMinBytes(1 << 30);
                IntStream.range(0, 30).forEach(i -> holders.add(RawConnection.frame(waits, 11), 0));
            }
            case RESPONSES -> {
                var allOffsets = new OffsetFetchRequestData().setGroupId(WIDE).setTopics(null);
                IntStream.range(0, 30).forEach(i -> holders.add(RawConnection.frame(allOffsets, 5), 0));
            }
        }
    }

    /** Each into another partition, whose segment may be closed. */
    private void writeSmallRecords() throws IOException {
        for (RawConnection each : bystanders) {
            write(each, WIDE, turn++ % PARTITIONS, 100);
        }
    }

    private long write(RawConnection connection, String topic, int index, int bytes) throws IOException {
        long startNanos = System.nanoTime();
        ProduceResponseData response = connection.call(produce(topic, index, bytes), 8);
        slowestWriteMs = Math.max(slowestWriteMs, (System.nanoTime() - startNanos) / 1_000_000);
        assertThat(response).as("the response on a bystander's connection").isNotNull();
        var result = response.responses().iterator().next().partitionResponses().getFirst();
        assertThat(Errors.forCode(result.errorCode())).isEqualTo(Errors.NONE);
        return result.baseOffset();
    }

    private boolean canRead(long offset) throws IOException {
        FetchResponseData response = bystanders.getLast().call(fetch(OTHER, IntStream.of(0), offset), 11);
        return response.responses().getFirst().partitions().getFirst().records().sizeInBytes() > 0;
    }

    private static ProduceRequestData produce(String topic, int index, int bytes) {
        var records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[bytes]));
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(index)
                                .setRecords(records))));
        return request;
    }

    private static FetchRequestData fetch(String topic, IntStream indexes, long offset) {
        var partitions = indexes.mapToObj(index -> new FetchRequestData.FetchPartition()
                        .setPartition(index)
                        .setFetchOffset(offset)
                        .setPartitionMaxBytes(1 << 20))
                .toList();
        return new FetchRequestData()
                .setReplicaId(-1)
                .setMaxWaitMs(500)
                .setMinBytes(1)
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(partitions)));
    }

    private double shortages(Held held) throws Exception {
        String pool = held.name().toLowerCase(Locale.ROOT);
        return held == Held.SEGMENTS
                ? 0
                : Scrape.at(node.port(ProcessCluster.HTTP))
                        .value("highwater_memory_pool_shortages_total{pool=\"" + pool + "\"}");
    }

    private int port(boolean usesTls) {
        return node.port(usesTls ? "TLS" : "CLIENTS");
    }
}
