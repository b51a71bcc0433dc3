package io.highwater.broker.observe.http;

import io.netty.channel.Channel;
import io.vertx.core.Future;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.impl.tcp.TcpHttpServer;
import io.vertx.core.internal.CloseableResource;
import io.vertx.core.internal.http.HttpServerInternal;
import java.lang.reflect.Field;

/**
 * Finds the socket on which an HTTP server listens. Vert.x shows it only as the parent of a connection, and with TLS it
 * shows no connection before the handshake, so a flood of handshakes could not be limited.
 */
final class AcceptingSocket {
    private AcceptingSocket() {}

    /** @throws ReflectiveOperationException with another version of Vert.x than ours */
    static Channel of(HttpServer listening) throws ReflectiveOperationException {
        var http = (TcpHttpServer) ((HttpServerInternal) listening).unwrap();
        Object shared = ((CloseableResource<?>) field(http.tcpServer(), "resource")).get();
        return (Channel) ((Future<?>) field(shared, "bindFuture")).result();
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
