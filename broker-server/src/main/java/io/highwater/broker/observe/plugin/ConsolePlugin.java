package io.highwater.broker.observe.plugin;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.scheduling.Clock;

/** Builds the console: the live view and step mode. Found by {@link java.util.ServiceLoader}. */
public interface ConsolePlugin {
    /** Fails if one of its settings is wrong. */
    void check(BrokerConfig config, Clock clock);

    /** Builds it on a node that starts and has no replicas yet. */
    Console create(ConsoleContext node);
}
