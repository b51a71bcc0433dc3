package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A file of settings that started a release starts this version. */
@Tag("long")
class ReleasedSettingsIT {
    /** Equal files of several releases are tried once. */
    static Collection<Path> files() throws IOException {
        Map<List<String>, Path> files = new LinkedHashMap<>();
        for (Release release : Release.all()) {
            for (Path file : SettingsFiles.of(release)) {
                files.putIfAbsent(Files.readAllLines(file), file);
            }
        }
        return files.values();
    }

    @ParameterizedTest
    @MethodSource("files")
    void itStarts(Path file, @TempDir Path directory) throws IOException {
        List<String> lines = Files.readAllLines(file);

        assertThat(lines).isNotEmpty();
        assertThatNoException().isThrownBy(() -> new SettingsTrial(directory).startAndKill(lines));
    }
}
