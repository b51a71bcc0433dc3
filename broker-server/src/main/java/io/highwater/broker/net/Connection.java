package io.highwater.broker.net;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.Client;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.broker.disk.FatalErrors;
import io.highwater.broker.limits.quota.ConnectionQuota;
import io.highwater.broker.metrics.NetworkMetrics;
import io.highwater.broker.metrics.watch.ThreadActivity;
import io.highwater.broker.security.LogText;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.broker.time.Clock;
import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.access.Access;
import io.highwater.wire.frame.FrameDecoder;
import io.highwater.wire.frame.FrameException;
import io.highwater.wire.frame.FrameGate;
import io.highwater.wire.frame.LeasedRecords;
import io.highwater.wire.frame.LimitException;
import io.highwater.wire.frame.Request;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.util.AttributeKey;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one client: reads requests and writes responses. Hot. Used on its channel's event loop;
 * {@link #onResult} and {@link #onFrameReleased} may be called from any thread.
 *
 * <p>It stops reading from the socket while the next request waits for earlier ones ({@link ResponseOrder}), while the
 * client does not read its responses, while there is no memory for the next request ({@link FrameMemory}), or while the
 * client waits because of its quota ({@link ConnectionQuota}). If the client sends invalid data or exceeds the
 * {@link IdleTimeouts}, only its own connection is closed, with one log line. So it is if a request costs too much
 * ({@link CostAccount}).
 */
final class Connection extends ChannelInboundHandlerAdapter {
    /** The maximum number of Produce requests of one connection without a response. */
    static final int MAX_IN_FLIGHT = 64;

    static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** Set if the connection has not ended in order. */
    static final AttributeKey<Throwable> BROKEN_BY = AttributeKey.valueOf("brokenBy");

    private final RequestRouter router;
    private final NetworkMetrics metrics;
    private final Clock clock;
    private final FrameMemory memory;
    private final CostAccount costs;
    private final CostAccount nodeCosts;

    /** Whether the last request had more than the free cost. */
    private boolean isCostly;

    private final Executor workers;
    final TimeoutChecks timeouts;

    private final RefusedClientLog refusals;

    /** Anonymous until it has logged in. */
    private Client client;

    private Client.Owner owner;

    /** Whether the client may be another node, whose requests have memory of their own. */
    private boolean mayBeNode;

    /** Whether the client is logging in, and must not send more now. */
    private boolean isHeld;

    private final RequestDecoding decoding;
    private final EventLoopTimeSlice timeSlice = new EventLoopTimeSlice();
    private final AbandonedRequests abandoned;
    private final ClientTimeSlices slices;

    /** The last request, from when it has to wait for its client's next time slice until it is decoded. */
    private @Nullable ByteBuf lateFrame;

    private final ConnectionQuota quota;
    private final FrameDecoder decoder;
    private final RecordsInUse recordsInUse = new RecordsInUse();
    private final ResponseOrder responses = new ResponseOrder();
    private final ClientSoftware software;
    private final ResponseWriter writer;
    private final ConnectionTurn turn;
    private @Nullable ChannelHandlerContext context;
    private String clientId = "";
    private boolean closed;

    /**
     * A connection that has not sent anything yet.
     *
     * @param workers decode and handle large requests
     */
    Connection(
            Client client,
            RequestRouter router,
            NetworkContext network,
            Executor workers,
            ClientTimeSlices slices,
            AbandonedRequests abandoned,
            RefusedClientLog refusals) {
        this.slices = slices;
        this.abandoned = abandoned;
        this.refusals = refusals;
        this.clock = network.clock();
        this.client = client;
        this.owner = client.owner();
        this.mayBeNode = client.privileged();
        this.router = router;
        this.decoding = new RequestDecoding(this, router.support(), workers);
        this.metrics = network.metrics();
        this.software = new ClientSoftware(metrics, client.listener());
        this.memory = new FrameMemory(network.memory(), owner, metrics, this::retryAdmission);
        this.workers = workers;
        this.nodeCosts = network.nodeCosts();
        this.costs = network.costs();
        this.turn = new ConnectionTurn(network.turns());
        this.writer =
                new ResponseWriter(metrics, network.memory().unreadResponses(), () -> owner, this::closeUnread, clock);
        this.quota = new ConnectionQuota(network.clientRates(), clock);
        this.decoder = new FrameDecoder(network.sockets().maxRequestBytes(), this::admit);
        this.timeouts = new TimeoutChecks(this, decoder, memory, network.sockets(), clock);
    }

    /** The handler before this one in the pipeline. */
    FrameDecoder decoder() {
        return decoder;
    }

    Client client() {
        return client;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        timeouts.start(ctx);
    }

    // ---- login

    /** The client has to log in, until {@link #loggedIn}. */
    void mustLogIn() {
        mayBeNode = false;
    }

    /** The client has logged in. */
    void loggedIn(Client known) {
        client = known;
        owner = known.owner();
        mayBeNode = known.privileged();
        memory.onLogin(owner);
    }

    /** Whether to stop reading, because the last frame belongs to a login and is still being handled. */
    void hold(boolean stop) {
        isHeld = stop;
        if (!stop) {
            decoder.resume();
        }
    }

    /** A frame belongs to a login; {@link #onFrameReleased} must be called later. */
    void onLoginFrame() {
        memory.received();
        timeouts.onRequest(clock.nanos());
    }

    ClientSoftware software() {
        return software;
    }

    // ---- requests

    private int admit(int frameBytes, int arrivedBytes, int apiKey) {
        if (closed
                || isHeld
                || !responses.mayBegin(apiKey)
                || (responses.size() > 0 && isCostly && costs.isTight())
                || !context().channel().isWritable()
                || isDecoding()
                || recordsInUse.mustWait()
                || (!decoder.isInsideFrame() && !quota.mayContinue(context().executor(), decoder::resume))
                || !timeSlice.mayContinue(context().executor(), decoder::resume)) {
            memory.onOtherDelay();
            return FrameGate.NOT_NOW;
        }
        int roomBytes = memory.take(frameBytes, arrivedBytes, mayBeNode ? apiKey : FrameGate.UNKNOWN);
        if (memory.isOneTooMany()) {
            close(
                    context(),
                    "too many connections of its user and address wait for their third of queued.max.request.bytes");
        }
        return roomBytes;
    }

    /** Any thread. */
    private void retryAdmission() {
        onLoop(decoder::resume);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ThreadActivity.begins();
        ByteBuf frame = (ByteBuf) message;
        long nowNanos = clock.nanos();
        writer.onRead();
        timeouts.onRequest(nowNanos);
        timeSlice.begin(nowNanos);
        memory.received();
        if (slices.hasTime(owner)) {
            decode(frame, nowNanos);
        } else {
            lateFrame = frame;
            slices.await(owner, this::decodeLate);
        }
    }

    /** The next request must not begin inside this one. A failure ends only this connection, as it does during a read. */
    private void decodeLate() {
        ByteBuf frame = lateFrame;
        if (frame != null) {
            try {
                decode(frame, clock.nanos());
            } catch (RuntimeException | Error e) {
                exceptionCaught(context(), e);
            }
            lateFrame = null;
            decoder.resume();
        }
    }

    private void decode(ByteBuf frame, long nowNanos) {
        if (closed) {
            drop(frame);
        } else {
            // Only the decoded request shows whether a node has sent it.
            decoding.decode(frame, new RequestCost(mayBeNode ? nodeCosts : costs, client, responses.size()), nowNanos);
            slices.charge(owner, clock.nanos() - nowNanos);
        }
    }

    private boolean isDecoding() {
        return lateFrame != null || decoding.isBusy();
    }

    /** A frame is no valid request. */
    void refuse(ByteBuf frame, FrameException cause) {
        drop(frame);
        close(context(), cause.getMessage());
    }

    /** Releases a frame that is not handled. Any thread. */
    void drop(ByteBuf frame) {
        int sizeBytes = frame.readableBytes();
        frame.release();
        onFrameReleased(sizeBytes);
    }

    /** A frame is decoded. */
    void take(ByteBuf frame, Request request, RequestCost cost, long nowNanos) {
        if (closed) {
            cost.release();
            drop(frame);
            return;
        }
        int sizeBytes = request.sizeBytes();
        clientId = ClientSoftware.kept(request.header().clientId());
        metrics.received(request.api(), request.header().requestApiVersion(), request.body(), sizeBytes);
        if (request.body() instanceof ApiVersionsRequestData self) {
            software.isCalled(
                    self.clientSoftwareName(),
                    self.clientSoftwareVersion(),
                    context().channel());
        }
        InFlightRequest inFlight =
                new InFlightRequest(this, request, cost, nowNanos, request.refersToFrame() ? frame : null);
        if (!request.refersToFrame()) {
            drop(frame);
        }
        isCostly = cost.isCounted();
        try {
            if (abandoned.areTooMany(owner) && !(mayBeNode && isOfNode(inFlight.toApiRequest()))) {
                throw new LimitException(abandoned.limit());
            }
            if (isCostly && mayBeNode && !isOfNode(inFlight.toApiRequest())) {
                cost.moveTo(costs);
            }
        } catch (LimitException e) {
            inFlight.end();
            close(context(), request.describe() + " is refused: " + e.getMessage());
            return;
        }
        route(inFlight, cost);
        if (request.refersToFrame()) {
            recordsInUse.add(inFlight);
        }
    }

    /** An authorizer that may wait is not asked here; the request's handler asks it. */
    private static boolean isOfNode(ApiRequest request) {
        return request.isBetweenNodes()
                && (request.authorizer().mayWait()
                        || request.wouldAllow(Access.toCluster(AclOperation.CLUSTER_ACTION)));
    }

    private void route(InFlightRequest inFlight, RequestCost cost) {
        boolean isLarge = cost.isLarge();
        responses.add(inFlight);
        ApiRequest request = inFlight.toApiRequest();
        quota.onRequest(request, request.body(), clientId, request.sizeBytes(), request.arrivalNanos());
        Future<@Nullable ApiMessage> future;
        if (AnswerTurns.isFor(request.api())) {
            future = routeInTurn(request, isLarge ? workers : Runnable::run);
        } else {
            future = isLarge ? routeOn(workers, request) : router.route(request);
        }
        long handledNanos = clock.nanos();
        inFlight.handled(handledNanos);
        quota.onHandled(handledNanos - request.arrivalNanos(), handledNanos);
        timeSlice.onRequestHandled(handledNanos);
        if (future.isComplete()) {
            finish(inFlight, future);
        } else {
            slices.chargeAhead(owner, cost.countedBytes());
            future.onComplete(inFlight);
        }
    }

    private Future<@Nullable ApiMessage> routeInTurn(ApiRequest request, Executor thread) {
        Promise<@Nullable ApiMessage> response = Promise.promise();
        turn.await(owner, context().executor(), () -> {
            if (closed) {
                response.complete(null);
            } else {
                routeOn(thread, request).onComplete(response);
            }
        });
        return response.future();
    }

    private Future<@Nullable ApiMessage> routeOn(Executor thread, ApiRequest request) {
        Promise<@Nullable ApiMessage> response = Promise.promise();
        thread.execute(() -> {
            long startNanos = clock.nanos();
            try {
                router.route(request).onComplete(response);
            } catch (Error e) { // such as a stack overflow in a library: the client still gets a response
                response.tryFail(e);
            }
            long endNanos = clock.nanos();
            onLoop(() -> quota.onHandled(endNanos - startNanos, endNanos));
        });
        return response.future();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (decoder.isInsideFrame()) {
            timeouts.onPartOfRequest(ctx);
        }
        timeSlice.end();
        writer.onReadComplete(ctx);
    }

    // ---- responses

    /** A request has its result. Any thread. */
    void onResult(InFlightRequest inFlight, AsyncResult<@Nullable ApiMessage> result) {
        if (context().executor().inEventLoop()) {
            finish(inFlight, result);
        } else if (!onLoop(() -> finish(inFlight, result))) {
            inFlight.end();
            LeasedRecords.releaseAll(result.result());
        }
    }

    /** Runs the task on the event loop, later. Returns false if the event loop has ended. */
    boolean onLoop(Runnable task) {
        try {
            context().executor().execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /** A request goes on although the connection has ended, until the result is run. */
    Runnable countAbandoned() {
        abandoned.add(owner);
        return () -> abandoned.remove(owner);
    }

    /** A frame has been released. Any thread. */
    void onFrameReleased(int sizeBytes) {
        memory.release(sizeBytes);
        if (recordsInUse.onFrameReleased()) {
            retryAdmission();
        }
    }

    private void finish(InFlightRequest inFlight, AsyncResult<@Nullable ApiMessage> result) {
        if (closed) {
            turn.end();
            inFlight.end();
            LeasedRecords.releaseAll(result.result());
            return;
        }
        ApiMessage answer;
        try {
            answer = result.succeeded()
                    ? result.result()
                    : router.answerToFailed(inFlight.toApiRequest(), result.cause());
        } catch (UnanswerableException e) {
            turn.end();
            inFlight.end();
            metrics.unanswered(inFlight.api(), e.error());
            close(context(), inFlight.request().describe() + " failed: " + e.getMessage());
            return;
        } finally {
            inFlight.run();
        }
        long nowNanos = clock.nanos();
        inFlight.answered(answer, nowNanos, quota.onAnswer(answer, nowNanos));
        timeouts.onResponse(nowNanos);
        try {
            writer.writeReady(context(), responses);
        } catch (LimitException e) {
            close(context(), e.getMessage());
        } catch (IllegalStateException e) {
            fail(context(), String.valueOf(e.getMessage()), e);
        }
        endTurnIfSent();
        decoder.resume();
    }

    private void endTurnIfSent() {
        if (responses.size() == 0 && (closed || context().channel().isWritable())) {
            turn.end();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (!closed) {
            endTurnIfSent();
            if (ctx.channel().isWritable() && decoder.isWaiting()) {
                // Not at once: this may be the middle of a write, and the next response would get between its parts.
                retryAdmission();
            }
        }
        ctx.fireChannelWritabilityChanged();
    }

    // ---- closing

    /**
     * Whether {@code connections.max.idle.ms} applies: if the client waits for nothing, or if a request waits behind
     * another one or for its quota. Then the socket is not read, so nothing else would notice that the client is gone.
     */
    boolean mayBeIdle() {
        return quota.isPaused()
                || (responses.size() == 0 ? !decoder.isWaiting() && !isDecoding() : decoder.isWaiting());
    }

    void closeIdle(ChannelHandlerContext ctx) {
        LOG.debug("closed connection {}: idle for connections.max.idle.ms", this);
        metrics.closedIdle();
        cleanUp();
        ChannelFuture unused = ctx.close();
    }

    /** Closes the connection because of what the client did, and logs the reason. Later calls do nothing. */
    void close(ChannelHandlerContext ctx, @Nullable String reason) {
        if (!closed) {
            refusals.add(client.address().getAddress(), this, String.valueOf(reason));
            closeNow(ctx);
        }
    }

    /** Closes the connection because of an error in the broker. Later calls do nothing. */
    private void fail(ChannelHandlerContext ctx, String what, Throwable cause) {
        if (!closed) {
            refusals.addError(client.address().getAddress(), this, what, cause);
            closeNow(ctx);
        }
    }

    /** Closes the connection without a log line. */
    void closeNow(ChannelHandlerContext ctx) {
        metrics.closedByUs();
        cleanUp();
        ChannelFuture unused = ctx.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable thrown) {
        FatalErrors.check(thrown);
        // This is how the TLS handler wraps its exceptions.
        Throwable cause = thrown instanceof DecoderException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof FrameException || cause instanceof SSLException) {
            close(ctx, cause.getMessage());
        } else if (cause instanceof IOException && !closed) {
            // This is normal: clients disconnect at any time.
            LOG.debug("connection {} broke: {}", this, cause.toString());
            ctx.channel().attr(BROKEN_BY).set(cause);
            cleanUp();
            ChannelFuture unused = ctx.close();
        } else if (!closed) {
            fail(ctx, cause.toString(), cause);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        // A producer with acks=0 may close right after its last request.
        if (lateFrame != null && lateFrame.getShort(lateFrame.readerIndex()) == ApiKeys.PRODUCE.id) {
            decodeLate();
        }
        cleanUp();
        // The decoder has released its incomplete frame.
        memory.cleanUp();
        ctx.fireChannelInactive();
    }

    /** Closing the channel instead would wait, in Vert.x, until the client has read its responses. Any thread. */
    ChannelFuture closeSocket() {
        return context().close();
    }

    /** Closes the connection of a client that does not read its responses. Any thread. */
    private void closeUnread() {
        onLoop(
                () -> close(
                        context(),
                        "it does not read its responses fast enough, while those of all clients exceed queued.max.request.bytes"));
    }

    private void cleanUp() {
        // Only the first time: after that no request is known here, although its handler may still have the turn.
        if (!closed) {
            closed = true;
            endTurnIfSent();
        }
        writer.cleanUp();
        responses.cleanUp();
        turn.cancel();
        timeouts.end();
    }

    private ChannelHandlerContext context() {
        ChannelHandlerContext ctx = context;
        if (ctx == null) {
            throw new IllegalStateException("used before it was added to a channel");
        }
        return ctx;
    }

    /** Address, listener and client id, for log lines. */
    @Override
    public String toString() {
        return Hosts.withPort(
                        client.address().getAddress().getHostAddress(),
                        client.address().getPort()) + " on " + client.listener() + " (client id \""
                + LogText.of(clientId) + "\")";
    }
}
