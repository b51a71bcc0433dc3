package io.highwater.broker.observe.plugin;

import io.highwater.broker.api.RequestInterceptor;
import io.highwater.broker.observe.http.HttpRoutes;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the console adds to a node.
 *
 * @param onBroker called once while the node starts, if it is a broker
 * @param routes its pages and answers over HTTP
 * @param interceptor between connections and the handlers of their requests; null for nothing, which costs nothing
 */
public record Console(
        Consumer<BrokerParts> onBroker,
        List<HttpRoutes> routes,
        @Nullable RequestInterceptor interceptor) {
    /** Nothing. */
    public static final Console NONE = new Console(broker -> {}, List.of(), null);
}
