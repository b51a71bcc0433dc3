package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.broker.replicas.DirectoryFiles;
import io.highwater.storage.dir.CleanShutdown;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Stops and kills a whole node after each of its {@link StartSteps}. {@code InterruptedLoadingTest} does so at each log. */
@Tag("long")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "replaces files that were mapped")
class InterruptedStartTest {
    private static final List<TopicPartition> PARTITIONS = IntStream.range(0, 4)
            .mapToObj(index -> new TopicPartition("orders", index))
            .toList();
    private static final List<String> VALUES = List.of("deleted", "deleted too", "first", "second", "third");
    private static final int DELETED = 2;

    @TempDir
    Path base;

    @ParameterizedTest(name = "after a crash: {0}, killed: {1}")
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void theLogsAreAsTheyWereAfterAnEndAtEachStep(boolean hasCrashed, boolean isKilled) throws Exception {
        fill(hasCrashed);
        DirectoryFiles before = DirectoryFiles.of(base);
        List<String> steps = new ArrayList<>();

        for (String step = endAt(0, isKilled); step != null; step = endAt(steps.size(), isKilled)) {
            steps.add(step);
            if (!hasCrashed && !isKilled) {
                assertThat(cleanEpoch("a")).as(step).isEqualTo(cleanEpoch("b")).isGreaterThanOrEqualTo(0);
            }
            // Most steps change at most the metadata log. The next start then goes on with that one.
            if (!ofLogs(DirectoryFiles.of(base)).equals(ofLogs(before))) {
                check(step);
                before.restore(base);
            }
        }

        assertThat(steps).contains("the control plane", "partitions", "the listeners", "leading partitions");
    }

    /** Returns the name of that step; null if a start has fewer. */
    private @Nullable String endAt(int index, boolean isKilled) throws IOException {
        StopRequest stop = new StopRequest();
        List<String> steps = new ArrayList<>();
        OnStep filter = new OnStep(name -> {
            steps.add(name);
            if (steps.size() == index + 1 && isKilled) {
                stop.byBreakdown("a test kills the node", null);
            } else if (steps.size() == index + 1) {
                stop.bySignal();
            }
        });
        LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
        logging.addTurboFilter(filter);
        try {
            Broker.start(config(), "a test", stop).stop();
            assertThat(steps).hasSize(index);
            return null;
        } catch (StartRefusedException e) {
            assertThat(steps).as(e.toString()).hasSizeGreaterThan(index);
            assertThat(stop.exitCode()).isEqualTo(isKilled ? 1 : 0);
            return steps.get(index);
        } finally {
            logging.getTurboFilterList().remove(filter);
        }
    }

    private void fill(boolean crashes) throws Exception {
        Broker broker = Broker.start(config(), "a test", new StopRequest());
        try (Admin admin = Admin.create(client(broker));
                var producer = new KafkaProducer<>(client(broker), new StringSerializer(), new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic("orders", PARTITIONS.size(), (short) 1)))
                    .all()
                    .get();
            for (TopicPartition partition : PARTITIONS) {
                for (String value : VALUES) {
                    producer.send(new ProducerRecord<>("orders", partition.partition(), "key", value))
                            .get();
                }
                admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(DELETED)))
                        .all()
                        .get();
                broker.inside().checkpointLogStart(partition);
            }
        } finally {
            if (crashes) {
                broker.kill();
            }
            broker.stop();
        }
    }

    private void check(String step) throws IOException {
        Broker broker = Broker.start(config(), "a test", new StopRequest());
        try (var consumer = new KafkaConsumer<>(client(broker), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(PARTITIONS);
            consumer.seekToBeginning(PARTITIONS);
            List<String> read = new ArrayList<>();
            List<String> expected = new ArrayList<>();
            PARTITIONS.forEach(each -> VALUES.stream().skip(DELETED).forEach(value -> expected.add(each + value)));
            await(step).pollInSameThread().pollDelay(Duration.ZERO).until(() -> {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(record -> read.add("orders-" + record.partition() + record.value()));
                return read.size() >= expected.size();
            });
            assertThat(read).as(step).containsExactlyInAnyOrderElementsOf(expected);
            for (TopicPartition partition : PARTITIONS) {
                ReplicaState log = Objects.requireNonNull(broker.inside().replica("orders", partition.partition()));
                assertThat(List.of(log.logStartOffset(), log.highWatermark(), log.logEndOffset()))
                        .as(step)
                        .containsExactly((long) DELETED, (long) VALUES.size(), (long) VALUES.size());
            }
        } finally {
            broker.stop();
        }
    }

    private static DirectoryFiles ofLogs(DirectoryFiles files) {
        return files.only(file -> !file.getParent().endsWith("__cluster_metadata-0"));
    }

    /** -1 without a marker. */
    private long cleanEpoch(String directory) throws IOException {
        CleanShutdown marker = CleanShutdown.read(base.resolve(directory));
        return marker == null ? -1 : marker.brokerEpoch();
    }

    private static Map<String, Object> client(Broker broker) {
        return Map.of("bootstrap.servers", "127.0.0.1:" + broker.ports().get("PLAINTEXT"), "fetch.max.wait.ms", "10");
    }

    private BrokerConfig config() throws IOException {
        return BrokerConfig.load(
                null,
                Map.of(
                        "listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                        "highwater.http.port", "0",
                        "log.index.size.max.bytes", "1024",
                        "log.dirs", base.resolve("a") + "," + base.resolve("b")));
    }

    /** Gets the name of each step from its log line, on the starting thread, before that looks for a stop request. */
    private static final class OnStep extends TurboFilter {
        private final Consumer<String> listener;

        OnStep(Consumer<String> listener) {
            this.listener = listener;
        }

        @Override
        public FilterReply decide(
                Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable cause) {
            if (logger.getName().equals(StartSteps.class.getName()) && format != null && format.startsWith("started")) {
                listener.accept((String) arguments[0]);
            }
            return FilterReply.NEUTRAL;
        }
    }
}
