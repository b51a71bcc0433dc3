package io.highwater.broker.observe.plugin;

/** Builds the console: the live view and step mode. Found by {@link java.util.ServiceLoader}. */
public interface ConsolePlugin {
    /** Builds it on a node that starts and has no replicas yet. */
    Console create(ConsoleContext node);
}
