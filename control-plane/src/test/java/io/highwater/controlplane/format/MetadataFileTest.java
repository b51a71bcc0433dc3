package io.highwater.controlplane.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.controlplane.ControlPlaneException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MetadataFileTest {
    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip"})
    void aRecordThatCannotBeReadNamesItsFile(String codec, @TempDir Path directory) throws IOException {
        MemoryRecords batch =
                MemoryRecords.withRecords(5L, Compression.of(codec).build(), new SimpleRecord(new byte[] {1}));
        Path file = Files.write(directory.resolve("00000000000000000005.log"), Utils.toArray(batch.buffer()));

        assertThatThrownBy(() -> new MetadataFile(file).read(0, message -> {}))
                .isInstanceOf(ControlPlaneException.class)
                .hasMessageContainingAll(file.toString(), "offset 5");
    }

    @Test
    void aBatchThatIsShorterThanItsHeaderEndsTheFile(@TempDir Path directory) throws IOException {
        ByteBuffer batch =
                ByteBuffer.allocate(60).putLong(0).putInt(48).putInt(0).put((byte) 2);
        List<ApiMessage> read = new ArrayList<>();

        new MetadataFile(Files.write(directory.resolve("0.log"), batch.array())).read(0, read::add);

        assertThat(read).isEmpty();
    }
}
