package io.highwater.broker.cli;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.NodeFormatting;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.cli.local.StopFile;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.thread.FatalErrors;
import io.highwater.broker.thread.Threads;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code highwater start}: runs one broker in the foreground until a signal or a fatal error. */
final class StartCommand extends Command {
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

    final NodeOptions node = new NodeOptions(this, NodeOptions.FILE);
    final Option<Boolean> format = flag(
            "--format",
            "format empty log directories first, for the cluster that highwater.cluster.id names. Only for a"
                    + " node's first start: later, an empty directory may be a disk that is not mounted");
    final VoterOptions voters = new VoterOptions(this, meaning -> "with --format: " + meaning);

    StartCommand() {
        super(
                Jvm.NODE,
                "INFO",
                "start",
                "",
                "run one node in the foreground; a single node formats its log directories at its first start",
                "0 after a clean stop, 1 if it cannot start or has failed");
        node.set.alias("--override");
    }

    /** A node logs to standard output. */
    @Override
    void prepareProcess(List<String> words) {
        Thread.setDefaultUncaughtExceptionHandler(FatalErrors::onUncaught);
        Threads.create("highwater-class-loader", StartCommand::initializeSlowClasses)
                .start();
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

    @Override
    void check() throws WrongUsageException {
        refuseIf(voters.value != null && !format.isGiven(), name + " takes initial controllers only with --format");
    }

    @Override
    int run() throws InterruptedException {
        Logger log =
                LoggerFactory.getLogger(StartCommand.class); // not static: other commands load this class too early
        StopRequest stop = new StopRequest();
        StopSignals.install(stop::bySignal);
        StopFile.watch(stop::bySignal);
        // No step of an orderly stop is needed after a breakdown, and each could hang. Closed sockets tell the others.
        var unused = stop.breakdown().thenRun(() -> Runtime.getRuntime().halt(stop.exitCode()));
        BrokerConfig config = node.config();
        if (format.isGiven()) {
            NodeFormatting.format(config, voters.value);
        }
        ImageNode image = node.image;
        Broker broker;
        try {
            broker = image == null ? Broker.start(config, node.origin(), stop) : image.start(stop);
        } catch (StartRefusedException e) {
            awaitHalt(stop);
            if (stop.isAsked() && stop.exitCode() == 0) {
                log.info("stopped while starting");
                return 0;
            }
            throw e;
        }
        if (image != null) {
            image.warnings(broker).forEach(warning -> shell.note("warning: " + warning));
        }
        // A container does not know the addresses at which a person reaches it.
        if (broker.isNew() && config.isBroker() && !Container.IS_ENTRY) {
            err.print(FirstSteps.of(config, broker.ports()));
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
