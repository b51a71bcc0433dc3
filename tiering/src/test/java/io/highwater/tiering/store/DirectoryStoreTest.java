package io.highwater.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryStoreTest extends StoreContract {
    @Override
    String shown(String key) {
        return key.replace('/', File.separatorChar);
    }

    @Override
    Map<String, String> settings() {
        return Map.of("address", "file:" + root());
    }

    @Override
    List<String> keys() throws IOException {
        try (Stream<Path> files = Files.walk(root())) {
            return files.filter(Files::isRegularFile)
                    .map(file -> root().relativize(file).toString().replace(File.separatorChar, '/'))
                    .toList();
        }
    }

    /** As Kafka loads it. */
    @Test
    void itWorksWithoutTheClassesOfOtherModules() throws Exception {
        ClassLoader libraries = new ClassLoader(getClass().getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith("io.highwater.")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        };
        URL module = BuiltInStorage.class.getProtectionDomain().getCodeSource().getLocation();
        Segment segment = new Segment("orders", 100, true);
        try (URLClassLoader loader = new URLClassLoader(new URL[] {module}, libraries);
                RemoteStorageManager plugin = (RemoteStorageManager) loader.loadClass(BuiltInStorage.class.getName())
                        .getConstructor()
                        .newInstance()) {
            plugin.configure(settings());
            plugin.copyLogSegmentData(segment.metadata, segment.files);

            assertThat(all(plugin.fetchLogSegment(segment.metadata, 0))).isEqualTo(segment.log);
            assertThat(plugin.fetchIndex(segment.metadata, RemoteStorageManager.IndexType.OFFSET))
                    .hasContent("offset");
            plugin.deleteLogSegmentData(segment.metadata);
            assertThat(keys()).isEmpty();
        }
    }

    @Test
    void onlyACopyCreatesTheDirectory() throws Exception {
        Segment segment = new Segment("orders", 10, true);

        assertThatThrownBy(() -> storage.deleteLogSegmentData(segment.metadata))
                .hasMessageContaining("may not be mounted");
        assertThat(root()).doesNotExist();
    }

    @Test
    void deletingRemovesEmptyFoldersAndWhatACrashLeft() throws Exception {
        Segment segment = copied(10);
        Path uploads = root().resolve(".uploads");
        Files.writeString(uploads.resolve(Path.of(segment.key(".log.1234")).getFileName()), "half");

        storage.deleteLogSegmentData(segment.metadata);

        try (Stream<Path> left = Files.walk(root())) {
            assertThat(left).containsExactly(root(), uploads);
        }
    }

    @ParameterizedTest(name = "the mount point stays: {0}")
    @ValueSource(booleans = {true, false})
    void aStoreThatIsAwayIsAnErrorUntilItIsBack(boolean mountPointStays) throws Exception {
        Segment segment = copied(10);
        Path away = Files.move(root(), temp.resolve("away"));
        if (mountPointStays) {
            Files.createDirectory(root());
        }

        assertAllCallsFail(storage, segment);

        assertThat(Files.deleteIfExists(root())).isEqualTo(mountPointStays);
        Files.move(away, root());
        assertThat(all(storage.fetchLogSegment(segment.metadata, 0))).isEqualTo(segment.log);
    }

    @Test
    void aRestartedBrokerDoesNotCreateTheStoreAgain() throws Exception {
        Map<String, String> broker = Map.of("highwater.tiered.store", "file:" + root(), "log.dirs", temp.toString());
        Segment segment = new Segment("orders", 10, true);
        try (RemoteStorageManager first = StorePlugins.open(broker, 1)) {
            first.copyLogSegmentData(segment.metadata, segment.files);
        }
        Files.move(root(), temp.resolve("away"));

        try (RemoteStorageManager second = StorePlugins.open(broker, 1)) {
            assertAllCallsFail(second, segment);
        }
        assertThat(root()).doesNotExist();

        Path mistyped = temp.resolve("stoer");
        try (RemoteStorageManager third = StorePlugins.open(
                Map.of("highwater.tiered.store", "file:" + mistyped, "log.dirs", temp.toString()), 1)) {
            assertAllCallsFail(third, segment);
        }
        assertThat(mistyped).doesNotExist();
    }

    @Test
    void aDamagedRecordOfUseIsWrittenAnew() throws Exception {
        copied(10);
        Path usage = Files.write(temp.resolve("usage"), new byte[] {(byte) 0xff});

        new DirectoryRoot(root(), usage, true).check();

        assertThat(usage).hasContent(root().toString());
    }

    @Test
    void aNewBrokerOfAClusterThatHasCopiedNeedsTheStoreToBeThere() throws Exception {
        Segment segment = new Segment("orders", 10, true);
        Path stray = Files.createDirectories(root().resolve("lost+found"));

        try (RemoteStorageManager store =
                StorePlugins.open(Map.of("highwater.tiered.store", "file:" + root()), 1, () -> true)) {
            assertThatThrownBy(() -> store.copyLogSegmentData(segment.metadata, segment.files))
                    .hasMessageContaining("may not be mounted");
            try (Stream<Path> left = Files.list(root())) {
                assertThat(left).containsExactly(stray);
            }

            Files.createDirectory(root().resolve(".uploads"));
            store.copyLogSegmentData(segment.metadata, segment.files);
            assertThat(all(store.fetchLogSegment(segment.metadata, 0))).isEqualTo(segment.log);
        }
    }

    @Test
    void aDirectoryThatAnotherPluginFilledIsAdopted() throws Exception {
        Segment segment = copied(10);
        Files.delete(root().resolve(".uploads"));

        try (BuiltInStorage other = new BuiltInStorage()) {
            other.configure(settings());
            assertThat(all(other.fetchLogSegment(segment.metadata, 0))).isEqualTo(segment.log);
        }
    }

    @Test
    void theLongestTopicNameFits() throws Exception {
        Segment segment = new Segment("t".repeat(249), 10, true);

        storage.copyLogSegmentData(segment.metadata, segment.files);

        assertThat(all(storage.fetchLogSegment(segment.metadata, 0))).isEqualTo(segment.log);
    }

    private static void assertAllCallsFail(RemoteStorageManager store, Segment segment) {
        assertThatThrownBy(() -> store.copyLogSegmentData(segment.metadata, segment.files))
                .hasMessageContaining("has vanished, is not mounted");
        assertThatThrownBy(() -> store.fetchLogSegment(segment.metadata, 0))
                .isExactlyInstanceOf(RemoteStorageException.class)
                .hasMessageContaining("has vanished, is not mounted");
        assertThatThrownBy(() -> store.deleteLogSegmentData(segment.metadata))
                .hasMessageContaining("has vanished, is not mounted");
    }

    private Path root() {
        return temp.resolve("tiered store");
    }
}
