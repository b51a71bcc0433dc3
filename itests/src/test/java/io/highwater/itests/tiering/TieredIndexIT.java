package io.highwater.itests.tiering;

import static io.highwater.itests.tiering.TieredCluster.TIERED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.storage.dir.FileTree;
import io.highwater.testkit.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The index of tiered storage is protected, and can be rebuilt from the store. */
@Tag("long")
class TieredIndexIT {
    private static final String INDEX = "__remote_log_metadata";
    private static final String TOPIC = "history";

    @TempDir
    Path directory;

    @ParameterizedTest(name = "created on purpose: {0}")
    @ValueSource(booleans = {false, true})
    void whoeverCreatesItItKeepsItsRecordsAndPartitions(boolean isCreated) throws Exception {
        try (TieredCluster tiered = TieredCluster.start(directory, 1, Map.of())) {
            if (isCreated) {
                tiered.cluster().createTopic(INDEX, 3, 1, Map.of("retention.ms", "1000", "cleanup.policy", "compact"));
            } else {
                try (var curious = Clients.consumer(tiered.servers(), Map.of())) {
                    MixedCluster.eventually()
                            .pollInSameThread()
                            .untilAsserted(() ->
                                    assertThat(curious.partitionsFor(INDEX)).hasSize(3));
                }
            }
            ConfigResource index = new ConfigResource(ConfigResource.Type.TOPIC, INDEX);
            MixedCluster.eventually().untilAsserted(() -> {
                Config settings = tiered.admin()
                        .describeConfigs(List.of(index))
                        .all()
                        .get()
                        .get(index);
                assertThat(Stream.of("cleanup.policy", "retention.ms", "flush.messages"))
                        .map(name -> settings.get(name).value())
                        .containsExactly("delete", "-1", "1");
            });
            tiered.cluster().createTopic(TOPIC, 1, 1, TIERED);

            assertThatThrownBy(() -> tiered.set(INDEX, Map.of("retention.bytes", "1")))
                    .hasMessageContaining("must keep retention.bytes=-1");
            assertThatThrownBy(() -> tiered.admin()
                            .createPartitions(Map.of(INDEX, NewPartitions.increaseTo(5)))
                            .all()
                            .get())
                    .hasMessageContaining("is the index of tiered storage");
            assertThatThrownBy(() ->
                            tiered.admin().deleteTopics(List.of(INDEX)).all().get())
                    .hasMessageContaining("is the index of tiered storage");
            tiered.admin().deleteTopics(List.of(INDEX, TOPIC)).all().get();
        }
    }

    @Test
    void afterItsFilesAreLostOnAllBrokersTheCommandBringsBackEachCommittedRecord() throws Exception {
        Map<String, String> oneIndexPartition = Map.of("rlmm.config.remote.log.metadata.topic.num.partitions", "1");
        try (TieredCluster tiered = TieredCluster.start(directory, 3, oneIndexPartition)) {
            tiered.cluster().createTopic(TOPIC, 1, 3, TIERED);
            List<String> committed = new ArrayList<>();
            for (int round = 0; round < 2; round++) {
                committed.addAll(writeTransactions(tiered, round));
                tiered.awaitRemoteBelow(TOPIC, tiered.offset(TOPIC, OffsetSpec.latest()) - 1);
                tiered.cluster().leaderOf(TOPIC, 0).restart();
            }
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

            assertThat(rebuild(tiered).out()).contains("faults: 0", "Add --execute");
            assertThat(rebuild(tiered, "--execute").exitCode()).isZero();

            assertThat(rebuild(tiered).out()).contains("segments to restore: 0, faults: 0");
            assertThat(Clients.readCommittedValues(tiered.servers(), TOPIC)).isEqualTo(committed);
            Files.delete(tiered.objects().stream()
                    .filter(object -> object.toString().endsWith(".log"))
                    .findFirst()
                    .orElseThrow());
            CommandRun incomplete = rebuild(tiered);
            assertThat(incomplete.out()).contains("lacks its .log");
            assertThat(incomplete.exitCode()).isEqualTo(3);
        }
    }

    private static CommandRun rebuild(TieredCluster tiered, String... more) {
        List<String> words = new ArrayList<>(List.of("rebuild-index", "--bootstrap-server", tiered.servers()));
        words.addAll(List.of("--set", "highwater.tiered.store=file:" + tiered.store()));
        words.addAll(List.of(more));
        return CommandRun.of(words.toArray(String[]::new));
    }

    /** Each has several segments, and every second is aborted. Returns the committed values. */
    private static List<String> writeTransactions(TieredCluster tiered, int round) {
        List<String> committed = new ArrayList<>();
        try (var producer = Clients.producer(tiered.servers(), Map.of("transactional.id", "t", "batch.size", "700"))) {
            producer.initTransactions();
            for (boolean commits : List.of(true, false, true)) {
                producer.beginTransaction();
                for (int i = 0; i < 60; i++) {
                    String value = round + "-" + committed.size() + "-" + commits + "-".repeat(100);
                    var unused = producer.send(new ProducerRecord<>(TOPIC, value));
                    if (commits) {
                        committed.add(value);
                    }
                }
                producer.flush();
                if (commits) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        return committed;
    }
}
