package io.highwater.itests.why;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** One group with a topic of the same name, its clients, and what {@code highwater why} says about it. */
final class Stage implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final long MAX_POLL_INTERVAL_MS = 2_000;

    final HighwaterTestCluster cluster;
    final String name;
    private final Path directory;
    private final Deque<Runnable> closers = new ArrayDeque<>();

    Stage(HighwaterTestCluster cluster, Path directory, String name) {
        this.cluster = cluster;
        this.directory = directory;
        this.name = name;
    }

    /** Asks ever more rarely, because some causes are named only after most of a minute. */
    static ConditionFactory eventually() {
        return Awaitility.await()
                .dontCatchUncaughtExceptions()
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval((polls, last) -> Duration.ofMillis(Math.min(100L * polls, MAX_POLL_INTERVAL_MS)));
    }

    void createTopic() {
        createTopic(name, 2);
    }

    /** Returns when all brokers know it. Otherwise a coordinator could refuse a commit, or kcat could give up. */
    void createTopic(String topic, int partitions) {
        // The cluster sends one request at a time, and the wait behind other stages would count against its timeout.
        synchronized (cluster) {
            cluster.createTopic(topic, partitions);
        }
        cluster.awaitSameMetadata();
    }

    void atEnd(Runnable closer) {
        closers.push(closer);
    }

    JavaMember java(String protocol, String clientId) {
        return java(protocol, clientId, Map.of());
    }

    JavaMember java(String protocol, String clientId, Map<String, String> settings) {
        JavaMember member = new JavaMember(cluster.bootstrapServers(), protocol, name, name, clientId, settings);
        atEnd(member::close);
        return member;
    }

    KcatMember kcat(String clientId, String... settings) {
        KcatMember member = new KcatMember(directory, cluster.bootstrapServers(), name, clientId, settings);
        atEnd(member::close);
        return member;
    }

    /** Polled by the caller. */
    KafkaShareConsumer<String, String> share(String clientId) {
        KafkaShareConsumer<String, String> consumer = new KafkaShareConsumer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        cluster.bootstrapServers(),
                        "group.id",
                        name,
                        "client.id",
                        clientId,
                        "share.acknowledgement.mode",
                        "explicit"),
                new StringDeserializer(),
                new StringDeserializer());
        atEnd(() -> consumer.close(Duration.ofSeconds(30)));
        consumer.subscribe(List.of(name));
        return consumer;
    }

    KafkaProducer<String, String> producer(Map<String, String> settings) {
        KafkaProducer<String, String> producer = Clients.producer(cluster.bootstrapServers(), settings);
        atEnd(() -> producer.close(Duration.ofSeconds(10)));
        return producer;
    }

    /** To partition 0. */
    void write(KafkaProducer<String, String> producer, String... values) throws Exception {
        for (String value : values) {
            producer.send(new ProducerRecord<>(name, 0, "key", value)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** Waits until the group's answer has this cause with a sentence that matches, and the command prints that. */
    void awaitCause(String cause, String pattern) {
        await("group", cause, pattern);
    }

    void await(String kind, String cause, String pattern) {
        eventually().untilAsserted(() -> {
            assertThat(objects(json(kind), "findings")).anySatisfy(finding -> {
                assertThat(finding.getString("cause")).isEqualTo(cause);
                assertThat(finding.getString("text")).containsPattern(pattern);
            });
            String printed = why(kind).out();
            assertThat(printed).containsPattern(pattern);
            System.out.print("$ highwater why " + kind + " " + name + "\n" + printed);
        });
    }

    void awaitSummary(String pattern) {
        eventually()
                .untilAsserted(
                        () -> assertThat(json("group").getString("summary")).containsPattern(pattern));
    }

    /** Waits for an event, and returns the newest such one. */
    JsonObject awaitEvent(String cause) {
        return eventually()
                .until(() -> events(cause), found -> !found.isEmpty())
                .get(0);
    }

    private List<JsonObject> events(String cause) {
        CommandRun run = why("group", "--json");
        return run.exitCode() != 0
                ? List.of()
                : objects(new JsonObject(run.out()), "events").stream()
                        .filter(event -> event.getString("cause").equals(cause))
                        .toList();
    }

    JsonObject json(String kind) {
        CommandRun run = why(kind, "--json");
        assertThat(run.exitCode()).as(run.err()).isZero();
        return new JsonObject(run.out());
    }

    CommandRun why(String kind, String... more) {
        List<String> words = new ArrayList<>(List.of("why", kind, name, "--url", url()));
        words.addAll(List.of(more));
        return CommandRun.of(words.toArray(String[]::new));
    }

    String whyCluster() {
        CommandRun run = CommandRun.of("why", "--url", url());
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    /** Of the first broker that runs, which for most groups is not the coordinator. */
    private String url() {
        TestBroker asked = cluster.brokers().stream()
                .filter(TestBroker::isRunning)
                .findFirst()
                .orElseThrow();
        return "http://127.0.0.1:" + asked.httpPort();
    }

    static List<JsonObject> objects(JsonObject object, String list) {
        return object.getJsonArray(list).stream().map(JsonObject.class::cast).toList();
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
