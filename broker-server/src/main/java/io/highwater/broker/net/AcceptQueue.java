package io.highwater.broker.net;

import io.highwater.broker.inspection.journal.RefusalCause;
import io.highwater.broker.limits.queue.FairQueue;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Hands accepted sockets to the event loops no faster than these take them. Addresses take turns, so that others
 * do not wait behind one that floods the node. The listener goes on accepting meanwhile, because in the queue of the operating system all
 * addresses would wait behind the flood. Used on the loop that accepts.
 */
final class AcceptQueue {
    /** So many sockets may be on their way to the event loops. */
    static final int MAX_HANDED_OVER = 32;

    /** So many may wait even if the node has no room for more connections. */
    static final int MIN_WAITING = 32;

    /** After this time, sockets that one stuck event loop has not taken no longer keep new ones from the other loops. */
    private static final long STUCK_MS = 250;

    private final Set<Channel> handedOver = new HashSet<>();

    /** The sockets that each loop has not taken yet, with those that no longer count as handed over. */
    private final Map<Executor, Integer> untaken = new HashMap<>();

    private final FairQueue<Accepted> waiting = new FairQueue<>();
    private final String listener;
    private final NetworkContext network;
    private final ScheduledExecutorService acceptor;
    private final Consumer<Channel> register;
    private boolean isCheckScheduled;

    private record Accepted(Channel channel, InetAddress address) {}

    /** @param register gives a socket its event loop, or closes it */
    AcceptQueue(
            String listener, NetworkContext network, ScheduledExecutorService acceptor, Consumer<Channel> register) {
        this.listener = listener;
        this.network = network;
        this.acceptor = acceptor;
        this.register = register;
    }

    void add(Channel channel) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
            channel.unsafe().closeForcibly();
            return;
        }
        waiting.add(remote.getAddress(), new Accepted(channel, remote.getAddress()));
        advance();
    }

    /** Closes the sockets that wait. Any thread. */
    void clear() {
        tryRun(acceptor, () -> {
            Accepted next;
            while ((next = waiting.poll()) != null) {
                next.channel.unsafe().closeForcibly();
            }
            network.connections().setWaiting(this, 0);
        });
    }

    private void advance() {
        Accepted next;
        while (handedOver.size() < MAX_HANDED_OVER && (next = waiting.poll()) != null) {
            handOver(next.channel);
        }
        ConnectionLimits limits = network.connections();
        limits.setWaiting(this, waiting.size());
        while (waiting.size() > MIN_WAITING && limits.areTooManyWaiting(waiting.size())) {
            refuse(waiting.removeFromLongest());
            limits.setWaiting(this, waiting.size());
        }
        limits.onSockets(acceptor);
        if (waiting.size() > 0 && !isCheckScheduled) {
            isCheckScheduled = true;
            var unused = acceptor.schedule(this::passStuckLoops, STUCK_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void handOver(Channel channel) {
        register.accept(channel);
        // The loop runs this after it has set up the connection.
        if (channel.isOpen() && tryRun(channel.eventLoop(), () -> tryRun(acceptor, () -> onTaken(channel)))) {
            handedOver.add(channel);
            untaken.merge(channel.eventLoop(), 1, Integer::sum);
        }
    }

    private void onTaken(Channel channel) {
        handedOver.remove(channel);
        untaken.merge(channel.eventLoop(), -1, Integer::sum);
        advance();
    }

    /** Vert.x uses the loops in turn, whatever their state, so a stuck one would soon have all places. */
    private void passStuckLoops() {
        isCheckScheduled = false;
        if (untaken.containsValue(0)) {
            handedOver.clear();
        }
        advance();
    }

    private void refuse(Accepted accepted) {
        String reason =
                "connections arrive faster than the event loops take them, and this address has most of those that wait";
        network.refusals().onClosed(RefusalCause.CONNECTION_RATE, accepted.address, listener, reason);
        network.connections()
                .refusals()
                .add(accepted.address, "from " + accepted.address.getHostAddress() + " on " + listener, reason);
        network.metrics().refused();
        accepted.channel.unsafe().closeForcibly();
    }

    /** Returns false if the loop has ended. */
    private static boolean tryRun(Executor loop, Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }
}
