package io.highwater.itests.damage;

import static io.highwater.itests.rig.InJvmQuorum.VOTERS;
import static io.highwater.itests.rig.InJvmQuorum.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.InJvmQuorum;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An open file of a process is cut while clients write and read. Where the JVM reports the lost page is chance, so either
 * the log fails or the node stops, but clients go on.
 */
@Tag("long")
class BrokenNodeIT {
    /** The default session, because a process can stall while the controller in this JVM runs. */
    private static final String[] SETTINGS = {"highwater.scrub.interval.ms=-1", "broker.session.timeout.ms=9000"};

    private static final String VALUE = "x".repeat(5_000);
    private static final int RECORDS = 100;

    /** Below the 30 s after which a fetcher gives up a response that does not come. */
    private static final int MAX_WAIT_SECONDS = 25;

    @TempDir
    Path directory;

    @Test
    void theActiveTimeIndexOfALeader() throws Exception {
        try (InJvmQuorum cluster = new InJvmQuorum(directory, false, SETTINGS)) {
            cut(cluster, ".timeindex", true, true);

            assertThat(cluster.node(1).consoleSinceStart())
                    .as("an append notices the lost page at once")
                    .doesNotContain("fatal:");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".index", ".timeindex"})
    @Tag("soak")
    void eachFileOnEachReplica(String suffix) throws Exception {
        try (InJvmQuorum cluster = new InJvmQuorum(directory, false, SETTINGS)) {
            for (boolean leads : List.of(true, false)) {
                cut(cluster, suffix, leads, true);
                cut(cluster, suffix, leads, false);
            }
        }
    }

    private static void cut(InJvmQuorum cluster, String suffix, boolean leads, boolean isActive) throws Exception {
        int id = leads ? 1 : 2;
        if (cluster.inJvm(id).isRunning()) { // the error must not hit the test's JVM
            cluster.inJvm(id).stop();
            cluster.node(id).start();
            cluster.node(id).awaitServing();
        }
        String topic = "cut-" + leads + "-" + isActive;
        String bystander = topic + "-bystander";
        cluster.admin()
                .createTopics(Stream.of(topic, bystander)
                        .map(name -> new NewTopic(name, Map.of(0, VOTERS))
                                .configs(Map.of("internal.segment.bytes", "400000", "min.insync.replicas", "2")))
                        .toList())
                .all()
                .get();
        try (KafkaProducer<String, String> producer = Clients.producer(cluster.servers(), Map.of("linger.ms", "0"))) {
            write(producer, topic, bystander);
            assertThat(Clients.readValues(cluster.servers(), topic)).hasSize(RECORDS);
            List<Path> files = cluster.files(id, topic + "-0", suffix);
            assertThat(files).hasSize(2);

            try (FileChannel file = FileChannel.open(files.get(isActive ? 1 : 0), StandardOpenOption.WRITE)) {
                file.truncate(0);
            }

            assertThat(Clients.readValues(cluster.servers(), topic)).as(topic).hasSize(RECORDS);
            write(producer, topic, bystander);
        }

        if (cluster.node(id).consoleSinceStart().contains("fatal:")) {
            assertThat(cluster.node(id).awaitExitCode()).isEqualTo(1);
            assertThat(cluster.node(id).consoleSinceStart()).contains("InternalError");
            assertThat(cluster.data(id).resolve(".kafka_cleanshutdown")).doesNotExist();
            cluster.node(id).start();
            cluster.node(id).awaitServing();
        }
        eventually()
                .until(() ->
                        Clients.described(cluster.admin(), topic).get(0).isr().size() == VOTERS.size());
        assertThat(Clients.readValues(cluster.servers(), topic)).as(topic).hasSize(2 * RECORDS);
    }

    private static void write(KafkaProducer<String, String> producer, String... topics) throws Exception {
        for (int i = 0; i < RECORDS; i++) {
            for (String topic : topics) {
                producer.send(new ProducerRecord<>(topic, VALUE)).get(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
            }
        }
    }
}
