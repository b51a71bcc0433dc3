package io.highwater.broker.backup.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.scheduling.Clock;
import io.highwater.tiering.store.ObjectStore;
import io.highwater.tiering.store.ObjectStores;
import java.io.IOException;
import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class StoreCallsTest {
    /** As a file whose server is gone: no interrupt ends its write, and closing it waits for that write. */
    private static final class HungFile extends AbstractInterruptibleChannel {
        final CompletableFuture<Boolean> begun = new CompletableFuture<>();
        final CompletableFuture<Boolean> served = new CompletableFuture<>();

        boolean write() throws IOException {
            begin();
            try {
                begun.complete(true);
                return served.join();
            } finally {
                end(true);
            }
        }

        @Override
        protected void implCloseChannel() {
            served.join();
        }
    }

    @Test
    void aDirectoryIsWaitedForWhileItHangsOrItsServerFails(@TempDir Path root) throws IOException {
        HungFile file = new HungFile();
        AtomicInteger attempts = new AtomicInteger();
        try (ObjectStore directory = ObjectStores.open("file:" + root, Map.of(), null)) {
            StoreCalls calls = new StoreCalls(directory, 1, Duration.ofMillis(10), Clock.SYSTEM);
            StoreRetries retries = new StoreRetries(60_000, reason -> file.served.complete(true));

            assertThat(calls.begin("hung", retries, file::write).await()).isTrue();
            StoreCalls.Call<Boolean> failing = calls.begin("failing", retries, () -> {
                String reason = attempts.incrementAndGet() == 1 ? "Stale file handle" : "No space left on device";
                throw new IOException(reason, new IOException(reason));
            });
            assertThatThrownBy(failing::await).hasMessageContaining("No space");
            assertThat(attempts).hasValue(2);
            calls.close();
        }
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void nobodyWaitsForADirectoryThatHangs(@TempDir Path root) throws IOException {
        HungFile file = new HungFile();
        try (ObjectStore directory = ObjectStores.open("file:" + root, Map.of(), null)) {
            StoreCalls calls = new StoreCalls(directory, 1, Duration.ofMillis(10), Clock.SYSTEM);
            StoreCalls.Call<Boolean> running = calls.begin("first", StoreRetries.NONE, file::write);
            StoreCalls.Call<Boolean> waiting = calls.begin("second", StoreRetries.NONE, () -> true);
            file.begun.join();

            assertThatThrownBy(running::await).hasMessageContainingAll("the store hangs", "first");
            assertThatThrownBy(waiting::await).hasMessageContainingAll("the store hangs", "second");
            calls.close();
        } finally {
            file.served.complete(true);
        }
    }
}
