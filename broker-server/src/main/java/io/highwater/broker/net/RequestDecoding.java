package io.highwater.broker.net;

import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.frame.FrameException;
import io.highwater.wire.frame.Request;
import io.highwater.wire.frame.RequestReader;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Decodes the requests of one connection. A worker thread does it for large ones, because their many fields can take
 * milliseconds. Used on the event loop of the connection. Hot.
 */
final class RequestDecoding {
    /** Larger requests go to a worker at once. Except Produce requests, whose records are not decoded. */
    static final int MAX_ON_LOOP_BYTES = 256 << 10;

    private final Connection connection;
    private final RequestReader reader;
    private final Executor workers;
    private boolean isBusy;

    RequestDecoding(Connection connection, ApiSupport support, Executor workers) {
        this.connection = connection;
        this.reader = new RequestReader(support);
        this.workers = workers;
    }

    /** Whether a worker decodes the last request. Until then, no other request is accepted. */
    boolean isBusy() {
        return isBusy;
    }

    /** Passes the request to {@link Connection#take}, now or later. */
    void decode(ByteBuf frame, RequestCost cost, long arrivalNanos) {
        boolean isLarge =
                frame.readableBytes() > MAX_ON_LOOP_BYTES && frame.getShort(frame.readerIndex()) != ApiKeys.PRODUCE.id;
        if (isLarge || !decodeOnLoop(frame, cost, arrivalNanos)) {
            isBusy = true;
            cost.leaveLoop();
            workers.execute(() -> decodeOnWorker(frame, cost, arrivalNanos));
        }
    }

    /** Returns false if the request has turned out to take too long. */
    private boolean decodeOnLoop(ByteBuf frame, RequestCost cost, long arrivalNanos) {
        try {
            connection.take(frame, reader.read(frame, cost), cost, arrivalNanos);
        } catch (FrameException e) {
            cost.release();
            if (cost.isLarge()) {
                return false;
            }
            connection.refuse(frame, e);
        }
        return true;
    }

    private void decodeOnWorker(ByteBuf frame, RequestCost cost, long arrivalNanos) {
        if (connection.client().closed().isComplete()) {
            cost.release();
            connection.drop(frame);
            return;
        }
        Runnable next;
        try {
            Request request = reader.read(frame, cost);
            next = () -> connection.take(frame, request, cost, arrivalNanos);
        } catch (FrameException e) {
            cost.release();
            next = () -> connection.refuse(frame, e);
        }
        Runnable onLoop = next;
        boolean mayContinue = connection.onLoop(() -> {
            onLoop.run();
            isBusy = false; // not before, or the next request could begin inside this one
            connection.decoder().resume();
        });
        if (!mayContinue) {
            cost.release();
            connection.drop(frame);
        }
    }
}
