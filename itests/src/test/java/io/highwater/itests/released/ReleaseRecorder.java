package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Saves what a built release offers and stores, see docs/internals/releases.md. Not part of the default build. */
class ReleaseRecorder {
    @TempDir
    Path directory;

    @Test
    void record() throws Exception {
        Path home = home();
        Build build = Build.at(home);
        Release release = new Release(home.getFileName().toString());
        Files.createDirectories(release.file(""));
        Set<String> commands = CommandLine.of(build, directory);
        boolean allFeatures = commands.stream().anyMatch(line -> line.startsWith("api broker EndTxn "));
        boolean hasTier = QueueAndTier.isOffered(commands);
        boolean hasSearch = commands.contains("lesson command up"); // both came with 0.6

        Files.write(release.file("commands.txt"), commands);
        Files.write(release.file("signatures.txt"), Signatures.of(build));
        Files.write(
                release.file("running.txt"),
                shortened(RunningSurface.of(
                        build, directory, allFeatures, hasTier, UnfinishedDrain.isOffered(commands), hasSearch)));
        recordData(build, release, allFeatures, hasTier, false);
        recordData(build, release, allFeatures, hasTier, true);
    }

    @Test
    void recordSettings() throws Exception {
        Path home = home();
        SettingsFiles.record(Build.at(home), new Release(home.getFileName().toString()), directory);
    }

    @Test
    void recordBackupsAndIdsInDoubt() throws Exception {
        Build build = Build.at(home());
        Release release = new Release(home().getFileName().toString());
        Path folder = Files.createDirectories(release.file(""));
        Files.write(release.file("backup-fields.txt"), shortened(StoredBackups.record(build, folder, directory)));
        IdsInDoubt.record(build, release, directory.resolve("doubted"));
    }

    @Test
    void recordKitRoutes() throws Exception {
        Build build = Build.at(home());
        Release release = new Release(home().getFileName().toString());
        Files.createDirectories(release.file(""));
        Files.write(release.file(KitRoutes.FILE), KitRoutes.of(build, directory));
    }

    @Test
    void recordSeveralDirectories() throws Exception {
        Release release = new Release(home().getFileName().toString());
        Files.createDirectories(release.file(""));
        SeveralDirectories.record(Build.at(home()), release, directory);
    }

    private static Path home() throws IOException {
        return Path.of(Objects.requireNonNull(
                        System.getProperty("highwater.release"), "-Dhighwater.release must name a built checkout"))
                .toRealPath();
    }

    /** A field with its type needs no line without one. */
    private static Set<String> shortened(Set<String> lines) {
        Set<String> kept = new TreeSet<>(lines);
        lines.forEach(line -> kept.remove(line.substring(0, line.lastIndexOf(' '))));
        return kept;
    }

    /** The killed node continues with the data of the stopped one. */
    private void recordData(Build build, Release release, boolean allFeatures, boolean hasTier, boolean kill)
            throws Exception {
        String name = kill ? "killed" : "stopped";
        Path store = directory.resolve("stored-objects");
        boolean hasDrain = UnfinishedDrain.isOffered(release.commands());
        CommandLine commands = new CommandLine(build, directory);
        Map<String, String> more = hasTier ? QueueAndTier.settings(store) : Map.of();
        BuildCluster cluster = new BuildCluster(build, directory.resolve("stored"));
        NodeProcess node = cluster.node(1);
        try (cluster;
                Workload workload = new Workload(cluster.startFirst(more).address(), allFeatures, hasTier)) {
            if (!kill) {
                workload.create();
            }
            workload.write(kill ? 2 : 1);
            if (hasDrain && !kill) {
                // Without the store, so that only broker 1 has a claim there.
                UnfinishedDrain.leave(node, cluster.startBroker(Map.of()), workload.admin(), commands);
            }
            Set<String> content = StoredContent.of(node.address(), allFeatures);
            if (hasDrain) {
                content.addAll(UnfinishedDrain.status(node.address(), commands));
                assertThat(content).anyMatch(line -> line.startsWith("move "));
            }
            assertThat(content).anyMatch(line -> line.startsWith("record orders"));
            Files.write(release.file(name + ".txt"), content);
            if (!kill) {
                node.stop();
            }
        }
        Archives.pack(node.data(), release.file(name + ".zip"));
        if (hasTier) {
            Archives.pack(store, release.file(name + "-store.zip"));
        }
    }
}
