package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.resultOf;
import static io.highwater.itests.backup.BackupCommands.tryBackup;
import static org.apache.kafka.common.IsolationLevel.READ_COMMITTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a directory store, and clusters that back up to it or are restored from it. */
abstract class WithBackupStore {
    @TempDir
    Path root;

    HighwaterTestCluster.Builder cluster(int brokers) {
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder()
                .brokers(brokers)
                .topic("orders", 1)
                .config("log.retention.check.interval.ms", "100")
                .config("log.initial.task.delay.ms", "0")
                .config("log.cleaner.backoff.ms", "100");
        commands().store().forEach(builder::config);
        return builder;
    }

    BackupCommands commands() {
        return new BackupCommands(Map.of("highwater.backup.store", "file:" + root.resolve("store")));
    }

    List<Path> files() throws IOException {
        List<Path> files = new ArrayList<>();
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(root.resolve("store"), "data-*")) {
            for (Path folder : folders) {
                try (Stream<Path> its = Files.list(folder)) {
                    its.forEach(files::add);
                }
            }
        }
        return files;
    }

    static JsonObject backUp(HighwaterTestCluster cluster) {
        return resultOf(tryBackup(cluster.bootstrapServers()));
    }

    RestoredNodes newNode() {
        return new RestoredNodes(root.resolve("restored"), 1, RestoredNodes.Quorum.DYNAMIC, commands());
    }

    RestoredNodes restored(JsonObject backup) throws Exception {
        RestoredNodes nodes = newNode();
        nodes.restore(backup.getString("id"));
        CommandRun verified = CommandRun.of("verify", nodes.data(1).toString());
        assertThat(verified.exitCode()).as("%s", verified).isZero();
        nodes.startHighwater();
        return nodes;
    }

    void assertRestored(JsonObject backup, Map<TopicPartition, List<String>> wanted) throws Exception {
        List<String> topics =
                wanted.keySet().stream().map(TopicPartition::topic).distinct().toList();
        try (RestoredNodes nodes = restored(backup)) {
            assertThat(LogsSeen.of(nodes.servers(), topics, READ_COMMITTED)).isEqualTo(wanted);
        }
    }

    static Map<TopicPartition, List<String>> seen(HighwaterTestCluster cluster, String... topics) {
        return LogsSeen.of(cluster.bootstrapServers(), List.of(topics), READ_COMMITTED);
    }

    /** With records of 100 kB. */
    static void fill(HighwaterTestCluster cluster, String topic, int count) {
        Clients.write(
                cluster.bootstrapServers(),
                Collections.nCopies(count, new ProducerRecord<>(topic, "x".repeat(100_000))),
                Map.of());
    }

    static void set(HighwaterTestCluster cluster, ConfigResource owner, String name, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        Clients.admin(cluster)
                .incrementalAlterConfigs(Map.of(owner, List.of(change)))
                .all()
                .get();
        cluster.awaitSameMetadata();
    }
}
