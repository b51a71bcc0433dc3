package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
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
        recordData(build, release, false);
        recordData(build, release, true);
    }

    @Test
    void recordSurface() throws Exception {
        Build build = Build.at(home());
        Surface.record(Surface.COMMANDS, CommandLine.of(build, directory), home());
        Surface.record(Surface.SIGNATURES, Signatures.of(build), home());
        Surface.record(Surface.RUNNING, RunningSurface.of(build, directory), home());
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
        Surface.record(Surface.BACKUPS, StoredBackups.record(build, folder, directory), home());
        IdsInDoubt.record(build, release, directory.resolve("doubted"));
    }

    @Test
    void recordKitRoutes() throws Exception {
        Surface.record(Surface.KIT_ROUTES, KitRoutes.of(Build.at(home()), directory), home());
    }

    @Test
    void recordSeveralDirectories() throws Exception {
        Release release = new Release(home().getFileName().toString());
        Files.createDirectories(release.file(""));
        SeveralDirectories.record(Build.at(home()), release, directory);
    }

    @Test
    void recordJobs() throws Exception {
        Release release = new Release(home().getFileName().toString());
        Files.createDirectories(release.file(""));
        StoredPositions.record(Build.at(home()), release, Files.createDirectory(directory.resolve("positions")));
        UnfinishedFactorChange.record(Build.at(home()), release, directory);
    }

    private static Path home() throws IOException {
        return Path.of(Objects.requireNonNull(
                        System.getProperty("highwater.release"), "-Dhighwater.release must name a built checkout"))
                .toRealPath();
    }

    /** The killed node continues with the data of the stopped one. */
    private void recordData(Build build, Release release, boolean kill) throws Exception {
        String name = kill ? "killed" : "stopped";
        Path store = directory.resolve("stored-objects");
        CommandLine commands = new CommandLine(build, directory);
        Map<String, String> more = QueueAndTier.settings(store);
        BuildCluster cluster = new BuildCluster(build, directory.resolve("stored"));
        NodeProcess node = cluster.node(1);
        try (cluster;
                Workload workload = new Workload(cluster.startFirst(more).address())) {
            if (!kill) {
                workload.create();
            }
            workload.write(kill ? 2 : 1);
            if (!kill) {
                // Without the store, so that only broker 1 has a claim there.
                UnfinishedDrain.leave(node, cluster.startBroker(Map.of()), workload.admin(), commands);
            }
            Set<String> content = StoredContent.of(node.address());
            content.addAll(UnfinishedDrain.status(node.address(), commands));
            assertThat(content).anyMatch(line -> line.startsWith("move "));
            assertThat(content).anyMatch(line -> line.startsWith("record orders"));
            Files.write(release.file(name + ".txt"), content);
            if (!kill) {
                node.stop();
            }
        }
        Archives.pack(node.data(), release.file(name + ".zip"));
        Archives.pack(store, release.file(name + "-store.zip"));
    }
}
