package io.highwater.broker.net;

import io.highwater.broker.security.RefusedClientLog;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Hands accepted sockets to the event loops no faster than these take them. Addresses take turns, so a flood of connections
 * delays only itself. The listener goes on accepting meanwhile, because in the queue of the operating system all
 * addresses would wait behind the flood. Used on the loop that accepts.
 */
final class AcceptQueue {
    /** So many sockets may be on their way to the event loops. */
    static final int MAX_HANDED_OVER = 32;

    /** So many may wait even if the node has no room for more connections. */
    static final int MIN_WAITING = 32;

    private final ClientQueues<Accepted> waiting = new ClientQueues<>();
    private final RefusedClientLog refusals = new RefusedClientLog(Connection.LOG, "refused connection");
    private final String listener;
    private final NetworkContext network;
    private final Executor acceptor;
    private final Consumer<Channel> handOver;
    private int handedOver;

    private record Accepted(Channel channel, InetAddress address) {}

    /** @param handOver gives a socket its event loop, or closes it */
    AcceptQueue(String listener, NetworkContext network, Executor acceptor, Consumer<Channel> handOver) {
        this.listener = listener;
        this.network = network;
        this.acceptor = acceptor;
        this.handOver = handOver;
    }

    void add(Channel channel) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
            channel.unsafe().closeForcibly();
            return;
        }
        waiting.add(remote.getAddress(), new Accepted(channel, remote.getAddress()));
        boolean hasRoom = network.connections().beginsToWait();
        handOverWaiting();
        if (!hasRoom && waiting.size() > MIN_WAITING) {
            refuse(waiting.removeFromLongest());
        }
    }

    /** Closes the sockets that wait. Any thread. */
    void clear() {
        tryRun(acceptor, () -> {
            Accepted next;
            while ((next = waiting.poll()) != null) {
                close(next);
            }
        });
    }

    private void handOverWaiting() {
        Accepted next;
        while (handedOver < MAX_HANDED_OVER && (next = waiting.poll()) != null) {
            network.connections().endsWaiting();
            handOver.accept(next.channel);
            // The loop runs this after it has set up the connection.
            if (next.channel.isOpen() && tryRun(next.channel.eventLoop(), () -> tryRun(acceptor, this::onTaken))) {
                handedOver++;
            }
        }
    }

    private void onTaken() {
        handedOver--;
        handOverWaiting();
    }

    private void refuse(Accepted accepted) {
        refusals.add(
                accepted.address,
                "from " + accepted.address.getHostAddress() + " on " + listener,
                "this address opens connections faster than the node can set them up, and there is no room for more");
        network.metrics().refused();
        close(accepted);
    }

    private void close(Accepted accepted) {
        network.connections().endsWaiting();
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
