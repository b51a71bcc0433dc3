package io.highwater.broker.observe.http;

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
 * time. Used by the worker that scrapes, which waits up to half a minute for a slow client.
 */
final class ScrapeStream implements SeriesWriter.Sink {
    /** Pieces that may wait for the socket. */
    static final int MAX_PIECES = 16;

    private static final long PATIENCE_SECONDS = 30;

    private final HttpServerResponse response;
    private final ClientAccount client;
    private final Semaphore room = new Semaphore(MAX_PIECES);
    private volatile boolean broken;
    private volatile boolean waiting;

    /** 0 until the first piece: the scrape may have had to wait for a worker. */
    private long giveUpAtNanos;

    /** Of the values that are kept until the scrape ends. */
    private long keptBytes;

    /** @param response has to be chunked by the first piece */
    ScrapeStream(HttpServerResponse response, ClientAccount client) {
        this.response = response;
        this.client = client;
    }

    /** The client has gone or has stopped reading, or there is no room for the scrape. */
    static final class BrokenOffException extends RuntimeException {
        private static final long serialVersionUID = 1;

        BrokenOffException(String message) {
            super(message);
        }
    }

    /** Runs a scrape into this stream, unless its client has gone already. */
    void send(Consumer<SeriesWriter.Sink> scrape) {
        try {
            charge(0);
            scrape.accept(this);
        } finally {
            client.give(keptBytes);
        }
    }

    @Override
    public void keep(long bytes) {
        charge(bytes);
        keptBytes += bytes;
    }

    private void charge(long bytes) {
        if (!client.take(bytes)) {
            throw new BrokenOffException(client.isGone() ? "the connection is gone" : client.noRoom());
        }
    }

    @Override
    public void take(byte[] bytes, int length) {
        if (giveUpAtNanos == 0) {
            giveUpAtNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        }
        awaitRoom();
        charge(length);
        ByteBuf piece = PooledByteBufAllocator.DEFAULT.buffer(length).writeBytes(bytes, 0, length);
        response.write(BufferInternal.buffer(piece)).onComplete(written -> {
            broken |= written.failed();
            piece.release();
            client.give(length);
            room.release();
        });
    }

    /** Another scrape needs the place of this one. False if this one does not wait for its reader at the moment. */
    boolean breakOffIfWaiting() {
        if (!waiting) {
            return false;
        }
        broken = true;
        room.release();
        return true;
    }

    private void awaitRoom() {
        waiting = true;
        try {
            if (!room.tryAcquire(giveUpAtNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw new BrokenOffException("not all was taken within " + PATIENCE_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BrokenOffException("the broker stops");
        } finally {
            waiting = false;
        }
        if (broken) {
            throw new BrokenOffException("the connection is gone, or another scrape needs its place");
        }
    }
}
