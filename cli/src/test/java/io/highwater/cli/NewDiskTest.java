package io.highwater.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.boot.Node;
import io.highwater.broker.boot.NodeFormatting;
import io.highwater.broker.boot.OfflineDirectories;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.storage.dir.FileTree;
import io.highwater.storage.dir.KnownDirectories;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.Reader;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each kind of node gets a new disk in each way, while the disk of another log directory is not mounted. */
class NewDiskTest {
    private static final String CLUSTER = "AAAAAAAAAAAAAAAAAAAAAQ";
    private static final String BASE = """
            node.id=1
            process.roles=broker,controller
            controller.listener.names=CONTROLLER
            listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093""";
    private static final Pattern ADVICE = Pattern.compile("highwater (format -c FILE(?: --[a-z-]+)*)");

    private enum Kind {
        ALONE("--standalone", "controller.quorum.bootstrap.servers=localhost:9093"),
        VOTER("--no-initial-controllers", "controller.quorum.voters=1@localhost:9093,2@localhost:9193"),
        BROKER(
                "--no-initial-controllers",
                "process.roles=broker\nlisteners=PLAINTEXT://localhost:9092\ncontroller.quorum.voters=2@localhost:9193");

        final String firstFlag;
        final String settings;

        Kind(String firstFlag, String settings) {
            this.firstFlag = firstFlag;
            this.settings = settings;
        }
    }

    private enum Change {
        DELETED,
        DELETED_WITH_ITS_PARENT,
        EMPTIED,
        ADDED
    }

    private enum Step {
        /** With the flags of the first format, as in a script that runs before each start. */
        IGNORE_FORMATTED,
        START_WITH_FORMAT,
        WHAT_A_START_ADVISES
    }

    @TempDir
    Path root;

    static Stream<Arguments> cases() {
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Change.values())
                        .flatMap(change -> Stream.of(Step.values()).map(step -> Arguments.of(kind, change, step))));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void theNewDiskIsUsedAndTheUnmountedOneStaysUntouched(Kind kind, Change change, Step step) throws IOException {
        Path first = root.resolve("first");
        Path fresh = root.resolve("disk/data");
        Path unmounted = root.resolve("unmounted/data");
        runOnce(kind, change == Change.ADDED ? List.of(first, unmounted) : List.of(first, unmounted, fresh));
        String identity = Files.readString(first.resolve("meta.properties"));
        unmount(unmounted);
        if (change != Change.ADDED) {
            FileTree.delete(change == Change.DELETED_WITH_ITS_PARENT ? fresh.getParent() : fresh);
        }
        if (change == Change.EMPTIED) {
            Files.createDirectories(fresh.resolve("lost+found"));
        }
        configure(kind, List.of(first, unmounted, fresh));

        switch (step) {
            case IGNORE_FORMATTED ->
                assertThat(run("format -c FILE --ignore-formatted -t " + CLUSTER + " " + kind.firstFlag))
                        .contains(unmounted + " was on a disk");
            case START_WITH_FORMAT -> {
                NodeFormatting.format(config(), null);
                // Volumes of a container can share their device, so one that is left out is only missing.
                if (change == Change.DELETED || change == Change.DELETED_WITH_ITS_PARENT) {
                    assertThat(fresh).doesNotExist();
                    followAdviceAbout(fresh);
                }
            }
            case WHAT_A_START_ADVISES -> followAdviceAbout(fresh);
        }

        assertThat(adviceAbout(fresh)).isEmpty();
        assertThat(Files.exists(fresh.resolve("meta.properties")) || step == Step.WHAT_A_START_ADVISES)
                .isTrue();
        assertThat(look().usable().logDirectories()).containsExactly(first, fresh);
        assertThat(unmounted).isEmptyDirectory();
        assertThat(first.resolve("meta.properties")).hasContent(identity);
    }

    @ParameterizedTest
    @EnumSource
    void theAdviceForAnUnmountedDiskGivesItUp(Kind kind) throws IOException {
        Path unmounted = root.resolve("unmounted/data");
        runOnce(kind, List.of(root.resolve("first"), unmounted));
        unmount(unmounted);
        assertThat(run("format -c FILE --ignore-formatted")).contains("All other log directories are formatted");

        followAdviceAbout(unmounted);

        assertThat(unmounted.resolve("meta.properties")).exists();
        assertThat(look().causes()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theAdviceWorksIfNoLogDirectoryIsLeft(Kind kind) throws IOException {
        List<Path> lost = List.of(root.resolve("disks/a"), root.resolve("disks/b"));
        runOnce(kind, lost, "metadata.log.dir=" + text(root.resolve("first")));
        FileTree.delete(root.resolve("disks"));

        followAdviceAbout(lost.get(0));

        assertThat(look().usable().logDirectories()).isEqualTo(lost);
    }

    @Test
    void theAdviceWorksIfTheOnlyControllerHasLostItsSeparateMetadata() throws IOException {
        Path metadata = root.resolve("first");
        Path data = root.resolve("data");
        runOnce(Kind.ALONE, List.of(data), "metadata.log.dir=" + text(metadata));
        Files.createDirectory(data.resolve("orders-0"));
        FileTree.delete(metadata);

        followAdviceAbout(metadata);

        assertThat(metadata.resolve("meta.properties")).exists();
    }

    private void runOnce(Kind kind, List<Path> directories, String... more) throws IOException {
        configure(kind, directories, more);
        run("format -c FILE -t " + CLUSTER + " " + kind.firstFlag);
        new KnownDirectories(root.resolve("first")).update(directories, List.of());
    }

    private void configure(Kind kind, List<Path> directories, String... more) throws IOException {
        String logDirs =
                String.join(",", directories.stream().map(NewDiskTest::text).toList());
        Files.writeString(
                root.resolve("settings"),
                String.join("\n", BASE, kind.settings, "log.dirs=" + logDirs, String.join("\n", more)));
    }

    private static String text(Path path) {
        return path.toString().replace('\\', '/');
    }

    /** Leaves an empty directory, whose parent was a mount point at the last start. */
    private void unmount(Path directory) throws IOException {
        FileTree.delete(directory);
        Files.createDirectory(directory);
        Path file = root.resolve("first").resolve(KnownDirectories.FILE_NAME);
        Properties known = new Properties();
        try (Reader reader = Files.newBufferedReader(file)) {
            known.load(reader);
        }
        known.setProperty(
                directory.toString(), directory.getParent().toRealPath().toString());
        try (Writer writer = Files.newBufferedWriter(file)) {
            known.store(writer, null);
        }
    }

    private void followAdviceAbout(Path directory) throws IOException {
        var advice = ADVICE.matcher(adviceAbout(directory));
        if (advice.find()) {
            run(advice.group(1));
        }
    }

    /** What a start says, if it would not use the directory. */
    private String adviceAbout(Path directory) throws IOException {
        try {
            OfflineDirectories offline = look();
            NodeFormat.check(offline.usable(), null);
            return offline.causes().getOrDefault(directory, "");
        } catch (StartRefusedException | ControlPlaneException e) {
            return Reason.of(e);
        }
    }

    private String run(String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ")));
        words.set(words.indexOf("FILE"), root.resolve("settings").toString());
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        int exitCode = Commands.run(words.toArray(String[]::new), out, out);
        assertThat(exitCode).as(said.toString(UTF_8)).isZero();
        return said.toString(UTF_8);
    }

    private OfflineDirectories look() throws IOException {
        return OfflineDirectories.of(Node.settings(config()), false);
    }

    private BrokerConfig config() throws IOException {
        return BrokerConfig.load(root.resolve("settings"), Map.of());
    }
}
