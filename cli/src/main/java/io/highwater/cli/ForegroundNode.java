package io.highwater.cli;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.boot.StopRequest;
import io.highwater.cli.local.StopFile;
import io.highwater.scheduling.FatalErrors;
import io.highwater.scheduling.Threads;
import java.util.List;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/** Runs one node as this process, until a signal or a fatal error. */
final class ForegroundNode {
    /**
     * Classes of libraries that take long to initialize, in the order in which a start needs them. Most of a start is
     * spent in loading classes.
     */
    private static final List<String> SLOW_CLASSES = List.of(
            "org.apache.kafka.server.metrics.KafkaYammerMetrics",
            "io.netty.buffer.PooledByteBufAllocator",
            "io.vertx.core.impl.VertxImpl",
            "org.apache.kafka.common.protocol.ApiKeys",
            "org.apache.kafka.storage.internals.log.UnifiedLog",
            "org.apache.kafka.raft.KafkaRaftClient",
            "com.fasterxml.jackson.databind.node.InternalNodeMapper",
            "org.apache.kafka.clients.NetworkClient",
            "org.apache.kafka.controller.QuorumController",
            "org.apache.kafka.coordinator.group.GroupCoordinatorService");

    private ForegroundNode() {}

    /** Comes before anything can log. A node logs to standard output. */
    static void prepareProcess() {
        Thread.setDefaultUncaughtExceptionHandler(FatalErrors::onUncaught);
        Threads.start("highwater-class-loader", ForegroundNode::initializeSlowClasses);
    }

    /** Runs beside the main thread, which reads the configuration and opens directories meanwhile. */
    static void initializeSlowClasses() {
        for (String name : SLOW_CLASSES) {
            try {
                Class<?> unused = Class.forName(name);
            } catch (ClassNotFoundException | LinkageError e) {
                return; // The start reports this where it needs the class.
            }
        }
    }

    /** Returns the exit code. A signal can stop the node while {@code start} still runs. */
    static int run(Function<StopRequest, Broker> start) throws InterruptedException {
        HeapShrinking.start();
        StopRequest stop = new StopRequest();
        StopSignals.install(stop::bySignal);
        StopFile.watch(stop::bySignal);
        // No step of an orderly stop is needed after a breakdown, and each could hang. Closed sockets tell the others.
        var unused = stop.breakdown().thenRun(() -> Runtime.getRuntime().halt(stop.exitCode()));
        Broker broker;
        try {
            broker = start.apply(stop);
        } catch (StartRefusedException e) {
            awaitHalt(stop);
            if (stop.isAsked() && stop.exitCode() == 0) {
                LoggerFactory.getLogger(ForegroundNode.class).info("stopped while starting");
                return 0;
            }
            throw e;
        }
        stop.await();
        awaitHalt(stop);
        broker.stop();
        awaitHalt(stop);
        String fault = stop.fault();
        if (fault != null && Container.IS_ENTRY) {
            throw new StartRefusedException(fault); // as the last line
        }
        return stop.exitCode();
    }

    /** An exit must not come before the cause of a breakdown is in the log. */
    private static void awaitHalt(StopRequest stop) {
        if (stop.isBroken()) {
            stop.breakdown().toCompletableFuture().join();
        }
    }
}
