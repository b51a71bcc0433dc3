package io.highwater.broker.cli;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code highwater start}: runs one broker in the foreground until a signal or a fatal error. */
final class StartCommand implements Command {
    private static final Logger LOG = LoggerFactory.getLogger(StartCommand.class);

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
        stop.await();
        broker.stop();
        return stop.exitCode();
    }
}
