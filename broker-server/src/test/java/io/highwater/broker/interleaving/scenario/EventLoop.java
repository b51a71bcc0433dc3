package io.highwater.broker.interleaving.scenario;

import io.highwater.broker.interleaving.schedule.Tasks;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** The event loop of one connection. */
final class EventLoop implements Executor {
    private static final ThreadLocal<Executor> CURRENT = new ThreadLocal<>();

    private final Tasks.Lane lane = new Tasks.Lane(true);

    private EventLoop() {}

    /** Handles a request on a new loop, as far as that needs no other operation. */
    static <T> Future<T> handle(Class<T> type, Supplier<Future<@Nullable ApiMessage>> handler) {
        Promise<T> response = Promise.promise();
        new EventLoop().execute(() -> handler.get().map(type::cast).onComplete(response));
        Tasks.finish();
        return response.future();
    }

    static Executor current() {
        return Objects.requireNonNull(CURRENT.get());
    }

    @Override
    public void execute(Runnable task) {
        Tasks.add(
                lane,
                () -> {
                    CURRENT.set(this);
                    task.run();
                },
                false);
    }
}
