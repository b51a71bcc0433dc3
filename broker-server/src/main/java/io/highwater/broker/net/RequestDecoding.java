package io.highwater.broker.net;

import io.highwater.broker.api.LongWork;
import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.frame.FrameException;
import io.highwater.wire.frame.Request;
import io.highwater.wire.frame.RequestReader;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the requests of one connection, each when there is room for what it becomes. A worker does it for large ones,
 * because their many fields can take milliseconds. Used on the event loop of the connection. Hot.
 */
final class RequestDecoding {
    /** Larger requests go to a worker at once. Except Produce requests, whose records are not decoded. */
    static final int MAX_ON_LOOP_BYTES = 256 << 10;

    private final Connection connection;
    private final RequestReader reader;
    private final LongWork workers;

    /** The request that a worker decodes, or that waits for room. */
    private @Nullable Undecoded unfinished;

    private boolean waitsForRoom;
    private boolean isWrite;

    private record Undecoded(Frame frame, RequestCost cost, long arrivalNanos) {
        void drop() {
            cost.release();
            frame.release();
        }
    }

    RequestDecoding(Connection connection, ApiSupport support, LongWork workers) {
        this.connection = connection;
        this.reader = new RequestReader(support);
        this.workers = workers;
    }

    /** Whether the last request is not decoded yet. Until then, no other request is accepted. */
    boolean isBusy() {
        return unfinished != null;
    }

    /** Whether that request is a write. */
    boolean hasWrite() {
        return unfinished != null && isWrite;
    }

    /** Passes the request to {@link Connection#take}, now or later. */
    void decode(Frame frame, RequestCost cost, long arrivalNanos) {
        isWrite = frame.apiKey() == ApiKeys.PRODUCE.id;
        if (frame.bytes().readableBytes() > MAX_ON_LOOP_BYTES && !isWrite) {
            cost.leaveLoop();
        }
        attempt(new Undecoded(frame, cost, arrivalNanos));
    }

    private void attempt(Undecoded next) {
        if (next.cost.isOnLoop()) {
            try {
                onDecoded(next, reader.read(next.frame.bytes(), next.cost));
            } catch (FrameException e) {
                onFailed(next, e);
            }
        } else {
            unfinished = next;
            workers.run(connection.lineOf(next.frame.apiKey()), () -> attemptOnWorker(next));
        }
    }

    private void attemptOnWorker(Undecoded next) {
        Runnable result;
        try {
            if (connection.client().closed().isComplete()) {
                result = next::drop;
            } else {
                Request request = reader.read(next.frame.bytes(), next.cost);
                result = () -> onDecoded(next, request);
            }
        } catch (FrameException e) {
            result = () -> onFailed(next, e);
        }
        Runnable onLoop = result;
        if (!connection.onLoop(() -> goOn(onLoop))) {
            next.drop();
        }
    }

    /** Runs the next step of the unfinished request, which may leave it unfinished again. */
    private void goOn(Runnable step) {
        unfinished = null;
        connection.beforeNextRequest(step);
    }

    private void onDecoded(Undecoded next, Request request) {
        if (next.cost.settle(request.costBytes(), connection.isOfNode(request))) {
            connection.take(next.frame, request, next.cost, next.arrivalNanos);
        } else {
            awaitRoom(next);
        }
    }

    private void onFailed(Undecoded next, FrameException cause) {
        if (next.cost.needsWorker()) {
            next.cost.leaveLoop();
            attempt(next);
        } else if (next.cost.lacksRoom()) {
            awaitRoom(next);
        } else {
            next.drop();
            connection.refuse(cause);
        }
    }

    private void awaitRoom(Undecoded next) {
        unfinished = next;
        waitsForRoom = true;
        next.cost.awaitRoom(() -> connection.onLoop(() -> {
            if (waitsForRoom) {
                waitsForRoom = false;
                goOn(() -> attempt(next));
            }
        }));
        if (connection.isClosed()) {
            cleanUp();
        }
    }

    /** The connection has ended. */
    void cleanUp() {
        Undecoded left = unfinished;
        if (waitsForRoom && left != null) {
            waitsForRoom = false;
            unfinished = null;
            left.drop();
        }
    }
}
