package io.highwater.controlplane.quorum;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.raft.ExpirationService;

/** A time that passes only in {@link #sleep}. One thread. */
final class SteppedClock implements Time, ExpirationService {
    private record Wait(long endMs, CompletableFuture<?> result) {}

    private final List<Wait> waits = new ArrayList<>();
    private long nowMs = 1_000_000;

    @Override
    public long milliseconds() {
        return nowMs;
    }

    @Override
    public long nanoseconds() {
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    @Override
    public void sleep(long ms) {
        nowMs += ms;
        List<Wait> over = waits.stream().filter(wait -> wait.endMs <= nowMs).toList();
        waits.removeAll(over);
        over.forEach(wait -> wait.result.completeExceptionally(new TimeoutException()));
    }

    @Override
    public <T> CompletableFuture<T> failAfter(long timeoutMs) {
        CompletableFuture<T> result = new CompletableFuture<>();
        waits.add(new Wait(nowMs + timeoutMs, result));
        return result;
    }
}
