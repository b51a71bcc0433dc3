package io.highwater.itests.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.PartitionCondition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.kstream.Repartitioned;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka Streams deletes what it has read of a repartition topic. Brokers with default settings must free that room. */
@Tag("long")
class RepartitionOnSmallDisksIT {
    private static final int BROKERS = 3;
    private static final int DISK_BYTES = 16 << 20;

    /** Of what each input record becomes. */
    private static final int RECORD_BYTES = 64 << 10;

    private static final int RECORDS = 10 * DISK_BYTES / RECORD_BYTES;

    /** The application keeps up with its input: no broker can help if the unread records alone fill a disk. */
    private static final int MAX_UNREAD = DISK_BYTES / 5 / RECORD_BYTES;

    private static final String REPARTITION = "sizes-large-repartition";

    @TempDir
    Path directory;

    @Test
    void anApplicationThatRepartitionsTenTimesTheSizeOfTheDisksRunsToItsEnd() throws IOException {
        try (SmallDisks disks = new SmallDisks();
                HighwaterTestCluster cluster = startOn(disks)) {
            cluster.createTopic("input", 1);
            cluster.createTopic("output", 1);

            List<String> output = runToTheEnd(cluster);

            assertThat(output)
                    .isEqualTo(IntStream.range(0, RECORDS)
                            .mapToObj(key -> key + "=" + RECORD_BYTES)
                            .toList());
            cluster.await(REPARTITION, 0, PartitionCondition.inSyncReplicas(1, 2, 3));
        }
    }

    private HighwaterTestCluster startOn(SmallDisks disks) throws IOException {
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder()
                .brokers(BROKERS)
                .config("offsets.topic.num.partitions", "3")
                .config("transaction.state.log.num.partitions", "3");
        for (int id = 1; id <= BROKERS; id++) {
            Path disk = disks.mount(directory.resolve("disk-" + id), DISK_BYTES);
            builder.config(id, "log.dirs", disk.toString());
        }
        return builder.start();
    }

    private List<String> runToTheEnd(HighwaterTestCluster cluster) {
        String servers = cluster.bootstrapServers();
        List<String> output = new ArrayList<>();
        KafkaStreams streams = application(servers);
        try (KafkaProducer<String, String> producer = Clients.producer(servers, Map.of());
                KafkaConsumer<String, String> consumer = Clients.consumer(
                        servers, Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"))) {
            streams.start();
            consumer.assign(List.of(new TopicPartition("output", 0)));
            for (int sent = 0; output.size() < RECORDS; ) {
                for (; sent < Math.min(RECORDS, output.size() + MAX_UNREAD); sent++) {
                    var unused = producer.send(new ProducerRecord<>("input", Integer.toString(sent), ""));
                }
                Awaitility.await("output behind record %d of %d".formatted(output.size(), RECORDS))
                        .pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .atMost(Duration.ofMinutes(1))
                        .until(() -> consumer.poll(Duration.ofSeconds(1)), polled -> !polled.isEmpty())
                        .forEach(record -> output.add(record.key() + "=" + record.value()));
            }
        } finally {
            streams.close(Duration.ofSeconds(30));
        }
        return output;
    }

    private KafkaStreams application(String servers) {
        StreamsBuilder topology = new StreamsBuilder();
        topology.stream("input", Consumed.with(Serdes.String(), Serdes.String()))
                .mapValues(value -> new byte[RECORD_BYTES])
                .repartition(
                        Repartitioned.with(Serdes.String(), Serdes.ByteArray()).withName("large"))
                .mapValues(bytes -> Integer.toString(bytes.length))
                .to("output", Produced.with(Serdes.String(), Serdes.String()));
        Properties settings = new Properties();
        settings.putAll(Map.of(
                "application.id",
                "sizes",
                "bootstrap.servers",
                servers,
                "state.dir",
                directory.resolve("state").toString(),
                "processing.guarantee",
                "exactly_once_v2",
                "replication.factor",
                Integer.toString(BROKERS),
                "topic.internal.segment.bytes",
                Integer.toString(DISK_BYTES / 32),
                "repartition.purge.interval.ms",
                "100"));
        return new KafkaStreams(topology.build(), settings);
    }
}
