package io.highwater.itests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.streams.SmallDisks;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another program fills the disk of a log directory, and may also take the reserve that the node then gives up. */
@Tag("long")
class DiskFilledByOthersIT {
    private static final long DISK_BYTES = 64 << 20;
    private static final int BLOCK_BYTES = 4096;
    private static final int SMALL_CHANGE = 1;
    private static final int LARGE_CHANGE = 2_000;

    private final SmallDisks disks = new SmallDisks();

    @TempDir
    Path root;

    private Path download;
    private ProcessCluster cluster;
    private NodeProcess node;
    private int changes;

    @AfterEach
    void stop() throws IOException {
        try (disks) {
            if (cluster != null) {
                cluster.close();
            }
        }
    }

    /** A large change is refused by the log's file. A small one fits there, but needs a mapped page of the index. */
    @ParameterizedTest
    @ValueSource(ints = {LARGE_CHANGE, SMALL_CHANGE})
    void aNodeGoesOnWhileItsMetadataLogHasTheReserveAndStartsAgainAfterItHasLostIt(int lastChange) throws Exception {
        start("metadata.max.idle.interval.ms=0");
        fillUntilTheReserveIsFree();
        writeMetadata(LARGE_CHANGE).get(1, TimeUnit.MINUTES);
        makeRoom();
        Clients.writeNumbered(node.address(), "events", 10, 20, Map.of());

        fillUntilTheReserveIsFree();
        fill();
        await().alias("the node has ended").until(() -> {
            var unused = writeMetadata(lastChange);
            return !node.isRunning();
        });

        assertThat(node.awaitExitCode()).isOne();
        assertThat(node.console()).contains("fatal").containsIgnoringCase("no space left");
        Files.delete(download);
        node.start();
        node.awaitServing();
        assertServes(20);
    }

    @Test
    void aNodeWithItsMetadataLogOnAnotherDiskGoesOnWithoutTheReserve() throws Exception {
        start("metadata.log.dir=" + root.resolve("metadata"), "log.flush.offset.checkpoint.interval.ms=100");
        fillUntilTheReserveIsFree();
        fill();

        writeMetadata(LARGE_CHANGE).get(1, TimeUnit.MINUTES);
        await().alias("a checkpoint has failed").until(() -> node.console().contains("No space left on device"));

        makeRoom();
        assertServes(10);
    }

    private void start(String... settings) throws Exception {
        Path disk = disks.mount(root.resolve("disk"), DISK_BYTES);
        download = disk.resolve("download");
        cluster = ProcessCluster.in(root).nodes(1, Program.HIGHWATER).build();
        node = cluster.node(1);
        node.addSettings("log.dirs=" + disk.resolve("data"));
        node.addSettings(settings);
        cluster.start();
        Clients.writeNumbered(node.address(), "events", 0, 10, Map.of());
    }

    private Path reserve() {
        return download.resolveSibling("data/.highwater-headroom");
    }

    private void fillUntilTheReserveIsFree() throws IOException {
        await().until(() -> reserve().toFile().length() == DISK_BYTES / 8);
        // Stops by its count, so it cannot take what the node frees meanwhile.
        append(Files.getFileStore(download.getParent()).getUsableSpace() - 64 * BLOCK_BYTES);
        await().until(() -> !Files.exists(reserve())
                && Files.getFileStore(download.getParent()).getUsableSpace() >= DISK_BYTES / 8);
    }

    private void fill() {
        assertThatIOException().isThrownBy(() -> append(DISK_BYTES)).withMessageContaining("No space left");
    }

    private void append(long bytes) throws IOException {
        try (OutputStream out = Files.newOutputStream(download, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
            for (long done = 0; done < bytes; done += BLOCK_BYTES) {
                out.write(new byte[BLOCK_BYTES]);
            }
        }
    }

    private void makeRoom() throws IOException {
        Files.delete(download);
        await().until(() -> Files.exists(reserve()));
    }

    /** Makes the metadata log grow, as the empty records of an idle node do. */
    private KafkaFuture<Void> writeMetadata(int replicas) {
        int brokerId = ++changes;
        String value = IntStream.range(0, replicas)
                .mapToObj(partition -> partition + ":" + brokerId)
                .collect(Collectors.joining(","));
        return cluster.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, "events"),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("leader.replication.throttled.replicas", value),
                                AlterConfigOp.OpType.SET))))
                .all();
    }

    private void assertServes(int written) {
        Clients.writeNumbered(node.address(), "events", written, written + 10, Map.of());
        assertThat(Clients.readValues(node.address(), "events")).hasSize(written + 10);
    }
}
