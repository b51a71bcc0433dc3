package io.highwater.broker.peer;

import io.highwater.replication.health.FencingEffect.Outcome;
import io.highwater.storage.system.SystemError;
import io.netty.channel.socket.DuplexChannel;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.internal.net.NetSocketInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import io.vertx.core.net.NetSocket;

/**
 * Checks whether a process listens at an address: connects and closes the connection without sending anything. Any
 * thread.
 */
public final class ListenerProbe implements AutoCloseable {
    /** Maximum time for a connection. A timeout is no refusal, because the network may lose packets. */
    public static final int TIMEOUT_MS = 1_000;

    private final Vertx vertx;
    private final NetClient client;
    private final HostResolver hosts;

    public ListenerProbe(Vertx vertx) {
        this.vertx = vertx;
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

    /**
     * Whether the machine accepts a connection, but no process notices it within that time. One that runs closes its side
     * when this one does, with any security protocol. The future never fails.
     */
    public Future<Boolean> isFrozen(String host, int port, long waitMs) {
        Promise<Boolean> frozen = Promise.promise();
        Future<NetSocket> connected = hosts.resolve(host).compose(address -> client.connect(port, address));
        connected.onSuccess(socket -> {
            socket.exceptionHandler(broken -> frozen.tryComplete(false))
                    .closeHandler(closed -> frozen.tryComplete(false));
            var unused = ((DuplexChannel)
                            ((NetSocketInternal) socket).channelHandlerContext().channel())
                    .shutdownOutput();
            frozen.future().onComplete(known -> socket.close());
        });
        var unused = vertx.setTimer(waitMs, passed -> frozen.tryComplete(connected.succeeded()));
        return frozen.future();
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
