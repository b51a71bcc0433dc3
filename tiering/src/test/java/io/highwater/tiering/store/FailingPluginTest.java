package io.highwater.tiering.store;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.junit.jupiter.api.Test;

class FailingPluginTest {
    @Test
    void anyErrorOfItsSetUpNamesThePluginAndTheCause() {
        Map<String, String> broker = Map.of("remote.log.storage.manager.class.name", Failing.class.getName());

        assertThatThrownBy(() -> StorePlugins.open(broker, 1))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("Cannot load the plug-in " + Failing.class.getName(), "no HTTP client");
    }

    public static final class Failing implements RemoteStorageManager {
        @Override
        public void configure(Map<String, ?> settings) {
            throw new ServiceConfigurationError("no HTTP client");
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
        public void close() {
            throw new AssertionError("not configured");
        }
    }
}
