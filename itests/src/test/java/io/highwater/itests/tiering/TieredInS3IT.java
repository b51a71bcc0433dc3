package io.highwater.itests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.boot.HighwaterMain;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.rig.ShortLivedJvm;
import io.highwater.storage.dir.FileTree;
import io.highwater.testkit.TestBroker;
import io.highwater.tiering.store.SeaweedFs;
import io.highwater.tiering.store.StoreClaim;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with a bucket as its remote store. */
@Tag("long")
class TieredInS3IT {
    private static final String INDEX = "__remote_log_metadata";
    private static final String TOPIC = "history";
    private static final int PARTITIONS = 3;

    private static SeaweedFs s3;

    @BeforeAll
    static void startServer(@TempDir Path directory) throws IOException {
        s3 = SeaweedFs.startIn(directory);
    }

    @AfterAll
    static void stopServer() {
        s3.close();
    }

    @Test
    void recordsAreReadFromTheBucketWhichHasOnlyItsMarkAfterTheTopicIsDeleted(@TempDir Path directory)
            throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, s3.brokerSettings("kafka"))) {
            tiered.cluster().createTopic("t", 1, 1, TieredCluster.TIERED);
            List<String> written = Clients.writeNumbered(tiered.servers(), "t", 0, 1000, Map.of("batch.size", "1000"));
            tiered.awaitRemoteBelow("t", 1000);

            assertThat(s3.keys("kafka")).anyMatch(key -> key.endsWith(".rsm-manifest"));
            assertThat(Clients.readValues(tiered.servers(), "t")).isEqualTo(written);

            ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
            assertThat(tiered.admin()
                            .describeConfigs(List.of(broker))
                            .all()
                            .get()
                            .get(broker)
                            .entries())
                    .extracting(ConfigEntry::value)
                    .contains(s3.address("kafka"))
                    .doesNotContain(SeaweedFs.SECRET_KEY);

            tiered.admin().deleteTopics(List.of("t")).all().get();
            MixedCluster.eventually()
                    .untilAsserted(() -> assertThat(s3.keys("kafka"))
                            .filteredOn(key -> !key.endsWith(StoreClaim.SUFFIX))
                            .singleElement()
                            .asString()
                            .contains("highwater-cluster-"));

            tiered.cluster().broker(1).stop();
            assertThat(tiered.doctor(s3.brokerSettings("kafak"))).contains("not the store that the cluster has used");
        }
    }

    /** Side by side, because they mostly wait. A slow segment of 250 KB takes five seconds, which is ten times the limit. */
    @Test
    void aStoreThatRefusesCallsOrCrawlsLosesNothingAndMakesProgress(@TempDir Path one, @TempDir Path other)
            throws Exception {
        Background<Set<String>> crawling = new Background<>(() -> copyReadAndDelete(1_000_000, 50_000, 500, 1, one));
        try {
            assertThat(copyReadAndDelete(3, 1_000_000_000, 30_000, 2, other)).contains("PUT", "GET", "DELETE");
        } finally {
            assertThat(crawling.result()).isEmpty();
        }
    }

    /** Through a {@link FaultyS3Proxy}. Returns the methods of the calls that it has refused. */
    private static Set<String> copyReadAndDelete(
            int refusedOneIn, long bytesPerSecond, int limitMs, int segments, Path directory) throws Exception {
        String prefix = "faulty-" + refusedOneIn;
        Map<String, String> settings = new HashMap<>(s3.brokerSettings(prefix));
        try (FaultyS3Proxy proxy = new FaultyS3Proxy(s3.endpoint(), refusedOneIn, bytesPerSecond)) {
            settings.put(
                    "highwater.tiered.store",
                    s3.address(prefix)
                            .replace(s3.endpoint().toString(), proxy.endpoint().toString()));
            settings.put("rsm.config.storage.s3.api.call.timeout", Integer.toString(limitMs));
            try (TieredCluster tiered = TieredCluster.start(directory, 1, settings)) {
                tiered.cluster()
                        .createTopic(
                                TOPIC,
                                1,
                                1,
                                Map.of("remote.storage.enable", "true", "internal.segment.bytes", "260000"));
                List<String> written = IntStream.range(0, 25 * segments)
                        .mapToObj(i -> i + "-".repeat(10_000))
                        .toList();
                Clients.write(
                        tiered.servers(),
                        written.stream()
                                .map(value -> new ProducerRecord<String, String>(TOPIC, value))
                                .toList(),
                        Map.of());

                tiered.set(TOPIC, Map.of("local.retention.bytes", "0"));

                Awaitility.await()
                        .atMost(Duration.ofMinutes(3))
                        .until(() -> tiered.offset(TOPIC, OffsetSpec.earliestLocal()) == written.size());
                assertThat(Clients.readValues(tiered.servers(), TOPIC)).isEqualTo(written);
                tiered.admin().deleteTopics(List.of(TOPIC)).all().get();
                MixedCluster.eventually()
                        .untilAsserted(() -> assertThat(s3.keys(prefix)).noneMatch(key -> key.startsWith(TOPIC)));
                return proxy.refusedMethods();
            }
        }
    }

    @Test
    void afterAnUncleanElectionAndTheLossOfTheIndexARebuildThatIsKilledAndRepeatedBringsBackEachCommittedRecord(
            @TempDir Path directory) throws Exception {
        Map<String, String> settings = new HashMap<>(s3.brokerSettings("rebuilt"));
        settings.put("rlmm.config.remote.log.metadata.topic.num.partitions", "1");
        try (TieredCluster tiered = TieredCluster.start(directory, 3, settings)) {
            Map<Integer, List<Integer>> replicas = new HashMap<>(Map.of(0, List.of(1, 2)));
            IntStream.range(1, PARTITIONS).forEach(partition -> replicas.put(partition, List.of(3, 1)));
            tiered.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, replicas).configs(TieredCluster.TIERED)))
                    .all()
                    .get();
            tiered.set(TOPIC, Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
            List<String> committed = new ArrayList<>(writeRemote(tiered, "first", PARTITIONS));
            tiered.cluster().broker(3).restart();
            MixedCluster.eventually()
                    .ignoreExceptions()
                    .until(() -> Clients.described(tiered.admin(), INDEX)
                                    .get(0)
                                    .isr()
                                    .size()
                            == 3);
            loseAHistoryOfTheFirstPartition(tiered);
            committed.addAll(writeRemote(tiered, "last", PARTITIONS));
            loseTheIndex(tiered);

            killARebuild(tiered, settings, directory);
            CommandRun repeated = CommandRun.of(rebuild(tiered, settings, "--execute"));

            assertThat(repeated.exitCode()).as(repeated.out()).isZero();
            assertThat(CommandRun.of(rebuild(tiered, settings)).out()).contains("segments to restore: 0, faults: 0");
            assertThat(Clients.readCommittedValues(tiered.servers(), TOPIC))
                    .containsExactlyInAnyOrderElementsOf(committed);
        }
    }

    /** Broker 1 alone writes and copies records. Then broker 2 is elected without them. */
    private static void loseAHistoryOfTheFirstPartition(TieredCluster tiered) throws Exception {
        TestBroker ahead = tiered.cluster().broker(1);
        TestBroker behind = tiered.cluster().broker(2);
        behind.stop();
        long end = tiered.offset(TOPIC, OffsetSpec.latest());
        writeRemote(tiered, "lost", 1);
        ahead.stop();
        behind.start();
        MixedCluster.eventually().ignoreExceptions().until(() -> tiered.offset(TOPIC, OffsetSpec.latest()) <= end);
        ahead.start();
    }

    private static void loseTheIndex(TieredCluster tiered) throws Exception {
        tiered.cluster().brokers().forEach(TestBroker::stop);
        for (TestBroker broker : tiered.cluster().brokers()) {
            try (Stream<Path> files = Files.walk(broker.directory())) {
                FileTree.delete(files.filter(file -> file.endsWith(INDEX + "-0"))
                        .findAny()
                        .orElseThrow());
            }
        }
        tiered.cluster().startAll();
        tiered.set(INDEX, Map.of("unclean.leader.election.enable", "true"));
        MixedCluster.eventually().ignoreExceptions().until(() -> tiered.offset(INDEX, OffsetSpec.latest()) >= 0);
        tiered.awaitEvent("highwater rebuild-index");
    }

    /** As soon as it has restored its first partition. */
    private static void killARebuild(TieredCluster tiered, Map<String, String> settings, Path directory)
            throws Exception {
        List<String> command = ShortLivedJvm.command(
                Program.HIGHWATER.classPath(), SeaweedFs.JVM_OPTION, HighwaterMain.class.getName());
        command.addAll(List.of(rebuild(tiered, settings, "--execute")));
        Process process = new ProcessBuilder(command)
                .redirectError(directory.resolve("rebuild.log").toFile())
                .start();
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            assertThat(out.lines().filter(line -> line.endsWith(" restored")).findFirst())
                    .isPresent();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static String[] rebuild(TieredCluster tiered, Map<String, String> settings, String... more) {
        List<String> words = new ArrayList<>(List.of("rebuild-index", "--bootstrap-server", tiered.servers()));
        settings.forEach((name, value) -> words.addAll(List.of("--set", name + "=" + value)));
        words.addAll(List.of(more));
        return words.toArray(String[]::new);
    }

    /** Three transactions of several segments each; the second is aborted. Returns the committed values when they are remote. */
    private static List<String> writeRemote(TieredCluster tiered, String name, int partitions) throws Exception {
        List<String> committed = new ArrayList<>();
        try (var producer =
                Clients.producer(tiered.servers(), Map.of("transactional.id", name, "batch.size", "1500"))) {
            producer.initTransactions();
            for (int transaction = 0; transaction < 3; transaction++) {
                producer.beginTransaction();
                List<String> values = new ArrayList<>();
                for (int i = 0; i < 20 * partitions; i++) {
                    values.add(name + "-" + transaction + "-" + i + "-".repeat(300));
                    var unused = producer.send(new ProducerRecord<>(TOPIC, i % partitions, null, values.get(i)));
                }
                producer.flush();
                if (transaction == 1) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    committed.addAll(values);
                }
            }
        }
        for (int partition = 0; partition < partitions; partition++) {
            tiered.awaitAllRemote(new TopicPartition(TOPIC, partition));
        }
        return committed;
    }
}
