package io.highwater.replication.simulation.links;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/** A TCP connection. What cannot pass is sent again after longer and longer waits, and the end of a stream waits behind it. */
final class Connection {
    static final long LATENCY_MS = 1;
    private static final long FIRST_RETRANSMIT_MS = 200;

    final String id;
    final End client;
    final End server;

    /** False if it leads to the listener of a controller. */
    final boolean isToBroker;

    private final World world;

    Connection(Node from, Node to, boolean isToBroker) {
        this.world = from.world;
        this.id = String.valueOf(world.nextNumber());
        this.client = new End(from);
        this.server = new End(to);
        this.isToBroker = isToBroker;
    }

    /** One socket. */
    final class End {
        final Node node;
        private final Deque<Runnable> unsent = new ArrayDeque<>();
        private boolean isOpen = true;
        private Consumer<Boolean> onEnd = isOrderly -> {};

        private End(Node node) {
            this.node = node;
            node.sockets.add(this);
        }

        /** The listener hears whether the end was orderly; it is not called if the socket's own user ends it. */
        void onEnd(Consumer<Boolean> listener) {
            onEnd = listener;
        }

        boolean isOpen() {
            return isOpen;
        }

        boolean isOfBrokerListener() {
            return isToBroker && this == server;
        }

        /** Runs {@code arrival} at the other end. */
        void send(Runnable arrival) {
            if (isOpen) {
                transmit(() -> other().receive(arrival));
            }
        }

        void close() {
            if (isOpen) {
                forget();
                transmit(() -> other().end(true));
            }
        }

        /** Ends it behind the back of its user. */
        void shutDown() {
            if (isOpen) {
                close();
                onEnd.accept(true);
            }
        }

        /** Drops what is unsent. The reset itself is sent only once. */
        void reset() {
            forget();
            unsent.clear();
            if (passes()) {
                world.time.after(LATENCY_MS, () -> other().end(false));
            }
        }

        private void receive(Runnable arrival) {
            if (isOpen) {
                arrival.run();
            } else {
                reset();
            }
        }

        private void end(boolean isOrderly) {
            if (isOpen) {
                forget();
                onEnd.accept(isOrderly);
            }
        }

        private void forget() {
            isOpen = false;
            node.sockets.remove(this);
        }

        private void transmit(Runnable packet) {
            if (unsent.isEmpty() && passes()) {
                world.time.after(LATENCY_MS, packet);
                return;
            }
            unsent.add(packet);
            if (unsent.size() == 1) {
                retransmitAfter(FIRST_RETRANSMIT_MS);
            }
        }

        private void retransmitAfter(long waitMs) {
            world.time.after(waitMs, () -> {
                if (passes()) {
                    unsent.forEach(packet -> world.time.after(LATENCY_MS, packet));
                    unsent.clear();
                } else if (!unsent.isEmpty()) {
                    retransmitAfter(2 * waitMs);
                }
            });
        }

        private boolean passes() {
            return world.passes(client.node.id, server.node.id, this == client);
        }

        private End other() {
            return this == client ? server : client;
        }
    }
}
