package io.highwater.storage.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FileRulesTest {
    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void aChangeWaitsUntilTheReadersHaveGone() throws IOException {
        FileRules.whileDenied(failing(2, new AccessDeniedException("open")), Duration.ofHours(1));

        assertThat(attempts).hasValue(3);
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

    private FileRules.Change failing(int times, IOException error) {
        return () -> {
            if (attempts.incrementAndGet() <= times) {
                throw error;
            }
        };
    }
}
