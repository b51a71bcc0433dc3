package io.highwater.cli.image;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.image.ImageSettings.Purpose;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Where the image keeps the data if no setting says so. The lines of the mounts are as Docker and containerd make them. */
@EnabledOnOs(OS.LINUX)
class DataFolderTest {
    private static final String OWN = "/var/lib/kafka/data";
    private static final String BITNAMI = "/bitnami/kafka/data";
    private static final String APACHE = "/tmp/kafka-logs";
    private static final String APACHE_WITHOUT_VARIABLES = "/tmp/kraft-combined-logs";
    private static final List<String> FOLDERS = List.of(BITNAMI, APACHE, APACHE_WITHOUT_VARIABLES, OWN);

    /** The folder for which each mount is meant. */
    private static final Map<String, String> MOUNTS = new TreeMap<>(Map.ofEntries(
            Map.entry("/bitnami", BITNAMI),
            Map.entry("/bitnami/kafka", BITNAMI),
            Map.entry(BITNAMI, BITNAMI),
            Map.entry("/tmp", APACHE),
            Map.entry(APACHE, APACHE),
            Map.entry(APACHE_WITHOUT_VARIABLES, APACHE_WITHOUT_VARIABLES),
            Map.entry(OWN, OWN),
            Map.entry("/bitnami/kafka/config", OWN),
            Map.entry("/tmp/kafka", OWN)));

    private static final String ID = "0123456789abcdef".repeat(4);
    private static final String NAMED = "/var/lib/docker/volumes/shop_data/_data %s rw master:1 - ext4 /dev/vda rw";
    private static final List<String> LASTING = List.of(
            NAMED,
            "/home/a\\040b/data %s rw - btrfs /dev/sda2 rw",
            "/data %s rw - tmpfs tmpfs rw",
            "/ %s rw - xfs /dev/nvme1n1 rw");
    private static final List<String> PASSING = List.of(
            "/var/lib/docker/volumes/" + ID + "/_data %s rw master:1 - ext4 /dev/vda rw",
            "/var/lib/containerd/io.containerd.grpc.v1.cri/containers/" + ID + "/volumes/" + ID
                    + " %s rw - ext4 /dev/vda rw",
            "/ %s rw,nosuid - tmpfs tmpfs rw");

    @TempDir
    Path directory;

    private int containers;

    @Test
    void aMountThatOutlivesTheContainerGetsTheData() throws Exception {
        for (String point : MOUNTS.keySet()) {
            for (String kind : LASTING) {
                expect(MOUNTS.get(point), List.of(kind.formatted(point)));
            }
            for (String kind : PASSING) {
                expect(MOUNTS.get(point).equals(BITNAMI) ? BITNAMI : OWN, List.of(kind.formatted(point)));
            }
        }
    }

    @Test
    void dataCountBeforeAnyMount() throws Exception {
        for (String folder : FOLDERS) {
            for (String point : MOUNTS.keySet()) {
                expect(folder, List.of(NAMED.formatted(point)), folder);
            }
        }
    }

    @Test
    void ofTwoFoldersBothAreNamedUnlessOneIsCertain() throws Exception {
        for (String first : FOLDERS) {
            for (String second : FOLDERS.subList(FOLDERS.indexOf(first) + 1, FOLDERS.size())) {
                String both = first + " and " + second + " both ";
                expect(both + "have the data of a node", List.of(), first, second);
                expect(
                        first.equals(BITNAMI) ? BITNAMI : both + "have the data of a node",
                        List.of(NAMED.formatted(first)),
                        first,
                        second);
                expect(
                        first.equals(BITNAMI) ? BITNAMI : both + "are mounted for data",
                        List.of(NAMED.formatted(first), NAMED.formatted(second)));
            }
            expect(first, List.of(NAMED.formatted("/tmp"), NAMED.formatted(first)));
        }
    }

    @Test
    void dataInAMountOfAllOfTmpMayBeThoseOfTheHost() throws Exception {
        List<String> both = List.of(NAMED.formatted("/tmp"), NAMED.formatted(OWN));
        expect(OWN, both, APACHE, OWN);
        expect(APACHE + " and " + OWN + " both are mounted for data", both, APACHE);
    }

    @Test
    void aSharedTmpGetsNoData() throws Exception {
        container(directory, List.of(NAMED.formatted("/tmp")));

        assertThat(start("KAFKA_CFG_NODE_ID=1")).contains("log.dirs=" + OWN, "KAFKA_LOG_DIRS");
        assertThat(start("KAFKA_ZOOKEEPER_CONNECT=zoo:2181")).contains("log.dirs=" + OWN);
        assertThat(start("KAFKA_NODE_ID=1")).contains("log.dirs=" + APACHE);
        assertThat(start("KAFKA_NODE_ID=2")).contains("log.dirs=" + OWN);

        container(directory, List.of(LASTING.get(1).formatted("/tmp")));
        Files.setAttribute(directory.resolve("tmp"), "unix:mode", Integer.parseInt("1777", 8));
        assertThat(start("KAFKA_NODE_ID=1")).contains("log.dirs=" + OWN);
    }

    @Test
    void dataInAMountedTmpAreFoundByTheirNodeAlone() throws Exception {
        container(directory, List.of(NAMED.formatted("/tmp")));
        Files.writeString(
                Files.createDirectories(Path.of(directory + APACHE)).resolve("meta.properties"), "node.id=2\n");

        assertThat(start("KAFKA_CFG_NODE_ID=2")).contains("log.dirs=" + APACHE);
        assertThat(start("KAFKA_NODE_ID=1")).contains("log.dirs=" + OWN);
    }

    @Test
    void aFolderForBothLogsKeepsItsTopics() throws Exception {
        String metadata = "KAFKA_METADATA_LOG_DIR=" + APACHE;
        container(directory, List.of(NAMED.formatted(APACHE)));
        Path folder = Files.createDirectories(Path.of(directory + APACHE));
        assertThat(start(metadata)).contains("log.dirs=" + APACHE);

        container(directory, List.of(NAMED.formatted(APACHE), NAMED.formatted(OWN)));
        Files.createFile(folder.resolve("meta.properties"));
        Files.createDirectory(folder.resolve("orders-0"));
        assertThat(start(metadata)).contains("log.dirs=" + APACHE);
    }

    @Test
    void aMountThatTheImagesVolumeCoversIsNamed() throws Exception {
        container(directory, List.of(NAMED.formatted("/var/lib/kafka")));

        assertThat(start())
                .contains("the data in " + OWN + " end with this container, although /var/lib/kafka is mounted");
    }

    @Test
    void theFolderOfTheMetadataLogIsNotTakenForTheData() throws Exception {
        container(directory, List.of(NAMED.formatted(APACHE_WITHOUT_VARIABLES), NAMED.formatted(OWN)));
        Files.createFile(Files.createDirectories(Path.of(directory + APACHE_WITHOUT_VARIABLES))
                .resolve("meta.properties"));

        assertThat(start("KAFKA_METADATA_LOG_DIR=" + APACHE_WITHOUT_VARIABLES)).contains("log.dirs=" + OWN);
    }

    @Test
    void aSettingIsObeyedAndAMountThatItMissesIsNamed() throws Exception {
        container(directory, List.of(NAMED.formatted(APACHE)));

        assertThat(start("KAFKA_LOG_DIRS=/data/a,/data/b"))
                .contains("log.dirs=/data/a,/data/b")
                .contains("the data in /data/a end with this container, although " + APACHE + " is mounted");
        assertThat(start("KAFKA_LOG_DIRS=" + APACHE + "/1/")).doesNotContain("is mounted");
        assertThat(start()).contains("log.dirs=" + APACHE).doesNotContain("is mounted");
    }

    @Test
    void aCheckLeavesASharedTmpToTheNodeThatStartsFirst() throws Exception {
        container(directory, List.of(NAMED.formatted("/tmp")));

        assertThat(run(directory, Purpose.CHECK, "KAFKA_NODE_ID=2")).contains("log.dirs=" + APACHE);
        assertThat(start("KAFKA_NODE_ID=1")).contains("log.dirs=" + APACHE);
        assertThat(run(directory, Purpose.CHECK, "KAFKA_NODE_ID=2")).contains("log.dirs=" + OWN);
    }

    private String start(String... variables) {
        return run(directory, Purpose.START, variables);
    }

    /** The setting in the first line, and then the notes. */
    private static String run(Path root, Purpose purpose, String... variables) {
        TestContainer container = new TestContainer(root);
        ImageSettings settings = container.read(purpose, null, List.of(variables));
        BrokerConfig config = settings.config(new ImageFormat(false, null, null, List.of()));
        return "log.dirs=" + config.raw().get("log.dirs") + "\n" + container.notes();
    }

    private void expect(String choice, List<String> mounts, String... withData) throws IOException {
        Path root = directory.resolve("root-" + containers++);
        container(root, mounts);
        for (String folder : withData) {
            Files.createFile(Files.createDirectories(Path.of(root + folder)).resolve("meta.properties"));
        }
        if (choice.contains(" both ")) {
            assertThatThrownBy(() -> run(root, Purpose.START)).hasMessageStartingWith(choice + ". ");
        } else {
            assertThat(run(root, Purpose.START)).as("%s", mounts).startsWith("log.dirs=" + choice + "\n");
        }
    }

    /** Like every container of the image, it has an anonymous volume, which a mount can replace. */
    private static void container(Path root, List<String> mounts) throws IOException {
        Files.createDirectories(root.resolve("tmp"));
        Files.write(
                Files.createDirectories(root.resolve("proc/self")).resolve("mountinfo"),
                Stream.concat(
                                Stream.of(
                                        "/ / rw - overlay overlay rw",
                                        PASSING.get(0).formatted(OWN)),
                                mounts.stream())
                        .map(line -> "2 1 8:1 " + line)
                        .toList());
    }
}
