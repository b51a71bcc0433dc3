package io.highwater.broker.peer;

import io.netty.util.NetUtil;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Resolves host names with the JDK, on a worker, so that the hosts file, {@code nsswitch.conf} and
 * {@code networkaddress.cache.ttl} hold as they do for Kafka. Vert.x must only be given the numeric addresses from here:
 * it would resolve a name on its event loop. Any thread.
 */
public final class HostResolver {
    private final VertxInternal vertx;
    private final Lookup lookup;

    /** One for each name, so that a name server that is silent does not take all workers. */
    private final Map<String, CompletableFuture<List<String>>> running = new ConcurrentHashMap<>();

    /** May wait, as long as the system's resolver does. */
    interface Lookup {
        InetAddress[] of(String host) throws UnknownHostException;
    }

    /** Keeps no results: the JDK has the cache. */
    public HostResolver(Vertx vertx) {
        this(vertx, InetAddress::getAllByName);
    }

    HostResolver(Vertx vertx, Lookup lookup) {
        this.vertx = (VertxInternal) vertx;
        this.lookup = lookup;
    }

    /** The first numeric address of a host. Completes on the caller's context. */
    public Future<String> resolve(String host) {
        return resolveAll(host).map(addresses -> addresses.get(0));
    }

    /** Tries the numeric addresses of a host in turn. If none works, fails as the first one did. */
    public <T> Future<T> connect(String host, Function<String, Future<T>> attempt) {
        return resolveAll(host).compose(addresses -> {
            Future<T> connected = attempt.apply(addresses.get(0));
            for (String next : addresses.subList(1, addresses.size())) {
                connected =
                        connected.recover(first -> attempt.apply(next).recover(later -> Future.failedFuture(first)));
            }
            return connected;
        });
    }

    private Future<List<String>> resolveAll(String host) {
        if (NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
            return Future.succeededFuture(List.of(host));
        }
        ContextInternal context = vertx.getOrCreateContext();
        CompletableFuture<List<String>> own = new CompletableFuture<>();
        CompletableFuture<List<String>> earlier = running.putIfAbsent(host, own);
        if (earlier == null) {
            // The internal pool, because logins and large requests use the other one.
            try {
                vertx.internalWorkerPool().executor().execute(() -> lookUp(host, own));
            } catch (RejectedExecutionException e) {
                own.completeExceptionally(e);
            }
        }
        return Future.fromCompletionStage(earlier == null ? own : earlier, context);
    }

    private void lookUp(String host, CompletableFuture<List<String>> result) {
        try {
            List<String> addresses =
                    Stream.of(lookup.of(host)).map(InetAddress::getHostAddress).toList();
            running.remove(host);
            result.complete(addresses);
        } catch (UnknownHostException | RuntimeException e) {
            running.remove(host);
            result.completeExceptionally(new IOException("cannot resolve " + host + " (" + e.getMessage() + ")", e));
        }
    }
}
