package io.highwater.controlplane.access;

import io.highwater.scheduling.ThreadPool;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * The threads that call one plugin, which may wait, for example for a policy server. Each listener has a pool for
 * clients and one for other nodes, so clients that wait delay neither replication nor the quorum. Any thread.
 *
 * <p>Threads start when they are needed and end when they are idle. They are never interrupted, because they also
 * append to logs.
 */
public final class PluginThreads {
    /** Of one pool: twice Kafka's default number of request threads. */
    public static final int MAX_THREADS = 16;

    /** Tasks in the queue of one pool. More are refused with a {@link RejectedExecutionException}. */
    public static final int MAX_WAITING = 10_000;

    private final String plugin;
    private final Map<String, Executor> ofClients = new ConcurrentHashMap<>();
    private final Map<String, Executor> ofNodes = new ConcurrentHashMap<>();

    /** Starts no thread yet. The name of the plugin goes into those of the threads. */
    public PluginThreads(String plugin) {
        this.plugin = plugin;
    }

    /** The pool for a request. */
    public Executor of(ClientRequest request) {
        String listener = request.caller().listenerName();
        return request.isBetweenNodes()
                ? ofNodes.computeIfAbsent(listener, name -> pool(plugin + "-nodes-" + name))
                : ofClients.computeIfAbsent(listener, name -> pool(plugin + "-" + name));
    }

    /** A single pool with these limits. */
    public static ThreadPool pool(String name) {
        return new ThreadPool("highwater-" + name, MAX_THREADS, MAX_WAITING);
    }
}
