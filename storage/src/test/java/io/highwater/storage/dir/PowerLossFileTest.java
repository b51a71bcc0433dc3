package io.highwater.storage.dir;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.system.PageCacheIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PowerLossFileTest {
    @ParameterizedTest
    @CsvSource({"boot-1, false, 0", "boot-1, true, 0", "boot-2, true, 0", "boot-2, false, 200"})
    void onlyAnUncleanStopWithANewPageCacheIsAPowerLoss(
            String pageCache, boolean clean, long lossMs, @TempDir Path directory) throws IOException {
        assertThat(PowerLossFile.onStart(directory, "boot-1", 100)).isEqualTo(PowerLossFile.NEVER);
        if (clean) {
            new CleanShutdown(1).write(directory);
        }

        assertThat(PowerLossFile.onStart(directory, pageCache, 200)).isEqualTo(lossMs);
        CleanShutdown.take(directory);
        assertThat(PowerLossFile.onStart(directory, pageCache, 300))
                .as("after a kill")
                .isEqualTo(lossMs);
        new CleanShutdown(2).write(directory);
        assertThat(PowerLossFile.onStart(directory, "boot-3", 400))
                .as("after a reboot")
                .isEqualTo(lossMs);
    }

    @Test
    void aCorruptFileShowsNoPowerLoss(@TempDir Path directory) throws IOException {
        PowerLossFile.onStart(directory, PageCacheIdentity.of(directory), 100);
        Path file = directory.resolve(PowerLossFile.NAME);
        byte[] whole = Files.readAllBytes(file);
        for (int i = 0; i < whole.length; i++) {
            byte[] corrupt = whole.clone();
            corrupt[i] ^= 1;
            Files.write(file, corrupt);

            assertThat(PowerLossFile.onStart(directory, PageCacheIdentity.of(directory), 200))
                    .isEqualTo(PowerLossFile.NEVER);
            assertThat(file).hasBinaryContent(whole);
        }
    }
}
