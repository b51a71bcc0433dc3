package io.highwater.tiering;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.scheduling.Clock;
import io.highwater.tiering.access.RemoteStore;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreErrorsTest {
    @Test
    void aReasonThatAPluginHidesInACauseIsNamedOnce(@TempDir Path directory) throws IOException {
        var id = RemoteLogSegmentId.generateNew(new TopicIdPartition(Uuid.ONE_UUID, 0, "orders"));
        var segment = new RemoteLogSegmentMetadata(id, 0, 9, 0, 1, 0, 100, Map.of(0, 0L));
        WatchedStore plugin = new WatchedStore(directory);
        try (RemoteStore store = new RemoteStore(plugin, Clock.SYSTEM)) {
            plugin.beforeCall = () -> {
                plugin.beforeCall = () -> {};
                throw new IllegalStateException("no answer", new IOException(new ConnectException("refused")));
            };

            assertThatThrownBy(() -> store.delete(segment))
                    .hasMessage(RemoteStore.nameOf(segment)
                            + ": no answer: java.io.IOException: java.net.ConnectException: refused");
        }
    }
}
