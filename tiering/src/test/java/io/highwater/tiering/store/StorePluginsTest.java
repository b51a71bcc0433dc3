package io.highwater.tiering.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.log.remote.storage.ClassLoaderAwareRemoteStorageManager;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorePluginsTest {
    private static final String STORE = "highwater.tiered.store";
    private static final String CLASS_NAME = "remote.log.storage.manager.class.name";

    @TempDir
    Path temp;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/data/tiered | must be file:/path or s3://bucket/prefix",
                "file:tiered | must be absolute",
                "file://host/tiered | has no host",
                "s3:// | the name of a bucket",
                "s3://key:hush@bucket | the name of a bucket",
                "s3://bucket/a/../b | no part of the prefix",
                "s3://bucket?secret=hush | its options are",
                "s3://bucket?region= | the region must be",
                "s3://bucket?endpoint=127.0.0.1:9000 | the endpoint",
                "s3://bucket?endpoint=http://key:hush@127.0.0.1 | must not hold credentials"
            })
    void aBadAddressIsRefusedWithoutRepeatingIt(String address, String cause) {
        assertThatThrownBy(() -> StoreAddress.parse(address))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(cause)
                .hasMessageNotContaining("hush");
    }

    @Test
    void anAddressHasItsParts() {
        assertThat(StoreAddress.parse("file://" + temp.toUri().getPath())).isEqualTo(new StoreAddress.Directory(temp));
        assertThat(StoreAddress.parse("s3://logs")).isEqualTo(new StoreAddress.Bucket("logs", "", null, null));
        assertThat(StoreAddress.parse("s3://logs/a/b?endpoint=http://127.0.0.1:9000&region=eu-west-1"))
                .isEqualTo(new StoreAddress.Bucket("logs", "a/b/", "eu-west-1", URI.create("http://127.0.0.1:9000")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "node.id=1 | needs a store",
                "STORE=file:/a CLASS=com.example.Store | each choose a store",
                "STORE=file:/a rsm.config.address=file:/b | name different stores",
                "STORE=file:/a rsm.config.encryption.enabled=true | does not encrypt",
                "CLASS=io.highwater.tiering.store.BuiltInStorage | needs an address",
                "CLASS=java.lang.String | does not implement",
                "CLASS=com.example.Store | com.example.Store is missing. Put its jar into a directory, and set remote.log.storage.manager.class.path"
            })
    void settingsThatGiveNoStoreSayWhy(String settings, String cause) {
        Map<String, String> broker = new HashMap<>();
        for (String setting :
                settings.replace("STORE", STORE).replace("CLASS", CLASS_NAME).split(" ", -1)) {
            broker.put(setting.split("=", 2)[0], setting.split("=", 2)[1].replace("file:/", "file:" + temp.getRoot()));
        }

        assertThatThrownBy(() -> StorePlugins.open(broker, 1))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void theBuiltInClassMayBeNamedAndTouchesNothing() throws IOException {
        Map<String, String> broker =
                Map.of(STORE, "file:" + temp.resolve("store"), CLASS_NAME, BuiltInStorage.class.getName());

        try (RemoteStorageManager store = StorePlugins.open(broker, 1)) {
            assertThat(store).isInstanceOf(BuiltInStorage.class);
        }
        assertThat(temp).isEmptyDirectory();
    }

    @Test
    void aPluginComesFromItsOwnClassPathFirstAndGetsItsSettings() throws IOException {
        String file = Plugin.class.getName().replace('.', '/') + ".class";
        Files.createDirectories(temp.resolve(file).getParent());
        try (InputStream bytes = Plugin.class.getResourceAsStream("/" + file)) {
            Files.copy(bytes, temp.resolve(file));
        }
        Map<String, String> broker = Map.of(
                CLASS_NAME,
                Plugin.class.getName(),
                "remote.log.storage.manager.class.path",
                temp.toString(),
                "remote.log.storage.manager.impl.prefix",
                "own.",
                "own.colour",
                "blue",
                "rsm.config.size",
                "1");

        try (var store = (ClassLoaderAwareRemoteStorageManager) StorePlugins.open(broker, 7)) {
            assertThat(store.delegate())
                    .isNotInstanceOf(Plugin.class)
                    .hasToString("{broker.id=7, colour=blue, node.id=7}");
        }
    }

    @Test
    void theProbeOfANewDirectoryLeavesNothing() {
        assertThat(probe(temp.resolve("new/store"))).isEmpty();

        assertThat(temp).isEmptyDirectory();
    }

    @Test
    void theProbeFindsAFileInTheWayAndAStoreThatHasVanished() throws IOException {
        Path file = Files.writeString(temp.resolve("file"), "");
        assertThat(probe(file).orElseThrow()).contains("cannot write to " + file);

        Files.writeString(temp.resolve("tiered-store-in-use"), temp.resolve("gone") + "\n");
        assertThat(probe(temp.resolve("mistyped")).orElseThrow()).contains("not the one used before");
        assertThat(probe(temp.resolve("gone")).orElseThrow()).contains("has vanished");
    }

    private Optional<String> probe(Path root) {
        return StoreProbe.run(Map.of(STORE, "file:" + root, "log.dirs", temp.toString()), 1, Duration.ofMinutes(2));
    }

    /** Shows its settings, and stores nothing. */
    public static final class Plugin implements RemoteStorageManager {
        private Map<String, ?> settings = Map.of();

        @Override
        public void configure(Map<String, ?> given) {
            settings = new TreeMap<>(given);
        }

        @Override
        public Optional<CustomMetadata> copyLogSegmentData(RemoteLogSegmentMetadata segment, LogSegmentData files) {
            return Optional.empty();
        }

        @Override
        public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start) {
            return InputStream.nullInputStream();
        }

        @Override
        public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int start, int end) {
            return InputStream.nullInputStream();
        }

        @Override
        public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type) {
            return InputStream.nullInputStream();
        }

        @Override
        public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) {}

        @Override
        public void close() {}

        @Override
        public String toString() {
            return settings.toString();
        }
    }
}
