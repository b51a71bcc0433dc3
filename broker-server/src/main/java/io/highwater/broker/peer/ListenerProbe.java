package io.highwater.broker.peer;

import io.highwater.replication.health.FencingEffect.Outcome;
import io.highwater.storage.system.SystemError;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;

/**
 * Checks whether a process listens at an address: connects and closes the connection without sending anything. Any
 * thread.
 */
public final class ListenerProbe implements AutoCloseable {
    /** Maximum time for a connection. A timeout is no refusal, because the network may lose packets. */
    public static final int TIMEOUT_MS = 1_000;

    private final NetClient client;
    private final HostResolver hosts;

    public ListenerProbe(Vertx vertx) {
        hosts = new HostResolver(vertx);
        client = vertx.createNetClient(new NetClientOptions().setConnectTimeout(TIMEOUT_MS));
    }

    /**
     * Tries to connect once. The future never fails. It completes within {@link #TIMEOUT_MS}, plus the time to resolve
     * the name.
     */
    public Future<Outcome> connect(String host, int port) {
        return hosts.resolve(host)
                .compose(address -> client.connect(port, address))
                .map(socket -> {
                    var unused = socket.close();
                    return Outcome.CONNECTED;
                })
                .otherwise(ListenerProbe::outcome);
    }

    /** Only a refusal shows that no process listens. */
    static Outcome outcome(Throwable failure) {
        return SystemError.CONNECTION_REFUSED.causes(failure) ? Outcome.REFUSED : Outcome.UNCLEAR;
    }

    @Override
    public void close() {
        var unused = client.close();
    }
}
