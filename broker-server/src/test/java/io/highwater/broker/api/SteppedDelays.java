package io.highwater.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Delays whose time begins at 0, when {@link Requests} arrive, and moves only if the test says so. One thread. */
public final class SteppedDelays implements Clock {
    private record Due(long atMs, Runnable task) {}

    private final PriorityQueue<Due> due = new PriorityQueue<>(Comparator.comparingLong(Due::atMs));
    private long nowMs;

    @Override
    public Runnable after(long delayMs, Runnable task) {
        Due timer = new Due(nowMs + delayMs, task);
        due.add(timer);
        return () -> due.remove(timer);
    }

    @Override
    public long monotonicMs() {
        return nowMs;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    public void advance(long ms) {
        for (long step = 0; step < ms; step++) {
            nowMs++;
            while (!due.isEmpty() && due.element().atMs <= nowMs) {
                due.remove().task.run();
            }
        }
    }

    /** Moves the time until the future succeeds, and returns by how much. */
    public long msUntil(Future<?> done) {
        long startMs = nowMs;
        while (!done.isComplete() && !due.isEmpty()) {
            advance(1);
        }
        assertThat(done.succeeded()).as("%s", done).isTrue();
        return nowMs - startMs;
    }

    /** A request of the newest version that arrives now. */
    public ApiRequest request(ApiMessage body) {
        ApiKeys api = ApiKeys.forId(body.apiKey());
        ApiRequest early = Requests.request(api, api.latestVersion(), body);
        return new ApiRequest(api, early.header(), body, 0, early.client(), nanos(), () -> {});
    }
}
