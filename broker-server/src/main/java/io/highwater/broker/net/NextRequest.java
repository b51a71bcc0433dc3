package io.highwater.broker.net;

import io.highwater.broker.limits.queue.ClientTimeSlices;
import io.highwater.broker.net.RequestDecoding.Decoded;
import io.highwater.broker.net.RequestDecoding.Invalid;
import io.highwater.broker.net.RequestDecoding.Outcome;
import io.highwater.broker.net.RequestDecoding.Undecoded;
import io.highwater.broker.net.RequestDecoding.Unfinished;
import io.highwater.scheduling.Clock;
import org.jspecify.annotations.Nullable;

/**
 * The one request of a connection that has arrived and has not begun. It may wait for a time slice, a worker, memory and
 * earlier responses, and usually needs none of them. No other frame is admitted meanwhile. Only {@link #resume} continues
 * reading. Used on the event loop of the connection. Hot.
 */
final class NextRequest {
    private sealed interface State {}

    private enum NotWaiting implements State {
        /** The next frame may be admitted. */
        NONE,
        /** A wait has ended, and the request goes on outside of a read. The next one must not begin inside that step. */
        RESUMING,
        CLOSED
    }

    private sealed interface Waiting extends State {
        ReadPause pause();

        /** Releases what the request holds, because its connection has ended. */
        void drop();
    }

    private record ForTimeSlice(Frame frame) implements Waiting {
        @Override
        public ReadPause pause() {
            return ReadPause.TIME_SLICE;
        }

        @Override
        public void drop() {
            frame.release();
        }
    }

    private record ForWorker(ReadPause pause) implements Waiting {
        @Override
        public void drop() {
            // The worker still reads the frame, which is released when its outcome is back.
        }
    }

    private record ForRoom(Undecoded request, ReadPause pause) implements Waiting {
        @Override
        public void drop() {
            request.drop();
        }
    }

    private record ForResponses(Decoded request) implements Waiting {
        @Override
        public ReadPause pause() {
            return ReadPause.UNANSWERED_BATCHES;
        }

        @Override
        public void drop() {
            request.drop();
        }
    }

    private final Connection connection;
    private final RequestDecoding decoding;
    private final ClientTimeSlices slices;
    private final UnansweredBatches batches;
    private final Clock clock;
    private State state = NotWaiting.NONE;

    NextRequest(
            Connection connection,
            RequestDecoding decoding,
            ClientTimeSlices slices,
            UnansweredBatches batches,
            Clock clock) {
        this.connection = connection;
        this.decoding = decoding;
        this.slices = slices;
        this.batches = batches;
        this.clock = clock;
    }

    /** A frame has arrived, during a read. */
    void onFrame(Frame frame, long nowNanos) {
        if (state == NotWaiting.CLOSED) {
            frame.release();
        } else if (state != NotWaiting.NONE) {
            frame.release();
            throw new IllegalStateException("a frame was admitted during the pause " + whyNotAdmit());
        } else if (slices.hasTime(connection.owner())) {
            decode(frame, nowNanos);
        } else {
            Waiting wait = new ForTimeSlice(frame);
            beginWait(wait);
            slices.await(connection.owner(), () -> endWait(wait, () -> decode(frame, clock.nanos())));
        }
    }

    /** Responses have been sent, so this request or a later one may be able to begin. */
    void onResponses() {
        if (!(state instanceof ForResponses wait)) {
            resume();
        } else if (connection.isActive() && countBatches(wait.request)) {
            endWait(wait, () -> {
                long nowNanos = clock.nanos();
                connection.begin(wait.request, nowNanos);
                slices.charge(connection.owner(), clock.nanos() - nowNanos);
            });
        }
    }

    /** A {@link ReadPause} may have ended. The decoder asks the connection again, and reads on if there is none. */
    void resume() {
        connection.decoder().resume();
    }

    /** The connection has ended. */
    void close() {
        State last = state;
        state = NotWaiting.CLOSED;
        if (last instanceof Waiting wait) {
            wait.drop();
        }
    }

    /** Why no other frame is admitted; null if there is no next request. */
    @Nullable
    ReadPause whyNotAdmit() {
        if (state instanceof Waiting wait) {
            return wait.pause();
        }
        return state == NotWaiting.RESUMING ? ReadPause.DECODING : null;
    }

    /** Why not even the end of the stream is read. It may drop only a request that is known to be no write. */
    @Nullable
    ReadPause whyNotRead() {
        return state instanceof Waiting wait && wait.pause() == ReadPause.DECODING ? null : whyNotAdmit();
    }

    private void decode(Frame frame, long nowNanos) {
        attempt(Undecoded.of(frame, connection.costOf(frame), nowNanos));
        slices.charge(connection.owner(), clock.nanos() - nowNanos);
    }

    private void attempt(Undecoded request) {
        if (request.cost().isOnLoop()) {
            onOutcome(request, decoding.decode(request));
            return;
        }
        Waiting wait = new ForWorker(pauseOf(request));
        beginWait(wait);
        decoding.decodeOnWorker(request, outcome -> {
            if (!endWait(wait, () -> onOutcome(request, outcome.get()))) {
                request.drop();
            }
        });
    }

    private void onOutcome(Undecoded request, Outcome outcome) {
        switch (state == NotWaiting.CLOSED ? Unfinished.CLIENT_HAS_LEFT : outcome) {
            case Unfinished.CLIENT_HAS_LEFT -> request.drop();
            case Decoded decoded -> onDecoded(decoded, request.arrivalNanos());
            case Invalid(var cause) -> {
                request.drop();
                connection.refuse(cause);
            }
            case Unfinished.NEEDS_WORKER -> {
                request.cost().leaveLoop();
                attempt(request);
            }
            case Unfinished.NEEDS_ROOM -> {
                Waiting wait = new ForRoom(request, pauseOf(request));
                beginWait(wait);
                request.cost().awaitRoom(() -> connection.onLoop(() -> endWait(wait, () -> attempt(request))));
            }
        }
    }

    private void onDecoded(Decoded request, long arrivalNanos) {
        if (countBatches(request)) {
            connection.begin(request, arrivalNanos);
        } else {
            beginWait(new ForResponses(request));
        }
    }

    private boolean countBatches(Decoded request) {
        UnansweredBatches.Write write = request.write();
        return write == null || batches.tryAdd(write);
    }

    private static ReadPause pauseOf(Undecoded request) {
        return request.isWrite() ? ReadPause.UNSTORED_WRITE : ReadPause.DECODING;
    }

    private void beginWait(Waiting wait) {
        if (state != NotWaiting.NONE && state != NotWaiting.RESUMING) {
            throw new IllegalStateException("a request cannot begin to wait for " + wait.pause() + " now");
        }
        state = wait;
    }

    /**
     * Runs the request's next step, which may begin another wait. A failure ends only this connection, as it does during
     * a read. Returns false if the connection has ended during the wait.
     */
    private boolean endWait(Waiting wait, Runnable step) {
        if (state == NotWaiting.CLOSED) {
            return false;
        }
        if (!wait.equals(state)) {
            throw new IllegalStateException("a request does not wait for " + wait.pause() + " any more");
        }
        state = NotWaiting.RESUMING;
        try {
            step.run();
        } catch (RuntimeException | Error e) {
            connection.onFailure(e);
        }
        if (state == NotWaiting.RESUMING) {
            state = NotWaiting.NONE;
        }
        resume();
        return true;
    }
}
