package io.highwater.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HighwaterTestCluster;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** The source and the target of a move, with a topic of its own for each test. */
abstract class TwoClusters {
    private static final AtomicInteger TOPICS = new AtomicInteger();

    static StoredTopics from;
    static StoredTopics to;

    final String topic = "moved" + TOPICS.incrementAndGet();
    final String group = "of-" + topic;
    final TopicPartition first = new TopicPartition(topic, 0);
    FutureTask<CommandRun> following;
    Thread follower;

    @BeforeAll
    static void start() {
        from = new StoredTopics(HighwaterTestCluster.builder()
                .config("log.retention.ms", "-1")
                .config("message.max.bytes", "3000000")
                .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .config("allow.everyone.if.no.acl.found", "true")
                .start());
        to = new StoredTopics(HighwaterTestCluster.builder()
                .brokers(2)
                .config("log.retention.check.interval.ms", "100")
                .start());
    }

    @AfterEach
    void clear() throws Exception {
        if (follower != null) {
            follower.interrupt();
            follower.join();
        }
        for (StoredTopics side : List.of(from, to)) {
            side.cluster.endFaults();
            side.admin.deleteTopics(side.admin.listTopics().names().get()).all().get();
            side.cluster.awaitSameMetadata();
        }
    }

    @AfterAll
    static void stop() {
        from.close();
        to.close();
    }

    void follow(String options) {
        following = new FutureTask<>(() -> from.run(line("copy --follow " + options)));
        follower = new Thread(following);
        follower.start();
    }

    static String run(int exitCode, String words) {
        return from.run(exitCode, line(words));
    }

    static String line(String words) {
        return words + " --to-bootstrap-server " + to.cluster.bootstrapServers();
    }

    ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .pollInSameThread()
                .ignoreExceptions()
                .failFast(() ->
                        assertThat(following.isDone() ? following.get() : null).isNull());
    }

    void commit(StoredTopics side, String id, OffsetAndMetadata offset) throws Exception {
        side.admin.alterConsumerGroupOffsets(id, Map.of(first, offset)).all().get();
    }

    OffsetAndMetadata committed(StoredTopics side, String id) throws Exception {
        return side.admin
                .listConsumerGroupOffsets(id)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(first);
    }

    static String scrape(int port) throws IOException {
        try (InputStream text =
                URI.create("http://127.0.0.1:" + port + "/metrics").toURL().openStream()) {
            return new String(text.readAllBytes(), UTF_8);
        }
    }
}
