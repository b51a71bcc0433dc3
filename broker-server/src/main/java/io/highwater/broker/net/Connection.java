package io.highwater.broker.net;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.Client;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.ProducedBatch;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.broker.inspection.journal.RefusalCause;
import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.limits.queue.ClientTimeSlices;
import io.highwater.broker.limits.quota.ConnectionQuota;
import io.highwater.broker.metrics.NetworkMetrics;
import io.highwater.broker.metrics.watch.ThreadActivity;
import io.highwater.broker.net.RequestDecoding.Decoded;
import io.highwater.broker.security.LogText;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.controlplane.Hosts;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.FatalErrors;
import io.highwater.wire.api.ListenerRole;
import io.highwater.wire.frame.FrameDecoder;
import io.highwater.wire.frame.FrameException;
import io.highwater.wire.frame.FrameGate;
import io.highwater.wire.frame.LeasedRecords;
import io.highwater.wire.frame.LimitException;
import io.highwater.wire.frame.PreEncodedMessage;
import io.highwater.wire.frame.Request;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannelConfig;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslClosedEngineException;
import io.netty.util.AttributeKey;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connection of one client: reads requests and writes responses. Hot. Used on its channel's event loop;
 * {@link #onResult} and {@link #onFrameReleased} may be called from any thread.
 *
 * <p>{@link #whyNotRead} decides whether it reads, and {@link ReadPause} has the reasons. {@link NextRequest} has a request
 * until it begins.
 * If the client sends invalid data or fails the {@link TimeoutChecks}, only its own connection is closed, with one log line.
 */
final class Connection extends ChannelInboundHandlerAdapter implements FrameGate {
    /** The maximum number of Produce requests of one connection without a response. */
    static final int MAX_IN_FLIGHT = 64;

    /** A close with unread requests resets the connection. The client gets this long to read its responses before. */
    private static final long LINGER_MS = 1_000;

    static final Logger LOG = LoggerFactory.getLogger(Connection.class);

    /** Set if the connection has not ended in order. */
    static final AttributeKey<Throwable> BROKEN_BY = AttributeKey.valueOf("brokenBy");

    /** Set before the first such write begins. */
    static final AttributeKey<Boolean> WRITES_WITHOUT_IDEMPOTENCE = AttributeKey.valueOf("writesWithoutIdempotence");

    private enum Phase {
        OPEN,
        /** A step of the login is running, or has failed. */
        LOGIN,
        /** The client has ended its output, but may still read the responses to its writes. */
        INPUT_ENDED,

        /** It closes when the writes that have begun are answered, because their retries would be duplicates. */
        CLOSING,
        CLOSED
    }

    private final RequestRouter router;
    private final NetworkMetrics metrics;
    private final Clock clock;
    final MemoryBudget budget;
    private final FrameMemory memory;
    private final MemoryPool costs;
    private final long maxFrameBytes;
    private final long maxCostBytes;
    private final UnreadResponses unread;
    private final LongWork longWork;
    final TimeoutChecks timeouts;

    private final RefusedClientLog refusals;
    final ClientRefusals refused;

    /** Anonymous until it has logged in. */
    private Client client;

    private Client.Owner owner;

    private PeerKind peer;
    private Phase phase = Phase.OPEN;

    /** The last decision about reading; null while it reads. */
    private @Nullable ReadPause pause;

    private final NextRequest next;
    private final EventLoopTimeSlice timeSlice = new EventLoopTimeSlice();
    private final ClientTimeSlices slices;
    private final UnansweredBatches batches = new UnansweredBatches();
    private final ConnectionQuota quota;
    private final FrameDecoder decoder;
    private final RecordsInUse recordsInUse = new RecordsInUse();
    private final ResponseOrder responses;
    private final ClientSoftware software;
    private final ResponseWriter writer;
    private @Nullable ChannelHandlerContext context;
    private String clientId = "";
    private Runnable progressListener = () -> {};

    /** A connection that has not sent anything yet. */
    Connection(
            Client client,
            RequestRouter router,
            NetworkContext network,
            ClientTimeSlices slices,
            RefusedClientLog refusals) {
        this.budget = network.memory();
        this.slices = slices;
        this.refusals = refusals;
        this.refused = network.refusals();
        this.clock = network.clock();
        this.client = client;
        this.owner = client.owner();
        this.peer = PeerKind.of(client);
        this.responses = new ResponseOrder(network.sockets().pipelinesWrites() ? MAX_IN_FLIGHT : 1);
        this.router = router;
        var decoding = new RequestDecoding(this, router.support(), network.longWork());
        this.next = new NextRequest(this, decoding, slices, batches, clock);
        this.metrics = network.metrics();
        this.software = new ClientSoftware(metrics, client.listener());
        this.memory = new FrameMemory(budget.pool(Pool.FRAMES), metrics, this::retryAdmission);
        this.costs = budget.pool(Pool.REQUESTS);
        this.maxCostBytes = budget.bytes(HeapBound.ONE_REQUEST);
        this.unread = new UnreadResponses(budget.pool(Pool.RESPONSES), () -> owner, this::retryAdmission);
        this.longWork = network.longWork();
        this.quota = new ConnectionQuota(network.clientRates(), clock);
        this.decoder = new FrameDecoder(network.sockets().maxRequestBytes(), this);
        this.timeouts =
                new TimeoutChecks(this, new StallCheck(decoder, memory, unread, budget), network.sockets(), clock);
        this.writer = new ResponseWriter(
                metrics, unread, budget.bytes(HeapBound.ONE_RESPONSE), timeouts::watchProgress, clock);
        this.maxFrameBytes = budget.bytes(HeapBound.ONE_FRAME);
    }

    /** The handler before this one in the pipeline. */
    FrameDecoder decoder() {
        return decoder;
    }

    Client client() {
        return client;
    }

    Client.Owner owner() {
        return owner;
    }

    /** Sets the one listener that runs after each read, and after responses have been written. */
    void onProgress(Runnable listener) {
        progressListener = listener;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        timeouts.start(ctx);
    }

    // ---- login

    /** The client has to log in. Until {@link #loggedIn}, it takes no memory from those who write. */
    void mustLogIn() {
        memory.use(budget.pool(Pool.LOGINS));
        peer = PeerKind.CLIENT;
    }

    /** The client has logged in. */
    void loggedIn(Client known) {
        client = known;
        owner = known.owner();
        if (peer == PeerKind.CLIENT) {
            peer = PeerKind.of(known);
        }
        memory.use(budget.pool(Pool.FRAMES));
    }

    /** Whether to stop reading, because the last frame belongs to a login and is still being handled. */
    void hold(boolean stop) {
        if (stop) {
            move(Phase.OPEN, Phase.LOGIN);
        } else {
            move(Phase.LOGIN, Phase.OPEN);
            next.resume();
        }
    }

    /** A frame belongs to a login. Its memory is released with the result. */
    Frame onLoginFrame(ByteBuf bytes) {
        timeouts.onRequest(clock.nanos());
        return memory.received(bytes);
    }

    ClientSoftware software() {
        return software;
    }

    // ---- whether to read

    @Override
    public boolean admit(int frameBytes, boolean isWhole, int apiKey) {
        if (frameBytes > maxFrameBytes) {
            close(
                    context(),
                    RefusalCause.REQUEST_TOO_LARGE,
                    "a request of " + frameBytes + " bytes is above " + (maxFrameBytes >> 20)
                            + " MiB, the limit for one request on this heap");
        }
        pause = whyNotRead(frameBytes, isWhole, apiKey);
        return pause == null;
    }

    @Override
    public boolean mayRead() {
        pause = whyNotReadAtAll();
        return pause == null;
    }

    /** Why the next frame must wait, or null if it has its memory now. Each reason calls {@link NextRequest#resume} when it ends. */
    private @Nullable ReadPause whyNotRead(int frameBytes, boolean isWhole, int apiKey) {
        if (phase == Phase.CLOSED || phase == Phase.CLOSING) {
            return ReadPause.ENDED;
        }
        // Once it stands in a line for memory, it must not leave unused what it gets there.
        if (!memory.isAskedFor()) {
            ReadPause own = unread.hasAsked() ? null : whyNotBegin(apiKey, FrameMemory.counts(frameBytes, isWhole));
            if (own != null) {
                return own;
            }
            if (peer != PeerKind.NODE && !unread.hasRoom(apiKey)) {
                return ReadPause.RESPONSE_MEMORY;
            }
        }
        boolean isOfNode = peer == PeerKind.NODE || (frameBytes <= SizeClass.ORDINARY_BYTES && peer.seemsNode(apiKey));
        return memory.take(frameBytes, isWhole, owner, isOfNode) ? null : ReadPause.FRAME_MEMORY;
    }

    /** The reasons that lie with this connection and its client. */
    private @Nullable ReadPause whyNotBegin(int apiKey, boolean takesMemory) {
        if (phase == Phase.LOGIN) {
            return ReadPause.LOGIN;
        }
        if (!responses.mayBegin(apiKey, clock)) {
            return ReadPause.EARLIER_REQUESTS;
        }
        ReadPause ofNextRequest = next.whyNotAdmit();
        if (ofNextRequest != null) {
            return ofNextRequest;
        }
        if (recordsInUse.mustWait()) {
            return ReadPause.UNSTORED_WRITE;
        }
        if (takesMemory && !batches.isEmpty() && !memory.isPlentiful()) {
            return ReadPause.SCARCE_MEMORY;
        }
        if (!context().channel().isWritable()) {
            return ReadPause.UNREAD_RESPONSES;
        }
        if (!quota.mayContinue(context().executor(), next::resume)) {
            return ReadPause.QUOTA;
        }
        return timeSlice.mayContinue(context().executor(), next::resume) ? null : ReadPause.TIME_SLICE;
    }

    /** The reasons that hold even without a next frame, because the end of the stream would drop the last request. */
    private @Nullable ReadPause whyNotReadAtAll() {
        ReadPause ofNextRequest = next.whyNotRead();
        return ofNextRequest == null && recordsInUse.mustWait() ? ReadPause.UNSTORED_WRITE : ofNextRequest;
    }

    /** Does nothing in another phase, so that a connection that has ended meanwhile stays so. */
    private void move(Phase from, Phase to) {
        if (phase == from) {
            phase = to;
        }
    }

    // ---- requests

    @Override
    public ByteBuf newBuffer(ByteBufAllocator ofChannel, int frameBytes) {
        return memory.newBuffer(ofChannel, frameBytes);
    }

    /** Whether another node has sent this. */
    boolean isOfNode(Request decoded) {
        peer = peer.after(decoded, client);
        return peer == PeerKind.NODE;
    }

    /** Where a request waits for a worker. */
    Object lineOf(int apiKey) {
        return LongWork.lineOf(peer == PeerKind.NODE ? MemoryPool.NODES : owner, apiKey);
    }

    /** Any thread. */
    private void retryAdmission() {
        onLoop(next::resume);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ThreadActivity.begins();
        Frame frame = memory.received((ByteBuf) message);
        long nowNanos = clock.nanos();
        writer.onRead();
        timeouts.onRequest(nowNanos);
        timeSlice.begin(nowNanos);
        next.onFrame(frame, nowNanos);
    }

    /** Counts the memory for what a frame becomes. */
    RequestCost costOf(Frame frame) {
        return new RequestCost(costs, maxCostBytes, owner, peer.seemsNode(frame.apiKey()), responses.size());
    }

    boolean isClosed() {
        return phase == Phase.CLOSED;
    }

    /** False as soon as the socket is closed, which {@link #isClosed} shows only later. */
    boolean isActive() {
        return context().channel().isActive();
    }

    /** A frame is no valid request. */
    void refuse(FrameException cause) {
        close(context(), ClientRefusals.causeOf(cause), cause.getMessage());
    }

    /** A request has nothing more to wait for. */
    void begin(Decoded decoded, long nowNanos) {
        Request request = decoded.request();
        int sizeBytes = request.sizeBytes();
        clientId = ClientSoftware.kept(request.header().clientId());
        metrics.received(request.api(), request.header().requestApiVersion(), request.body(), sizeBytes);
        if (request.body() instanceof ApiVersionsRequestData self) {
            software.isCalled(
                    self.clientSoftwareName(),
                    self.clientSoftwareVersion(),
                    context().channel());
            if (router.support().role() == ListenerRole.CONTROLLER) {
                refused.onControllerAsked(client, clientId, self.clientSoftwareName());
            }
        }
        InFlightRequest inFlight = new InFlightRequest(
                this,
                request,
                decoded.cost(),
                nowNanos,
                request.refersToFrame() ? decoded.frame() : null,
                decoded.write());
        if (!request.refersToFrame()) {
            decoded.frame().release();
        }
        if (decoded.write() != null || ProducedBatch.isUnanswered(request.body())) {
            context().channel().attr(WRITES_WITHOUT_IDEMPOTENCE).setIfAbsent(true);
        }
        route(inFlight, decoded.cost());
        if (request.api() == ApiKeys.PRODUCE) {
            recordsInUse.add(inFlight);
            if (context().channel().config() instanceof DuplexChannelConfig socket) {
                socket.setAllowHalfClosure(true);
            }
        }
    }

    private void route(InFlightRequest inFlight, RequestCost cost) {
        responses.add(inFlight);
        ApiRequest request = inFlight.toApiRequest();
        quota.onRequest(request, request.body(), clientId, request.sizeBytes(), request.arrivalNanos());
        Future<@Nullable ApiMessage> future;
        if (LongWork.describes(request.api())) {
            future = longWork.respond(request, () -> routeOnWorker(request));
        } else if (cost.isLarge() || LongWork.isForwarded(request.api())) {
            Promise<@Nullable ApiMessage> response = Promise.promise();
            longWork.run(lineOf(request.api().id), () -> routeOnWorker(request).onComplete(response));
            future = response.future();
        } else {
            future = router.route(request);
            if (request.api() == ApiKeys.JOIN_GROUP) {
                cost.waits(0, null);
            }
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

    private Future<@Nullable ApiMessage> routeOnWorker(ApiRequest request) {
        long startNanos = clock.nanos();
        try {
            return router.route(request);
        } catch (Error e) { // such as a stack overflow in a library: the client still gets a response
            return Future.failedFuture(e);
        } finally {
            long endNanos = clock.nanos();
            onLoop(() -> quota.onHandled(endNanos - startNanos, endNanos));
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (decoder.isInsideFrame()) {
            timeouts.onPartOfRequest(ctx);
        }
        timeSlice.end();
        writer.onReadComplete(ctx);
        progressListener.run();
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

    /** A frame has been released. Any thread. */
    void onFrameReleased() {
        if (recordsInUse.onFrameReleased()) {
            retryAdmission();
        }
    }

    private void finish(InFlightRequest inFlight, AsyncResult<@Nullable ApiMessage> result) {
        if (isClosed()) {
            inFlight.end();
            LeasedRecords.releaseAll(result.result());
            return;
        }
        ApiMessage handled = result.result();
        if (handled != null && PreEncodedMessage.isWorthwhile(handled, inFlight.version())) {
            longWork.encode(inFlight.toApiRequest(), handled).onComplete(inFlight);
            return;
        }
        ApiMessage answer;
        try {
            answer = result.succeeded() ? handled : router.answerToFailed(inFlight.toApiRequest(), result.cause());
        } catch (UnanswerableException e) {
            inFlight.end();
            onUnanswerable(inFlight, e);
            return;
        } finally {
            inFlight.run();
        }
        long nowNanos = clock.nanos();
        inFlight.answered(answer, nowNanos, quota.onAnswer(answer, nowNanos));
        timeouts.onResponse(nowNanos);
        if (inFlight.write() != null && router.endsConnection(answer)) {
            phase = Phase.CLOSING;
        }
        respond();
    }

    private void respond() {
        if (phase == Phase.CLOSING && !responses.endWithLastSuccess()) {
            return;
        }
        try {
            writer.writeReady(context(), responses, batches);
        } catch (LimitException e) {
            close(context(), RefusalCause.REQUEST_TOO_LARGE, e.getMessage());
        } catch (IllegalStateException e) {
            fail(context(), String.valueOf(e.getMessage()), e);
        }
        afterResponses();
    }

    private void onUnanswerable(InFlightRequest inFlight, UnanswerableException why) {
        metrics.unanswered(inFlight.api(), why.error());
        refused.onUnanswered(inFlight.toApiRequest(), why.error(), String.valueOf(why.getMessage()));
        String reason = inFlight.request().describe() + " failed: " + why.getMessage();
        if (inFlight.write() != null && responses.removeIfLastOfSeveral(inFlight)) {
            phase = Phase.CLOSING;
            refusals.add(client.address().getAddress(), this, reason);
            metrics.closedByUs();
            respond(); // the earlier responses may have waited for this one
        } else {
            logAndClose(context(), reason);
        }
    }

    private void afterResponses() {
        if (phase == Phase.INPUT_ENDED || phase == Phase.CLOSING) {
            closeUnlessWriting();
        } else {
            next.onResponses();
            progressListener.run();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (!isClosed() && ctx.channel().isWritable() && decoder.isWaiting()) {
            // Not at once: this may be the middle of a write, and the next response would get between its parts.
            retryAdmission();
        }
        ctx.fireChannelWritabilityChanged();
    }

    // ---- closing

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent && !isClosed()) {
            phase = phase == Phase.CLOSING ? phase : Phase.INPUT_ENDED;
            closeUnlessWriting();
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    /** Other requests do not keep it open: a fetch can wait for long, and the end of a follower must show at once. */
    private void closeUnlessWriting() {
        if (!responses.hasWrite()) {
            context().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
                if (phase == Phase.CLOSING) {
                    ConnectionGate.endOutput(context().channel());
                    Runnable close = () -> {
                        ChannelFuture unused = closeSocket();
                    };
                    var unused = context().executor().schedule(close, LINGER_MS, TimeUnit.MILLISECONDS);
                } else {
                    ChannelFuture unused = closeSocket();
                }
            });
        }
    }

    /** Whether each request that has arrived has its response. */
    boolean hasAnsweredAll() {
        return responses.size() == 0 && !decoder.isWaiting() && next.whyNotAdmit() == null;
    }

    /** Whether no further request begins until a response has been sent. */
    boolean mustRespondFirst() {
        return responses.size() > 0 && !responses.hasWrite();
    }

    /**
     * Whether {@code connections.max.idle.ms} applies: if the client waits for nothing, or if a request waits behind
     * another one or for its quota. Then the socket is not read, so nothing else would notice that the client is gone.
     */
    boolean mayBeIdle() {
        return quota.isPaused()
                || phase == Phase.INPUT_ENDED
                || (responses.size() == 0 ? hasAnsweredAll() : decoder.isWaiting());
    }

    void closeIdle(ChannelHandlerContext ctx) {
        LOG.debug("closed connection {}: idle for connections.max.idle.ms (read pause: {})", this, pause);
        metrics.closedIdle();
        cleanUp();
        ChannelFuture unused = ctx.close();
    }

    /** Closes the connection because of what the client did, and reports the reason. Later calls do nothing. */
    void close(ChannelHandlerContext ctx, Enum<?> cause, @Nullable String reason) {
        if (!isClosed()) {
            countClosing(cause, String.valueOf(reason));
            logAndClose(ctx, String.valueOf(reason));
        }
    }

    /** @param cause a {@link RefusalCause}, or one of Kafka's errors */
    void countClosing(Enum<?> cause, String reason) {
        refused.onClosed(cause, client, clientId, reason);
    }

    private void logAndClose(ChannelHandlerContext ctx, String reason) {
        refusals.add(client.address().getAddress(), this, reason);
        closeNow(ctx);
    }

    /** Closes the connection because of an error in the broker. Later calls do nothing. */
    private void fail(ChannelHandlerContext ctx, String what, Throwable cause) {
        if (!isClosed()) {
            countClosing(Errors.UNKNOWN_SERVER_ERROR, "");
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

    /** A step of a request has failed outside of a read. */
    void onFailure(Throwable thrown) {
        exceptionCaught(context(), thrown);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable thrown) {
        FatalErrors.check(thrown);
        // This is how the TLS handler wraps its exceptions.
        Throwable cause = thrown instanceof DecoderException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof FrameException invalid) {
            close(ctx, ClientRefusals.causeOf(invalid), cause.getMessage());
        } else if (cause instanceof SslClosedEngineException) {
            // The client has ended TLS in order, so no more responses can be sent.
            cleanUp();
            ChannelFuture unused = ctx.close();
        } else if (cause instanceof SSLException) {
            close(ctx, RefusalCause.TLS_FAILED, cause.getMessage());
        } else if (cause instanceof IOException && !isClosed()) {
            // This is normal: clients disconnect at any time.
            LOG.debug("connection {} broke: {}", this, cause.toString());
            ctx.channel().attr(BROKEN_BY).set(cause);
            cleanUp();
            ChannelFuture unused = ctx.close();
        } else if (!isClosed()) {
            fail(ctx, cause.toString(), cause);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        cleanUp();
        // The decoder has released its incomplete frame.
        memory.cleanUp();
        ctx.fireChannelInactive();
    }

    /** Closing the channel instead would wait, in Vert.x, until the client has read its responses. Any thread. */
    ChannelFuture closeSocket() {
        return context().close();
    }

    private void cleanUp() {
        phase = Phase.CLOSED;
        next.close();
        unread.cleanUp();
        responses.cleanUp();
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
