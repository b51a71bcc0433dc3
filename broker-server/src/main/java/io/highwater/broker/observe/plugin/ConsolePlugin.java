package io.highwater.broker.observe.plugin;

import io.highwater.broker.config.BrokerConfig;

/** Builds the console: the live view and step mode. Found by {@link java.util.ServiceLoader}. */
public interface ConsolePlugin {
    /** Fails if one of its settings is wrong. */
    void check(BrokerConfig config);

    /** Builds it on a node that starts and has no replicas yet. */
    Console create(ConsoleContext node);
}
