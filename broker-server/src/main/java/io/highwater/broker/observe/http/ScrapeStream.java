package io.highwater.broker.observe.http;

import io.highwater.broker.limits.queue.TurnQueue.Turn;
import io.highwater.broker.metrics.SeriesWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Sends a scrape while it is being written: of tens of megabytes only {@link #MAX_PIECES} pieces are in memory at a
 * time. Used by the thread that scrapes, which waits for a slow client until the connection closes.
 */
final class ScrapeStream implements SeriesWriter.Sink {
    /** Pieces that may wait for the socket. */
    private static final int MAX_PIECES = 16;

    /** A scrape that waits longer for its reader gives up its place. The memory that they hold limits their number. */
    private static final long MAX_WAIT_IN_PLACE_MS = 100;

    private final HttpServerResponse response;
    private final ClientAccount client;
    private final Turn turn;
    private final Semaphore room = new Semaphore(MAX_PIECES);
    private volatile boolean broken;

    /** Of the values that are kept until the scrape ends. */
    private long keptBytes;

    /** @param response has to be chunked by the first piece */
    ScrapeStream(HttpServerResponse response, ClientAccount client, Turn turn) {
        this.response = response;
        this.client = client;
        this.turn = turn;
    }

    /** The client has gone, or the broker stops. */
    static final class BrokenOffException extends RuntimeException {
        private static final long serialVersionUID = 1;

        BrokenOffException(String message) {
            super(message);
        }
    }

    /** Runs a scrape into this stream, unless its client has gone already, and ends the turn. */
    void send(Consumer<SeriesWriter.Sink> scrape) {
        try {
            requireClient();
            scrape.accept(this);
        } finally {
            client.release(keptBytes);
            turn.end();
        }
    }

    @Override
    public void keep(long bytes) {
        client.add(bytes);
        keptBytes += bytes;
    }

    @Override
    public void take(byte[] bytes, int length) {
        awaitRoom();
        requireClient();
        client.add(length);
        ByteBuf piece = PooledByteBufAllocator.DEFAULT.buffer(length).writeBytes(bytes, 0, length);
        response.write(BufferInternal.buffer(piece)).onComplete(written -> {
            broken |= written.failed();
            piece.release();
            client.release(length);
            room.release();
        });
    }

    private void awaitRoom() {
        try {
            while (!room.tryAcquire(MAX_WAIT_IN_PLACE_MS, TimeUnit.MILLISECONDS)) {
                turn.end();
                requireClient();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BrokenOffException("the broker stops");
        }
    }

    private void requireClient() {
        if (broken || client.isGone()) {
            throw new BrokenOffException("the connection is gone");
        }
    }
}
