package io.highwater.itests.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.tiering.store.StoreClaim;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** A test cluster with a directory as its remote store, and short rounds. */
public record TieredCluster(HighwaterTestCluster cluster, Path store) implements AutoCloseable {
    /** Small segments, which leave the disk as soon as they are copied. */
    public static final Map<String, String> TIERED = Map.of(
            "remote.storage.enable", "true",
            "internal.segment.bytes", "4096",
            "local.retention.bytes", "0",
            "file.delete.delay.ms", "0");

    public static TieredCluster start(Path directory, int brokers, Map<String, String> settings) {
        Path store = directory.resolve("store");
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder()
                .brokers(brokers)
                .config("highwater.tiered.store", "file:" + store)
                .config("rlmm.config.remote.log.metadata.topic.num.partitions", "3")
                .config("remote.log.manager.task.interval.ms", "100")
                .config("log.initial.task.delay.ms", "0")
                .config("log.cleaner.backoff.ms", "100")
                .config("highwater.http.port", "0")
                .config("log.retention.check.interval.ms", "100")
                .config("replica.fetch.backoff.ms", "100")
                .config("offsets.topic.num.partitions", "1")
                .config("transaction.state.log.num.partitions", "1")
                .config("share.coordinator.state.topic.num.partitions", "1");
        settings.forEach(builder::config);
        return new TieredCluster(builder.start(), store);
    }

    public String servers() {
        return cluster.bootstrapServers();
    }

    public Admin admin() {
        return Clients.admin(cluster);
    }

    /** Of partition 0. */
    public long offset(String topic, OffsetSpec spec) throws Exception {
        return offset(new TopicPartition(topic, 0), spec);
    }

    /** Waits until no transaction is open, and the leader has all records only in the store. */
    void awaitAllRemote(TopicPartition partition) {
        MixedCluster.eventually()
                .ignoreExceptions()
                .until(() -> offset(partition, OffsetSpec.earliestLocal()) == offset(partition, OffsetSpec.latest()));
    }

    private long offset(TopicPartition partition, OffsetSpec spec) throws Exception {
        return admin().listOffsets(Map.of(partition, spec))
                .partitionResult(partition)
                .get()
                .offset();
    }

    /** Waits until the leader has the records below an offset only in the store. */
    void awaitRemoteBelow(String topic, long offset) {
        MixedCluster.eventually()
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(offset(topic, OffsetSpec.earliestLocal())).isGreaterThanOrEqualTo(offset));
    }

    /** Returns when a broker has the settings. */
    void set(String topic, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        admin().incrementalAlterConfigs(Map.of(resource, changes)).all().get();
        MixedCluster.eventually().ignoreExceptions().untilAsserted(() -> {
            Config known =
                    admin().describeConfigs(List.of(resource)).all().get().get(resource);
            settings.forEach(
                    (name, value) -> assertThat(known.get(name).value()).isEqualTo(value));
        });
    }

    /** All files in the store but the claims, unfinished ones too. Brokers may rename or delete some meanwhile. */
    List<Path> objects() throws IOException {
        List<Path> files = new ArrayList<>();
        Files.walkFileTree(store, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (!file.toString().contains(StoreClaim.SUFFIX)) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException cause) throws IOException {
                if (file.equals(store) || !(cause instanceof NoSuchFileException)) {
                    throw cause;
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files.stream().sorted().toList();
    }

    void awaitObjects(Consumer<List<Path>> check) {
        MixedCluster.eventually().ignoreExceptions().untilAsserted(() -> check.accept(objects()));
    }

    /** As if it were no longer mounted. */
    void takeStoreAway() throws IOException {
        Files.move(store, store.resolveSibling("away"));
    }

    void bringStoreBack() throws IOException {
        Files.move(store.resolveSibling("away"), store);
    }

    /** What the doctor says of broker 1, which is stopped, with these settings of a store. It tries no fixed port. */
    String doctor(Map<String, String> settings) {
        List<String> words = new ArrayList<>(List.of(
                "doctor",
                "--set=log.dirs=" + cluster.broker(1).directory(),
                "--set=listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "--set=highwater.http.port=-1"));
        settings.forEach((name, value) -> words.add("--set=" + name + "=" + value));
        return CommandRun.of(words.toArray(String[]::new)).out();
    }

    /** Of broker 1, as JSON. */
    String events() throws IOException {
        URI events = URI.create("http://127.0.0.1:" + cluster.broker(1).httpPort() + "/api/events");
        try (InputStream json = events.toURL().openStream()) {
            return new String(json.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    void awaitEvent(String text) {
        MixedCluster.eventually().untilAsserted(() -> assertThat(events()).contains(text));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
