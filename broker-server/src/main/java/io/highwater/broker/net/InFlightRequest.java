package io.highwater.broker.net;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RequestMemory;
import io.highwater.broker.limits.memory.MemoryPool.Holding;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.AnsweredRequest;
import io.highwater.wire.frame.Request;
import io.vertx.core.AsyncResult;
import io.vertx.core.Handler;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.FetchRequest;
import org.jspecify.annotations.Nullable;

/**
 * A request without a written response yet. Keeps the frame until its records are no longer needed. Used on the event
 * loop; {@link #run} and {@link #handle} may be called from any thread.
 */
final class InFlightRequest
        implements Runnable, Handler<AsyncResult<@Nullable ApiMessage>>, AnsweredRequest, RequestMemory {
    /** The approximate heap for one partition of a waiting fetch. */
    private static final int WAITING_PARTITION_BYTES = 400;

    private final Connection connection;
    private final Request request;
    private final RequestCost cost;
    private final long arrivalNanos;
    private final AtomicReference<@Nullable Frame> frame;
    private final UnansweredBatches.@Nullable Write write;

    /** When the handler returned. Event loop only. */
    private long handledNanos;

    /** When the response was ready. Event loop only. */
    private long answeredNanos;

    /** See {@link #throttleNanos()}. Event loop only. */
    private long throttleNanos;

    /** Whether the response is ready. Event loop only. */
    private boolean done;

    /** Null before the response is ready, and if there is none. Event loop only. */
    private @Nullable ApiMessage answer;

    private volatile boolean hasEnded;
    private volatile @Nullable Runnable endedAction;
    private volatile boolean isFollowed;
    private volatile @Nullable Runnable followedAction;
    private volatile boolean isAbandoned;
    private volatile @Nullable Runnable abandonedAction;

    /** @param frame released by this object; null if the body does not refer to it */
    InFlightRequest(
            Connection connection,
            Request request,
            RequestCost cost,
            long arrivalNanos,
            @Nullable Frame frame,
            UnansweredBatches.@Nullable Write write) {
        this.connection = connection;
        this.request = request;
        this.cost = cost;
        this.arrivalNanos = arrivalNanos;
        this.frame = new AtomicReference<>(frame);
        this.write = write;
    }

    /** Its batches, if a retry would double them. */
    UnansweredBatches.@Nullable Write write() {
        return write;
    }

    boolean isFetchOfConsumer() {
        return request.body() instanceof FetchRequestData fetch
                ? !FetchRequest.isValidBrokerId(FetchRequest.replicaId(fetch))
                : request.api() == ApiKeys.SHARE_FETCH;
    }

    /** Releases the frame, because its records are no longer needed. Any thread. Idempotent. */
    @Override
    public void run() {
        Frame held = frame.getAndSet(null);
        if (held != null) {
            held.release();
            connection.onFrameReleased();
        }
    }

    /** The response is written or dropped, so the request needs no memory any more. */
    void end() {
        run();
        cost.release();
        hasEnded = true;
        Runnable action = endedAction;
        if (action != null) {
            action.run();
        }
    }

    @Override
    public void whenReleased(Runnable action) {
        endedAction = action;
        if (hasEnded) {
            action.run();
        }
    }

    @Override
    public void waits(int partitions, Runnable answerEarly) {
        cost.waits((long) partitions * WAITING_PARTITION_BYTES, answerEarly);
    }

    @Override
    public Holding forRewrites() {
        return connection.budget.pool(Pool.REWRITES).open(connection.owner());
    }

    /** Whether the records are still needed. Any thread. */
    boolean holdsFrame() {
        return frame.get() != null;
    }

    /** Receives the result of the handler. Any thread, once. */
    @Override
    public void handle(AsyncResult<@Nullable ApiMessage> result) {
        connection.onResult(this, result);
    }

    /** Sets the response; null for none. */
    void answered(@Nullable ApiMessage newAnswer, long nowNanos, long newThrottleNanos) {
        if (done) {
            throw new IllegalStateException(request.api().name + " request answered twice");
        }
        done = true;
        answer = newAnswer;
        answeredNanos = nowNanos;
        throttleNanos = newThrottleNanos;
    }

    /** Its response has an error, or makes the client wait. */
    void countRefusal(boolean hasError) {
        if (hasError && answer != null) {
            connection.refused.onErrors(toApiRequest(), answer);
        }
        if (throttleNanos > 0) {
            connection.refused.onThrottled(toApiRequest(), answer, throttleNanos);
        }
    }

    void handled(long nowNanos) {
        handledNanos = nowNanos;
    }

    boolean isDone() {
        return done;
    }

    Request request() {
        return request;
    }

    ApiRequest toApiRequest() {
        return new ApiRequest(
                request.api(),
                request.header(),
                request.body(),
                request.sizeBytes(),
                connection.client(),
                arrivalNanos,
                this,
                this::whenFollowed,
                this::whenAbandoned,
                this);
    }

    /** The next request of the connection waits for this one. */
    void onFollowed() {
        isFollowed = true;
        Runnable action = followedAction;
        if (action != null) {
            connection.onLoop(action); // later: a response would resume the decoder that is asking about that request
        }
    }

    private void whenFollowed(Runnable action) {
        followedAction = action;
        if (isFollowed) {
            action.run();
        }
    }

    /** The connection has ended before the response. */
    void onAbandoned() {
        Frame held = frame.get();
        cost.onAbandoned(held == null ? 0 : held.uncountedBytes());
        isAbandoned = true;
        Runnable action = abandonedAction;
        if (action != null) {
            action.run();
        }
    }

    private void whenAbandoned(Runnable action) {
        abandonedAction = action;
        if (isAbandoned) {
            action.run();
        }
    }

    @Override
    public ApiKeys api() {
        return request.api();
    }

    @Override
    public short version() {
        return request.header().requestApiVersion();
    }

    @Override
    public String listener() {
        return connection.client().listener();
    }

    @Override
    public int sizeBytes() {
        return request.sizeBytes();
    }

    @Override
    public ApiMessage body() {
        return request.body();
    }

    @Override
    public @Nullable ApiMessage answer() {
        return answer;
    }

    @Override
    public long arrivalNanos() {
        return arrivalNanos;
    }

    @Override
    public long handledNanos() {
        return handledNanos;
    }

    @Override
    public long answeredNanos() {
        return answeredNanos;
    }

    @Override
    public long throttleNanos() {
        return throttleNanos;
    }
}
