package io.highwater.broker.cli;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code highwater start}: runs one broker in the foreground until a signal or a fatal error. */
final class StartCommand implements Command {
    private static final Logger LOG = LoggerFactory.getLogger(StartCommand.class);

    /** When the garbage of the start is collected: later than the first requests of a client that waited for it. */
    private static final int COLLECT_AFTER_S = 3;

    /** With a larger heap, collecting all of it would stop the broker for too long. */
    private static final long SMALL_HEAP_BYTES = 64 << 20;

    @Override
    public int run(Arguments arguments) throws InterruptedException {
        StopRequest stop = new StopRequest();
        StopSignals.install(stop::bySignal);
        BrokerConfig config = arguments.config();
        if (arguments.format()) {
            Broker.format(config);
        }
        Broker broker;
        try {
            broker = Broker.start(config, arguments.origin(), stop);
        } catch (StartRefusedException e) {
            if (stop.isAsked() && stop.exitCode() == 0) {
                LOG.info("stopped while starting");
                return 0;
            }
            throw e;
        }
        CompletableFuture.delayedExecutor(COLLECT_AFTER_S, TimeUnit.SECONDS).execute(StartCommand::collectGarbage);
        stop.await();
        broker.stop();
        return stop.exitCode();
    }

    /** Without load, the JVM would keep the garbage of the start, and the memory for it, for hours. */
    private static void collectGarbage() {
        if (Runtime.getRuntime().totalMemory() < SMALL_HEAP_BYTES) {
            System.gc();
        }
    }
}
