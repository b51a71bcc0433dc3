package io.highwater.broker.observe.http;

import io.highwater.broker.inspection.Sight;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The user of an HTTP request. Any thread.
 *
 * @param sights each decides by the ACLs of its moment, so that an open page loses what is revoked
 * @param threads where those may be used
 */
public record Viewer(Supplier<Sight> sights, Executor threads) {
    /** Without an authorizer, or with a token. */
    public static final Viewer OF_ALL = new Viewer(Sight::whole, Runnable::run);

    /** Makes one answer. Fails with Kafka's {@code AuthorizationException} if a stream's user has lost its right. */
    public <T extends @Nullable Object> CompletionStage<T> sees(Function<Sight, T> answer) {
        return CompletableFuture.supplyAsync(() -> answer.apply(sights.get()), threads);
    }
}
