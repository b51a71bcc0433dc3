package io.highwater.storage.dir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.storage.dir.DirectoryRefusedException.Reason;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogDirectoryTest extends LogDirectoryFixture {
    private static final String CLUSTER = "r2mRbO3PSjeo4TK1FqgXUg";

    // ---- opening ----------------------------------------------------------------------------------------------------

    @Test
    void aMissingDirectoryIsCreatedAndLocked() throws Exception {
        Path path = root.resolve("a/b");

        try (LogDirectory directory = open(path)) {
            assertThat(directory.identity()).isNull();
            assertThat(path.resolve(".lock")).exists();

            writeIdentity(path, CLUSTER, NODE, TOPIC_ID);

            assertThat(directory.refreshIdentity()).isEqualTo(new DirectoryIdentity(CLUSTER, NODE, TOPIC_ID));
            assertThat(directory.identity()).isEqualTo(DirectoryIdentity.read(path));
        }
        assertThat(path.resolve(".lock")).doesNotExist();
    }

    @Test
    void aNameThatLeadsToTheDirectoryOfAnotherTopicIsRefused() throws Exception {
        try (LogDirectory directory = open(root.resolve("a"))) {
            directory.requireOwnName("Orders-0", List.of("orders-0", "Orders-0"));
            directory.requireOwnName("Orders-0", List.of("orders-1"));

            assertThatThrownBy(() -> directory.requireOwnName("Orders-0", List.of("orders-0")))
                    .hasMessageContaining("ignores letter case, so it cannot hold Orders-0 beside orders-0");
        }
    }

    @Test
    void anOldDirectoryWithoutAnIdOpens() throws Exception {
        try (LogDirectory directory = open(formatted("a", CLUSTER, NODE, null))) {
            assertThat(directory.identity()).isEqualTo(new DirectoryIdentity(CLUSTER, NODE, null));
        }
    }

    @Test
    void aLockFileOfAKilledProcessIsReused() throws Exception {
        Path path = Files.createDirectory(root.resolve("a"));
        Files.createFile(path.resolve(".lock"));

        open(path).close();

        assertThat(path.resolve(".lock")).doesNotExist();
    }

    @Test
    void aDirectoryLockedByThisProcessIsRefused() throws Exception {
        Path path = root.resolve("a");
        try (LogDirectory held = open(path)) {
            assertRefused(Reason.LOCKED, "log directory " + path + " is locked by this process already", path);

            assertThat(held.path().resolve(".lock")).exists();
        }
    }

    @Test
    void aDirectoryLockedByAnotherProcessIsRefused() throws Exception {
        Path path = Files.createDirectory(root.resolve("a"));
        Process other = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        LockHolder.class.getName(),
                        path.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            assertThat(other.inputReader().readLine()).isEqualTo("locked");

            assertRefused(Reason.LOCKED, "log directory " + path + " is locked by another process", path);

            assertThat(path.resolve(".lock")).exists();
        } finally {
            other.destroyForcibly().waitFor();
        }
        open(path).close();
    }

    // ---- refusals: one sentence, nothing changed --------------------------------------------------------------------

    @Test
    void anotherNodesDirectoryIsRefused() throws Exception {
        Path path = formatted("a", CLUSTER, 4, TOPIC_ID);

        assertRefused(Reason.OTHER_NODE, "log directory " + path + " belongs to node 4, this is node 3", path);
    }

    @Test
    void aDirectoryOfAnotherClusterIsRefused() throws Exception {
        Path path = formatted("a", "foreign", NODE, TOPIC_ID);
        Map<String, String> before = contents();

        DirectoryRefusedException refused = catchThrowableOfType(
                DirectoryRefusedException.class, () -> LogDirectory.openAll(List.of(path), NODE, CLUSTER));

        assertThat(refused.reason()).isEqualTo(Reason.FOREIGN_CLUSTER);
        assertThat(refused)
                .hasMessage(
                        "log directory " + path + " belongs to cluster foreign, but this node belongs to " + CLUSTER);
        assertThat(contents()).isEqualTo(before);
    }

    @Test
    void directoriesOfTwoClustersAreRefused() throws Exception {
        Path one = formatted("a", CLUSTER, NODE, TOPIC_ID);
        Path two = formatted("b", "foreign", NODE, Uuid.randomUuid());

        assertRefused(
                Reason.FOREIGN_CLUSTER,
                "log directory " + two + " belongs to cluster foreign, but " + one + " belongs to " + CLUSTER,
                one,
                two);
    }

    @Test
    void aCopiedDirectoryIsRefused() throws Exception {
        Path one = formatted("a", CLUSTER, NODE, TOPIC_ID);
        Path two = formatted("b", CLUSTER, NODE, TOPIC_ID);

        assertRefused(
                Reason.TWICE,
                "log directory " + two + " has the directory id " + TOPIC_ID + " of another one: is it a copy?",
                one,
                two);
    }

    @Test
    void aDirectoryGivenTwiceIsRefused() {
        Path path = root.resolve("a");
        Path same = root.resolve("b/../a");

        assertRefused(Reason.TWICE, "log directory " + same + " is given twice", path, same);
    }

    @Test
    void aFileInsteadOfADirectoryIsRefused() throws Exception {
        Path file = Files.createFile(root.resolve("a"));

        assertRefused(Reason.UNUSABLE, "log directory " + file + " is not a directory", file);
    }

    @Test
    void ifADirectoryCannotBeCreatedThoseCreatedBeforeAreDeleted() throws Exception {
        Path made = root.resolve("new/a");
        Path impossible = Files.createFile(root.resolve("file")).resolve("b");

        DirectoryRefusedException refused = assertRefused(Reason.UNUSABLE, null, made, impossible);

        assertThat(refused.directory()).isEqualTo(impossible);
        assertThat(refused).hasMessageContaining("log directory " + impossible);
        assertThat(root.resolve("new")).doesNotExist();
    }

    @Test
    void anUnwritableDirectoryIsRefused() {
        Path unwritable = Path.of("/proc/highwater");
        assumeTrue(OS.LINUX.isCurrentOs(), "needs a file system nobody can write to");

        DirectoryRefusedException refused = assertRefused(Reason.UNUSABLE, null, unwritable);

        assertThat(refused).hasMessageStartingWith("log directory /proc/highwater cannot be used: ");
    }

    @Test
    void whenTheSecondDirectoryIsLockedTheFirstIsReleased() throws Exception {
        Path free = root.resolve("free");
        Path held = root.resolve("held");
        try (LogDirectory holder = open(held)) {
            assertRefused(Reason.LOCKED, "log directory " + holder + " is locked by this process already", free, held);
        }
        open(free).close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "version=1\nnode.id=3\n",
                "version=1\ncluster.id=c\n",
                "version=1\ncluster.id=c\nnode.id=three\n",
                "version=1\ncluster.id=c\nnode.id=3\ndirectory.id=no-uuid\n",
                "version=0\ncluster.id=c\nbroker.id=3\n",
                "version=2\ncluster.id=c\nnode.id=3\n",
                "cluster.id=c\\u12\n",
                "",
            })
    void anInvalidIdentityIsRefused(String content) throws Exception {
        Path path = Files.createDirectory(root.resolve("a"));
        Files.writeString(path.resolve("meta.properties"), content);

        DirectoryRefusedException refused = assertRefused(Reason.BAD_IDENTITY, null, path);

        assertThat(refused)
                .hasMessageStartingWith(path.resolve("meta.properties").toString());
    }

    // ---- identity ---------------------------------------------------------------------------------------------------

    @Test
    void anIdentityWrittenByKafkaIsRead() throws Exception {
        Files.writeString(root.resolve("meta.properties"), """
            #
            #Sun Nov 29 18:14:37 UTC 2026
            node.id=1
            directory.id=HaaWoFztTA2LfebCDBgHjg
            version=1
            cluster.id=r2mRbO3PSjeo4TK1FqgXUg
            """);

        assertThat(DirectoryIdentity.read(root)).isEqualTo(new DirectoryIdentity(CLUSTER, 1, TOPIC_ID));
    }

    // ---- clean shutdown
    // -------------------------------------------------------------------------------------------------

    @Test
    void theMarkerOfACleanShutdownIsReadOnce() throws Exception {
        try (LogDirectory directory = open(root.resolve("a"))) {
            directory.markCleanShutdown(299);

            assertThat(directory.path().resolve(".kafka_cleanshutdown"))
                    .hasContent("{\"version\":0,\"brokerEpoch\":299}");
            assertThat(directory.takeCleanShutdown()).isEqualTo(new CleanShutdown(299));
            assertThat(directory.takeCleanShutdown()).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{}", "{\"version\":0}", "not json", "{\"brokerEpoch\":99999999999999999999}"})
    void aMarkerWithoutAnEpochIsValid(String content) throws Exception {
        try (LogDirectory directory = open(root.resolve("a"))) {
            Files.writeString(directory.path().resolve(".kafka_cleanshutdown"), content);

            assertThat(directory.takeCleanShutdown()).isEqualTo(new CleanShutdown(-1));
        }
    }

    @Test
    void aFileInPlaceOfTheDirectoryFailsTheLookAtItsRoom(@TempDir Path parent) throws Exception {
        assumeFalse(FileRules.OF_WINDOWS, "Windows renames no directory with open files");
        Path path = parent.resolve("logs");
        try (LogDirectory replaced =
                LogDirectory.openAll(List.of(path), 1, null).get(0)) {
            Files.move(path, parent.resolve("away"));
            Files.createFile(path);

            assertThatThrownBy(replaced::usableBytes).isInstanceOf(NotDirectoryException.class);

            Files.delete(path); // or the close fails too
        }
    }

    @Test
    void usableAndTotalBytesAreThoseOfTheFileSystem() throws Exception {
        try (LogDirectory directory = open(root.resolve("a"))) {
            assertThat(directory.usableBytes()).isBetween(0L, directory.totalBytes());
        }
    }

    private Path formatted(String name, String clusterId, int nodeId, @Nullable Uuid directoryId) throws IOException {
        Path path = Files.createDirectory(root.resolve(name));
        writeIdentity(path, clusterId, nodeId, directoryId);
        return path;
    }

    private static void writeIdentity(Path path, String clusterId, int nodeId, @Nullable Uuid id) throws IOException {
        Files.writeString(
                path.resolve("meta.properties"),
                "version=1\ncluster.id=" + clusterId + "\nnode.id=" + nodeId
                        + (id == null ? "" : "\ndirectory.id=" + id));
    }

    private DirectoryRefusedException assertRefused(Reason reason, @Nullable String message, Path... paths) {
        Map<String, String> before = contents();

        DirectoryRefusedException refused = catchThrowableOfType(
                DirectoryRefusedException.class, () -> LogDirectory.openAll(List.of(paths), NODE, null));

        assertThat(refused.reason()).isEqualTo(reason);
        assertThat(refused.getMessage()).doesNotContain("\n");
        if (message != null) {
            assertThat(refused).hasMessage(message);
        }
        assertThat(contents()).isEqualTo(before);
        return refused;
    }

    /** Every path below the root with its content. */
    private Map<String, String> contents() {
        Map<String, String> contents = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : (Iterable<Path>) paths::iterator) {
                contents.put(path.toString(), Files.isRegularFile(path) ? Files.readString(path) : "");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return contents;
    }

    /** Locks a directory until it is killed. */
    static final class LockHolder {
        private LockHolder() {}

        public static void main(String[] args) throws Exception {
            LogDirectory.openAll(List.of(Path.of(args[0])), NODE, null);
            System.out.println("locked");
            Thread.currentThread().join();
        }
    }
}
