package io.highwater.itests.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.Program;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A restore into two directories is stopped before each operation on a file. What the directories hold then is what a
 * kill would leave.
 */
@Tag("long")
@Tag("gate")
class RestoreKillsIT {
    private static final String MARK = "restore-not-finished";

    private static final Map<String, Set<String>> FILE_OPERATIONS = Map.of(
            "java.nio.file.Files",
            Set.of("createDirectory", "createFile", "newOutputStream", "move", "delete", "deleteIfExists"),
            "java.nio.channels.FileChannel",
            Set.of("open"),
            "sun.nio.ch.FileChannelImpl",
            Set.of("write", "force"));

    private static final List<DiskImage> halves = new ArrayList<>();
    private static DiskImage whole;
    private static List<String> orders;
    private static RestoredNodes restored;
    private static String id;

    @BeforeAll
    static void restoreStepByStep(@TempDir Path directory) throws Exception {
        BackupCommands commands =
                new BackupCommands(Map.of("highwater.backup.store", "file:" + directory.resolve("store")));
        backUpAShop(commands);
        restored = new RestoredNodes(directory, 1, RestoredNodes.Quorum.DYNAMIC, commands);
        List<Path> disks = List.of(restored.data(1), restored.data(1).resolveSibling("data-2"));
        restored.node(1).addSettings("log.dirs=" + disks.get(0) + "," + disks.get(1), DiskImage.SMALL_INDEXES);
        Path output = directory.resolve("restore.log");
        try (SteppedCommand command =
                new SteppedCommand(restored.restoreCommand(id, restored.node(1)), FILE_OPERATIONS, output)) {
            while (command.step()) {
                DiskImage image = DiskImage.of(disks);
                if (!image.isEmpty() && !halves.contains(image)) {

                    halves.add(image);
                }
            }
            assertThat(command.exitCode()).as(Files.readString(output)).isZero();
        }
        whole = DiskImage.of(disks);
        halves.remove(whole);
        System.out.println("a restore can be killed in " + halves.size() + " states");
        assertThat(halves).hasSizeGreaterThan(10);
    }

    @AfterEach
    void stopNode() {
        restored.killHighwater();
        restored.node(1).close();
    }

    @AfterAll
    static void stop() {
        halves.clear();
        restored.close();
    }

    @Test
    void highwaterStartsOnNoHalfAndASecondRunCompletesEach() throws Exception {
        for (DiskImage half : halves) {
            half.putBack();

            assertThatThrownBy(restored::startHighwater, "a start on %s", half)
                    .cause()
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("has not finished: run highwater restore again");
            restored.restore(id);

            DiskImage again = DiskImage.of(whole.roots());
            assertThat(again.named(MARK)).isEmpty();
            assertThat(again.segments()).isEqualTo(whole.segments());
        }
        restored.startHighwater();
        assertThat(Clients.readCommittedValues(restored.servers(), Shop.ORDERS)).isEqualTo(orders);
    }

    /** Kafka takes seconds to refuse, so it gets only the most complete half for each set of its meta.properties. */
    @Test
    void kafkaStartsOnNoHalf() throws Exception {
        Map<List<Path>, DiskImage> kinds = new LinkedHashMap<>();
        halves.forEach(half -> kinds.put(half.named("meta.properties"), half));
        NodeProcess node = restored.node(1);
        node.install(Program.KAFKA);
        for (DiskImage half : kinds.values()) {
            half.putBack();

            node.start();

            assertThat(node.awaitExitCode()).as("%s", half).isNotZero();
            restored.restore(id);
        }
        // It does not say why it ends, so this shows that the reason was the half.
        restored.startKafka();
        assertThat(Clients.readCommittedValues(restored.servers(), Shop.ORDERS)).isEqualTo(orders);
    }

    private static void backUpAShop(BackupCommands commands) throws ExecutionException, InterruptedException {
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder().brokers(1);
        Shop.SETTINGS.forEach(builder::config);
        commands.store().forEach(builder::config);
        try (HighwaterTestCluster cluster = builder.start();
                Shop shop = new Shop(Clients.admin(cluster), cluster.bootstrapServers(), 1)) {
            shop.order();
            BackupCommands.backUp(cluster.bootstrapServers()); // so that the orders have two pieces
            shop.awaitCommitAndCompaction();
            id = BackupCommands.backUp(cluster.bootstrapServers());
            orders = shop.orders();
        }
    }
}
