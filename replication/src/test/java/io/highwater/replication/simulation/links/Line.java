package io.highwater.replication.simulation.links;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends one request at a time to another node. Connects and gives up by the rules of the broker's {@code LinkTimeouts}. */
final class Line {
    static final long SILENCE_MS = 1_500;
    private static final long CONNECT_MS = 1_000;
    private static final long LONG_CONNECT_MS = 3_000;

    private final Node node;
    private final Use use;
    private @Nullable Connection connection;
    private @Nullable Consumer<Failure> onFailure;
    private long call;
    private int target = -1;
    private int timeouts;
    private long allowanceMs;
    private boolean wasGivenUp;

    /** What the line is for. */
    enum Use {
        FETCHES,
        /** Only keep-alive finds that such a connection is dead. */
        QUESTIONS,
        /** The time for a response never grows. */
        QUORUM,
        CONTROLLER
    }

    enum Failure {
        TIMEOUT,
        REFUSED,
        ENDED
    }

    /** What the other node does with a request. */
    interface Request<T> {
        void serve(Node server, Connection connection, Consumer<T> reply);
    }

    Line(Node node, Use use) {
        this.node = node;
        this.use = use;
        this.allowanceMs = use == Use.QUESTIONS ? 4 * SILENCE_MS : SILENCE_MS;
    }

    boolean isBusy() {
        return onFailure != null;
    }

    int target() {
        return target;
    }

    /** Replaces a call that still waits. The response is due after {@code dueMs}. */
    <T> void call(int to, long dueMs, Request<T> request, Consumer<T> onAnswer, Consumer<Failure> newOnFailure) {
        if (to != target || isBusy()) {
            close();
        }
        target = to;
        onFailure = newOnFailure;
        long number = ++call;
        if (connection != null) {
            send(connection, dueMs, request, onAnswer);
            return;
        }
        boolean isLong = timeouts % 4 == 3;
        Runnable next = () -> send(open(), dueMs, request, onAnswer);
        connect(number, next);
        if (isLong) {
            node.later(CONNECT_MS, () -> connect(number, next));
        }
        node.later(isLong ? LONG_CONNECT_MS : CONNECT_MS, () -> {
            if (call == number) {
                timeouts++;
                wasGivenUp = false;
                fail(Failure.TIMEOUT);
            }
        });
    }

    void close() {
        call++;
        onFailure = null;
        if (connection != null) {
            connection.client.close();
            connection = null;
        }
    }

    private void connect(long number, Runnable next) {
        node.dial(target, isAccepted -> {
            if (call != number) {
                return;
            }
            allowanceMs *= isAccepted && wasGivenUp && use != Use.QUORUM ? 2 : 1;
            wasGivenUp = false;
            timeouts = 0;
            if (isAccepted) {
                next.run();
            } else {
                fail(Failure.REFUSED);
            }
        });
    }

    private Connection open() {
        Node server = node.world.node(target);
        Connection opened = new Connection(node, server, use == Use.FETCHES || use == Use.QUESTIONS);
        opened.client.onEnd(isOrderly -> {
            connection = null;
            fail(Failure.ENDED);
        });
        connection = opened;
        if (!server.isAlive() || (opened.isToBroker && server.broker().isDoorClosed())) {
            opened.server.reset();
        }
        return opened;
    }

    private <T> void send(Connection on, long dueMs, Request<T> request, Consumer<T> onAnswer) {
        long number = ++call;
        on.client.send(() -> request.serve(
                on.server.node,
                on,
                answer -> on.server.send(() -> {
                    call++;
                    onFailure = null;
                    onAnswer.accept(answer);
                })));
        node.later(dueMs + allowanceMs, () -> {
            if (call == number) {
                wasGivenUp = true;
                if (use == Use.CONTROLLER) {
                    on.client.reset();
                }
                fail(Failure.TIMEOUT);
            }
        });
    }

    private void fail(Failure failure) {
        Consumer<Failure> listener = onFailure;
        close();
        if (listener != null) {
            listener.accept(failure);
        }
    }
}
