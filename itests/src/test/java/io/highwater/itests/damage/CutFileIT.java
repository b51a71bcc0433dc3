package io.highwater.itests.damage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.verify.ClusterVerifier;
import io.highwater.cli.verify.VerifyFinding;
import io.highwater.cli.verify.VerifyProgress;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.rig.RawRequests;
import io.highwater.testkit.Fault;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Something cuts the file of an open segment, and a fetch comes before any scrub. */
@Tag("long")
class CutFileIT {
    private static final int RECORD_BYTES = 100_000;

    /** The last one whose requests name topics. */
    private static final short VERSION = 12;

    private static HighwaterTestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = HighwaterTestCluster.builder()
                .brokers(1)
                .config("highwater.scrub.interval.ms", "-1")
                .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"cold-file,900000", "hot-mapped,200000", "hot-file,900000"})
    void noFetchIsLeftWithoutAnEndAndTheDamageIsFound(String topic, int maxBytes) throws Exception {
        cluster.createTopic(topic, 1);
        Clients.write(
                cluster.bootstrapServers(),
                Collections.nCopies(8, new ProducerRecord<>(topic, "x".repeat(RECORD_BYTES))),
                Map.of());
        if (topic.startsWith("cold")) {
            cluster.broker(1).restart();
        }
        MixedCluster.eventually().until(() -> fetch(topic, 0, maxBytes) == Errors.NONE);
        Path segment = cluster.broker(1).directory().resolve(topic + "-0/" + "0".repeat(20) + ".log");
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.truncate(RECORD_BYTES * 3 / 2);
        }

        Set<Errors> answers = ConcurrentHashMap.newKeySet();
        MixedCluster.eventually().atMost(Duration.ofMinutes(1)).until(() -> {
            answers.add(fetch(topic, 0, maxBytes));
            return !Objects.requireNonNull(cluster.state(topic, 0).replica(1))
                    .damaged()
                    .isEmpty();
        });

        if (topic.startsWith("cold")) {
            assertThat(answers).isSubsetOf(Errors.NONE, Errors.KAFKA_STORAGE_ERROR);
        }
        assertThat(fetch(topic, 0, maxBytes)).isEqualTo(Errors.NONE);
        assertThat(fetch(topic, 1, maxBytes)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    @Test
    void verifyGoesOnWithABrokerThatCannotSendOnePartition() throws Exception {
        for (String topic : List.of("verify-1", "verify-2")) {
            cluster.createTopic(topic, 1);
            Clients.writeNumbered(cluster.bootstrapServers(), topic, 0, 1, Map.of());
        }
        VerifyProgress progress = new VerifyProgress(new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));

        try (Fault fault =
                cluster.broker(1).requests("FETCH").onTopic("verify-1").disconnect()) {
            assertThat(new ClusterVerifier(ClusterConnection.of(cluster.bootstrapServers(), null), progress).run())
                    .extracting(VerifyFinding::where)
                    .contains("verify-1-0")
                    .doesNotContain("verify-2-0");
            assertThat(fault.hits()).isPositive();
        }
    }

    /** NETWORK_EXCEPTION if the broker closes the connection. */
    private static Errors fetch(String topic, long offset, int maxBytes) {
        var partition =
                new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(maxBytes);
        var request = new FetchRequestData()
                .setTopics(List.of(
                        new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(List.of(partition))));
        try {
            var response = RawRequests.ask(cluster.broker(1), new FetchRequest(request, VERSION), FetchResponse.class)
                    .data();
            return Errors.forCode(
                    response.responses().get(0).partitions().get(0).errorCode());
        } catch (UncheckedIOException e) {
            assertThat(e.getCause()).isNotInstanceOf(SocketTimeoutException.class);
            return Errors.NETWORK_EXCEPTION;
        }
    }
}
