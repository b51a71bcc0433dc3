package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The place of one connection in the {@link AnswerTurns}. A turn lasts until the socket has taken the response, but at
 * most {@link #MAX_MS}. Used on the event loop of the connection.
 */
final class ConnectionTurn {
    /** So a handler that waits, or a client that does not read, delays others only briefly. */
    static final long MAX_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionTurn.class);

    private final AnswerTurns turns;
    private AnswerTurns.@Nullable Turn turn;
    private @Nullable Future<?> timeout;

    /** Null unless a request waits for its turn. */
    private @Nullable Runnable waiting;

    ConnectionTurn(AnswerTurns turns) {
        this.turns = turns;
    }

    /** Runs {@code handle} on the loop: when it is the request's turn, or at {@link #cancel}. */
    void await(Client.Owner owner, EventExecutor loop, Runnable handle) {
        end();
        waiting = handle;
        turn = turns.ask(owner, () -> {
            try {
                loop.execute(() -> begin(loop));
            } catch (RejectedExecutionException e) {
                LOG.debug("A request is not handled, because the broker stops");
            }
        });
    }

    private void begin(EventExecutor loop) {
        Runnable handle = waiting;
        if (handle != null) {
            waiting = null;
            timeout = loop.schedule(this::end, MAX_MS, TimeUnit.MILLISECONDS);
            handle.run();
        }
    }

    /** The connection has ended. A handler that has begun keeps the turn. */
    void cancel() {
        Runnable handle = waiting;
        if (handle != null) {
            waiting = null;
            end();
            handle.run();
        }
    }

    /** Idempotent. */
    void end() {
        if (timeout != null) {
            timeout.cancel(false);
            timeout = null;
        }
        AnswerTurns.Turn held = turn;
        turn = null;
        if (held != null) {
            held.end();
        }
    }
}
