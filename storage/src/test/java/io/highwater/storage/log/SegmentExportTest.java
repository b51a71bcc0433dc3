package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentExportTest {
    /** As when its topic is deleted during a copy to the remote store, which then ends without an error. */
    @Test
    void aLogThatIsClosedMeanwhileFailsLikeAMissingFile(@TempDir Path directory) throws IOException {
        try (DamagedLog damaged = new DamagedLog(directory);
                SegmentExport export =
                        Objects.requireNonNull(damaged.log.tiering().export(20))) {
            damaged.restart(() -> {});
            for (long offset : List.of(20L, 40L)) {
                Files.deleteIfExists(damaged.file(offset, ".snapshot"));
            }

            assertThatThrownBy(() -> export.producerSnapshot(LogFixture.NOW)).isInstanceOf(IOException.class);
            assertThat(export.isUnchanged()).isFalse();
        }
    }
}
