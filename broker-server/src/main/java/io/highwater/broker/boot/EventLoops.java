package io.highwater.broker.boot;

import io.highwater.scheduling.FatalErrors;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.transport.Transport;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All event loops of a broker. Any thread. */
final class EventLoops {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);

    /** The only way to keep Vert.x from creating Netty's DNS client. It is read when a Vert.x is created. */
    private static final String NO_DNS_CLIENT = "vertx.disableDnsResolver";

    private final List<EventExecutor> loops = new ArrayList<>();
    private final List<EventExecutor> withAcceptor = new ArrayList<>();

    EventLoops(Vertx vertx) {
        ((VertxInternal) vertx).nettyEventLoopGroup().forEach(loops::add);
        withAcceptor.addAll(loops);
        withAcceptor.add(withoutAppends(vertx));
    }

    /**
     * The loop that accepts connections. It also serves HTTP and a combined node's controller, but no broker listener. So it
     * appends no records, and goes on while a disk hangs.
     */
    static EventLoop withoutAppends(Vertx vertx) {
        return ((VertxInternal) vertx).acceptorEventLoopGroup().next();
    }

    /** All of them, and last the one {@link #withoutAppends}. */
    List<Executor> all() {
        return List.copyOf(withAcceptor);
    }

    /** Those of the broker's listeners. */
    List<EventExecutor> executors() {
        return List.copyOf(loops);
    }

    /** The event loop of the current thread; any one if the thread is not an event loop. */
    Executor here() {
        for (EventExecutor loop : withAcceptor) {
            if (loop.inEventLoop()) {
                return loop;
            }
        }
        return loops.get(ThreadLocalRandom.current().nextInt(loops.size()));
    }

    /**
     * Tells the node if a loop ends or meets a fatal error, until the result is run. Netty does not replace a loop, so its
     * connections would never be served again.
     */
    Runnable watch(FatalErrors.Listener node) {
        AtomicBoolean watching = new AtomicBoolean(true);
        for (EventExecutor loop : withAcceptor) {
            loop.execute(() -> {
                var unused = FatalErrors.bindThread(node);
            });
            var unused = loop.terminationFuture().addListener(ended -> {
                if (watching.get()) {
                    node.onFatalError("an event loop has ended", ended.cause());
                }
            });
        }
        return () -> watching.set(false);
    }

    /** Netty's native epoll if it can be loaded, or else Java NIO. */
    private static Transport transport() {
        Transport epoll = Transport.EPOLL; // null without its classes, as in the jar of the test kit
        if (epoll == null || !System.getProperty("os.name").equals("Linux")) {
            return Transport.NIO;
        }
        if (epoll.available()) {
            return epoll;
        }
        LOG.info(
                "sockets use Java NIO, which needs more CPU than epoll: {}. If the temporary directory is"
                        + " noexec or read-only, set -Dio.netty.native.workdir",
                epoll.unavailabilityCause().toString());
        return Transport.NIO;
    }

    /** Starts them. Restores the system property: a program that embeds a node may have a Vert.x of its own. */
    static synchronized Vertx start() {
        String before = System.setProperty(NO_DNS_CLIENT, "true");
        try {
            // We use no files of Vert.x.
            VertxOptions options = new VertxOptions()
                    .setEventLoopPoolSize(Runtime.getRuntime().availableProcessors())
                    .setFileSystemOptions(
                            new FileSystemOptions().setFileCachingEnabled(false).setClassPathResolvingEnabled(false));
            return Vertx.builder().with(options).withTransport(transport()).build();
        } finally {
            if (before == null) {
                System.clearProperty(NO_DNS_CLIENT);
            } else {
                System.setProperty(NO_DNS_CLIENT, before);
            }
        }
    }
}
