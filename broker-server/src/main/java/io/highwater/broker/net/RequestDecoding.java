package io.highwater.broker.net;

import io.highwater.broker.api.LongWork;
import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.frame.FrameException;
import io.highwater.wire.frame.Request;
import io.highwater.wire.frame.RequestReader;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * Tries to decode a request of one connection, within the room that there is for what it becomes. A worker does it for
 * large ones, because their many fields can take milliseconds. {@link NextRequest} acts on the outcome. Used on the event
 * loop of the connection. Hot.
 */
final class RequestDecoding {
    /** Larger requests go to a worker at once. Except Produce requests, whose records are not decoded. */
    static final int MAX_ON_LOOP_BYTES = 256 << 10;

    private final Connection connection;
    private final RequestReader reader;
    private final LongWork workers;

    record Undecoded(Frame frame, RequestCost cost, long arrivalNanos, boolean isWrite) {
        static Undecoded of(Frame frame, RequestCost cost, long arrivalNanos) {
            boolean isWrite = frame.apiKey() == ApiKeys.PRODUCE.id;
            if (frame.bytes().readableBytes() > MAX_ON_LOOP_BYTES && !isWrite) {
                cost.leaveLoop();
            }
            return new Undecoded(frame, cost, arrivalNanos, isWrite);
        }

        void drop() {
            cost.release();
            frame.release();
        }
    }

    sealed interface Outcome {}

    /** The request has its room, and may begin. */
    record Decoded(Frame frame, Request request, RequestCost cost, UnansweredBatches.@Nullable Write write)
            implements Outcome {
        void drop() {
            cost.release();
            frame.release();
        }
    }

    /** The frame is no valid request. */
    record Invalid(FrameException cause) implements Outcome {}

    enum Unfinished implements Outcome {
        NEEDS_WORKER,
        NEEDS_ROOM,
        CLIENT_HAS_LEFT
    }

    RequestDecoding(Connection connection, ApiSupport support, LongWork workers) {
        this.connection = connection;
        this.reader = new RequestReader(support);
        this.workers = workers;
    }

    Outcome decode(Undecoded next) {
        try {
            return onRead(next, reader.read(next.frame.bytes(), next.cost));
        } catch (FrameException e) {
            return onFailed(next, e);
        }
    }

    /** @param then runs on the event loop, where the outcome is settled. If that loop has ended, the request is dropped */
    void decodeOnWorker(Undecoded next, Consumer<Supplier<Outcome>> then) {
        workers.run(connection.lineOf(next.frame.apiKey()), () -> {
            Supplier<Outcome> outcome = read(next);
            if (!connection.onLoop(() -> then.accept(outcome))) {
                next.drop();
            }
        });
    }

    /** On a worker. */
    private Supplier<Outcome> read(Undecoded next) {
        if (connection.client().closed().isComplete()) {
            return () -> Unfinished.CLIENT_HAS_LEFT;
        }
        try {
            Request request = reader.read(next.frame.bytes(), next.cost);
            return () -> onRead(next, request);
        } catch (FrameException e) {
            return () -> onFailed(next, e);
        }
    }

    private Outcome onRead(Undecoded next, Request request) {
        return next.cost.settle(request.costBytes(), connection.isOfNode(request))
                ? new Decoded(next.frame, request, next.cost, UnansweredBatches.Write.of(request.body()))
                : Unfinished.NEEDS_ROOM;
    }

    private static Outcome onFailed(Undecoded next, FrameException cause) {
        if (next.cost.needsWorker()) {
            return Unfinished.NEEDS_WORKER;
        }
        return next.cost.lacksRoom() ? Unfinished.NEEDS_ROOM : new Invalid(cause);
    }
}
