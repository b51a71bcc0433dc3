package io.highwater.storage.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.scheduling.Retry;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class FileRulesTest {
    private final AtomicInteger attempts = new AtomicInteger();

    static List<IOException> refusals() {
        return List.of(
                new AccessDeniedException("open"),
                new DirectoryNotEmptyException("folder"),
                new FileSystemException("open", null, "it is being used by another process"));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void aChangeWaitsUntilTheReadersHaveGone(IOException refusal) throws IOException {
        FileRules.whileDenied(failing(2, refusal), Duration.ofHours(1));

        assertThat(attempts).hasValue(3);
    }

    @Test
    void aReadOnlyFileIsDeleted(@TempDir Path directory) throws IOException {
        Path file = Files.createFile(directory.resolve("snapshot"));
        assertThat(file.toFile().setReadOnly()).isTrue();

        assertThat(FileRules.deleteIfExists(file)).isTrue();
    }

    @Test
    void theWaitEnds() {
        assertThatThrownBy(() -> FileRules.whileDenied(
                        failing(Integer.MAX_VALUE, new AccessDeniedException("open")), Duration.ofMillis(30)))
                .isInstanceOf(AccessDeniedException.class);
    }

    @Test
    void otherErrorsAreReportedAtOnce() {
        assertThatThrownBy(
                        () -> FileRules.whileDenied(failing(1, new NoSuchFileException("gone")), Duration.ofHours(1)))
                .isInstanceOf(NoSuchFileException.class);
    }

    private Retry.Call<Boolean> failing(int times, IOException error) {
        return () -> {
            if (attempts.incrementAndGet() <= times) {
                throw error;
            }
            return true;
        };
    }
}
