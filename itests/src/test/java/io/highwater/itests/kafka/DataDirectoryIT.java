package io.highwater.itests.kafka;

import static io.highwater.itests.rig.Program.HIGHWATER;
import static io.highwater.itests.rig.Program.KAFKA;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.BrokerProcess;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.KafkaReference;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.StoppedLogs;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Highwater and Kafka use the same data directory one after the other, after a clean shutdown and after a kill. */
@Tag("long")
class DataDirectoryIT {
    private static final String TOPIC = "travelling";
    private static final String TRANSACTIONS = "transactions";
    private static final String DAMAGED = "damaged";
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final int RECORDS_PER_CODEC = 200;

    enum End {
        STOPPED,
        KILLED;

        void of(BrokerProcess broker) throws Exception {
            if (this == STOPPED) {
                broker.node().stop();
            } else {
                broker.node().kill();
            }
            assertNoNewDamage(broker.data());
        }
    }

    /**
     * Each reads the other's records, and a producer commits the transaction that was open while the other took over. The
     * transaction of a producer that is gone times out there. This is not tested with a Kafka that takes over after a
     * kill: it writes no marker for such a transaction, also if the killed broker was a Kafka. After a stop, Kafka also
     * continues a log with known damage.
     */
    @ParameterizedTest
    @EnumSource(End.class)
    void highwatersDirectoryGoesToKafkaAndBack(End end, @TempDir Path directory) throws Exception {
        try (BrokerProcess broker = broker(directory);
                InJvmNode highwater = new InJvmNode(broker.node());
                KafkaProducer<String, String> producer = transactional(broker, "continued")) {
            Path damaged = broker.data().resolve(DAMAGED + "-0");
            if (end == End.STOPPED) {
                leaveACutLog(broker, highwater, damaged);
            }
            broker.start(HIGHWATER);
            List<String> written = writeInEveryCodec(broker);
            broker.createTopic(TRANSACTIONS, Map.of());
            producer.initTransactions();
            if (end == End.STOPPED) {
                leaveATransactionOpen(broker);
            }
            producer.beginTransaction();
            send(producer, "a");
            end.of(broker);
            assertThat(dump(broker.data())).contains("baseOffset: 0").doesNotContainIgnoringCase("corrupt");
            if (end == End.STOPPED) {
                assertThat(damaged.resolve(KnownDamage.FILE_NAME)).exists();
            }

            broker.start(KAFKA);
            send(producer, "b");
            commit(producer, broker, "a", "b");
            readAndWriteMore(broker, written);
            if (end == End.STOPPED) {
                Clients.writeNumbered(broker.address(), DAMAGED, 10, 20, Map.of());
                assertThat(SegmentFiles.file(damaged, 10, SegmentFiles.LOG)).isNotEmptyFile();
            }
            leaveATransactionOpen(broker);
            producer.beginTransaction();
            send(producer, "c");
            end.of(broker);

            highwater.start();
            highwater.awaitServing();
            send(producer, "d");
            commit(producer, broker, "a", "b", "c", "d");
            assertThat(Clients.readValues(broker.address(), TOPIC)).isEqualTo(written);
        }
    }

    @Test
    void highwaterReadsKafkasDirectoryAfterAStopAndAfterAKill(@TempDir Path directory) throws IOException {
        try (BrokerProcess broker = broker(directory)) {
            broker.start(KAFKA);
            List<String> written = writeInEveryCodec(broker);
            Path killed = directory.resolve("killed");
            copyAsAfterAKill(broker.node(), killed);
            broker.node().stop();

            for (Path data : List.of(broker.data(), killed)) {
                StoppedLogs.assertUndamaged(data);
                try (InJvmNode highwater = new InJvmNode(broker.node())) {
                    // A start after a kill waits for the end of the old session.
                    highwater.start(Map.of("log.dirs", data.toString(), "broker.session.timeout.ms", "4000"));
                    highwater.awaitServing();
                    List<String> all = new ArrayList<>(written);
                    readAndWriteMore(broker, all);
                    assertThat(Clients.readValues(broker.address(), TOPIC)).isEqualTo(all);
                }
            }
        }
    }

    private static BrokerProcess broker(Path directory) {
        BrokerProcess broker = new BrokerProcess(directory);
        broker.node().addSettings("broker.heartbeat.interval.ms=500", "log.cleaner.dedupe.buffer.size=4194304");
        return broker;
    }

    private static void leaveACutLog(BrokerProcess broker, InJvmNode highwater, Path log) throws IOException {
        highwater.start();
        highwater.awaitServing();
        broker.createTopic(DAMAGED, Map.of());
        Clients.writeNumbered(broker.address(), DAMAGED, 0, 10, Map.of());
        highwater.stop();
        Path segment = SegmentFiles.file(log, 0, SegmentFiles.LOG);
        Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), BatchHeader.SIZE + 1));
    }

    private static void assertNoNewDamage(Path data) throws Exception {
        assertThat(LogDirectory.partitionDirectories(data))
                .filteredOn(log -> !log.partition().topic().equals(DAMAGED))
                .isNotEmpty()
                .allSatisfy(log -> assertThat(StoppedLogs.damageOf(log.path())).isEmpty());
    }

    /** The files of a paused process are what a kill would leave. */
    private static void copyAsAfterAKill(NodeProcess node, Path copy) throws IOException {
        node.pause();
        try (Stream<Path> files = Files.walk(node.data())) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(node.data().relativize(file)));
            }
        }
        node.resume();
    }

    private static void readAndWriteMore(BrokerProcess broker, List<String> written) {
        assertThat(Clients.readValues(broker.address(), TOPIC)).isEqualTo(written);
        written.addAll(Clients.writeNumbered(broker.address(), TOPIC, 5000, 5100, Map.of()));
    }

    private static void commit(KafkaProducer<String, String> producer, BrokerProcess broker, String... allCommitted) {
        producer.commitTransaction();
        MixedCluster.eventually()
                .untilAsserted(() -> assertThat(Clients.readCommittedValues(broker.address(), TRANSACTIONS))
                        .containsExactly(allCommitted));
    }

    private static void leaveATransactionOpen(BrokerProcess broker) {
        KafkaProducer<String, String> producer = transactional(broker, "forgotten");
        producer.initTransactions();
        producer.beginTransaction();
        send(producer, "forgotten");
        producer.close(Duration.ZERO);
    }

    private static KafkaProducer<String, String> transactional(BrokerProcess broker, String id) {
        return Clients.producer(
                broker.address(),
                Map.of(
                        "transactional.id",
                        id,
                        "transaction.timeout.ms",
                        id.equals("forgotten") ? "1000" : "600000",
                        "reconnect.backoff.max.ms",
                        "100"));
    }

    /** Returns when the record is in the log. */
    private static void send(KafkaProducer<String, String> producer, String value) {
        var unused = producer.send(new ProducerRecord<>(TRANSACTIONS, value));
        producer.flush();
    }

    /** Small batches and a small index interval, so that every index has entries. */
    private static List<String> writeInEveryCodec(BrokerProcess broker) {
        broker.createTopic(TOPIC, Map.of("index.interval.bytes", "200"));
        List<String> written = new ArrayList<>();
        int from = 0;
        for (String codec : CODECS) {
            Map<String, String> settings = Map.of("compression.type", codec, "batch.size", "300");
            written.addAll(Clients.writeNumbered(broker.address(), TOPIC, from, from + RECORDS_PER_CODEC, settings));
            from += RECORDS_PER_CODEC;
        }
        return written;
    }

    private static String dump(Path data) throws IOException {
        String logs;
        try (Stream<Path> files = Files.list(data.resolve(TOPIC + "-0"))) {
            logs = files.map(Path::toString)
                    .filter(one -> one.endsWith(".log") || one.endsWith(".index") || one.endsWith(".timeindex"))
                    .collect(Collectors.joining(","));
        }
        return KafkaReference.tool("org.apache.kafka.tools.DumpLogSegments", "--deep-iteration", "--files", logs);
    }
}
