package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.TopicView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only controller has nobody to copy its metadata log from: it refuses to start, and the manual's steps help. */
@Tag("long")
@Tag("portable")
class OnlyControllerDamageTest {
    @TempDir
    private Path directory;

    private Path log;
    private Path segment;

    /** A position in the segment behind the first topic, and before the second. */
    private int between;

    @BeforeEach
    void createTwoTopics() throws Exception {
        log = directory.resolve("__cluster_metadata-0");
        segment = log.resolve("0".repeat(20) + ".log");
        Broker broker = start();
        try (Admin admin = Admin.create(
                Map.of("bootstrap.servers", "127.0.0.1:" + broker.ports().get("PLAINTEXT")))) {
            admin.createTopics(List.of(new NewTopic("first", 1, (short) 1)))
                    .all()
                    .get();
            between = (int) Files.size(segment);
            admin.createTopics(List.of(new NewTopic("second", 1, (short) 1)))
                    .all()
                    .get();
        } finally {
            broker.stop();
        }
    }

    @Test
    void aSegmentIsCutAtTheByteThatTheMessageNames() throws IOException {
        byte[] bytes = Files.readAllBytes(segment);
        bytes[between + 30] ^= 1;
        Files.write(segment, bytes);
        assertRefused("is bad from byte " + between + " on");
        assertThat(segment).hasBinaryContent(bytes);

        Files.write(segment, Arrays.copyOf(bytes, between));
        assertRefused("but was flushed up to");
        Files.delete(log.resolve(".highwater-flushed"));

        assertStartsWith("first");
    }

    @Test
    void aQuorumStateIsDeleted() throws IOException {
        Files.writeString(log.resolve("quorum-state"), "{");
        assertRefused("quorum-state cannot be read");

        Files.delete(log.resolve("quorum-state"));

        assertStartsWith("first", "second");
    }

    @Test
    void aSnapshotIsDeleted() throws IOException {
        Path snapshot = log.resolve("0".repeat(20) + "-" + "0".repeat(10) + ".checkpoint");
        Files.delete(snapshot); // it is read-only
        Files.write(snapshot, new byte[100]);
        assertRefused("the snapshot " + snapshot.getFileName());

        Files.delete(snapshot);

        assertStartsWith("first", "second");
    }

    private void assertRefused(String damage) throws IOException {
        assertThat(StartChecks.report(config(), false, null).problems())
                .singleElement()
                .asString()
                .contains(damage);
        assertThatThrownBy(this::start)
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContainingAll(damage, "no other controller", "docs/troubleshoot/metadata-log.md");
    }

    private void assertStartsWith(String... topics) throws IOException {
        Broker broker = start();
        try {
            assertThat(broker.inside().image().topics())
                    .extracting(TopicView::name)
                    .containsOnly(topics);
        } finally {
            broker.stop();
        }
    }

    private Broker start() throws IOException {
        return Broker.start(config(), "a test", new StopRequest());
    }

    private BrokerConfig config() throws IOException {
        Map<String, String> settings = Map.of(
                "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "highwater.http.port", "-1",
                "metadata.max.idle.interval.ms", "0",
                "log.dirs", directory.toString());
        return BrokerConfig.load(null, settings);
    }
}
