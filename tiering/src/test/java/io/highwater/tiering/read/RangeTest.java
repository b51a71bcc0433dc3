package io.highwater.tiering.read;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.scheduling.Clock;
import io.highwater.tiering.access.RemoteStore;
import java.io.ByteArrayInputStream;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RangeTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 11, 12, 60})
    void lessThanAHeaderAtTheEndIsDamage(int sizeBytes) {
        RemoteStore zeros = new RemoteStore(
                (RemoteStorageManager) Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {RemoteStorageManager.class},
                        (proxy, method, arguments) -> new ByteArrayInputStream(new byte[sizeBytes])),
                Clock.SYSTEM);
        RemoteLogSegmentId id = RemoteLogSegmentId.generateNew(new TopicIdPartition(Uuid.ONE_UUID, 0, "orders"));
        RemoteLogSegmentMetadata segment = new RemoteLogSegmentMetadata(id, 0, 9, 0, 1, 0, sizeBytes, Map.of(0, 0L));

        assertThatThrownBy(() -> Range.read(zeros, new RangeBuffers(100, 0, 1 << 20), segment, 0, 100))
                .isInstanceOf(RemoteDamageException.class);
    }
}
