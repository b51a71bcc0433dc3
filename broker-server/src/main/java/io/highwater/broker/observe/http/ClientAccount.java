package io.highwater.broker.observe.http;

import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.MemoryPool.Holding;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.limits.queue.TurnQueue;
import io.highwater.broker.limits.queue.TurnQueue.Turn;
import io.highwater.broker.security.RefusedClientLog;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What one HTTP connection costs, and whether its client is still there. A request counts from its first byte until its
 * answer is written, and an answer until the socket has taken it. They have a pool each: otherwise requests, which need
 * no rights, could take the room that answers wait for. Any thread, unless a method says otherwise.
 */
public final class ClientAccount {
    /** So much is never refused: an ordinary request. */
    static final int FREE_BYTES = 8 << 10;

    private static final AttributeKey<ClientAccount> KEY = AttributeKey.valueOf(ClientAccount.class, "account");

    final InetAddress address;

    private final Channel channel;
    private final Context context = Objects.requireNonNull(Vertx.currentContext());
    private final MemoryPool requestPool;
    private final MemoryPool answerPool;
    private final long maxAnswerBytes;
    private final RefusedClientLog closings;

    /** Who takes turns: the address, or {@link MemoryPool#NODES}. */
    private volatile Object line;

    /** Of the request that is being answered; see {@link HttpRights}. */
    private volatile Viewer viewer = Viewer.OF_ALL;

    /** Guarded by this. */
    private Holding ofAnswers;

    /** The event loop, as all that follow. */
    private Holding ofRequests;

    /** The bytes of each request without an answer; the first is being answered. */
    private final Deque<Long> requests = new ArrayDeque<>();

    private boolean isBodyTaken;
    private @Nullable Runnable onGone;
    private @Nullable Turn lastTurn;

    /** On the event loop of the connection. */
    ClientAccount(Channel channel, MemoryBudget memory, RefusedClientLog closings) {
        this.channel = channel;
        this.address = ((InetSocketAddress) channel.remoteAddress()).getAddress();
        this.closings = closings;
        this.requestPool = memory.pool(Pool.HTTP_REQUESTS);
        this.answerPool = memory.pool(Pool.HTTP);
        this.maxAnswerBytes = memory.bytes(HeapBound.ONE_HTTP_ANSWER);
        this.line = address;
        this.ofRequests = requestPool.open(address);
        this.ofAnswers = answerPool.open(address);
        channel.attr(KEY).set(this);
    }

    /** The account of the connection on which a request has come. */
    public static ClientAccount of(HttpServerRequest request) {
        return HttpConnections.context(request.connection()).channel().attr(KEY).get();
    }

    /** Whether an answer may be made now. If not, ask again within a second. */
    public boolean hasRoom() {
        return answerPool.hasRoomFor(line);
    }

    /** Counts bytes of an answer, whether or not there is room, until they are {@link #release released}. */
    public synchronized void add(long bytes) {
        if (!isGone()) {
            ofAnswers.add(bytes);
        }
    }

    /** Gives back what was added. */
    public synchronized void release(long bytes) {
        ofAnswers.release(bytes);
    }

    /** The bound on one answer or event. */
    public long maxAnswerBytes() {
        return maxAnswerBytes;
    }

    /** Why an answer is refused, with the bound. */
    public String whyTooLong() {
        return "the answer is longer than " + (maxAnswerBytes >> 20) + " MiB; a larger heap allows more";
    }

    /** The user of the current request. On the event loop, before its answer begins. */
    public Viewer viewer() {
        return viewer;
    }

    void setViewer(Viewer user) {
        viewer = user;
    }

    /** Whether the connection is closed. */
    public boolean isGone() {
        return !channel.isActive();
    }

    /** On the event loop. Runs a task there if the connection closes before the answer ends. Replaces an earlier one. */
    public void whenGone(Runnable task) {
        if (isGone()) {
            task.run();
        } else {
            onGone = task;
        }
    }

    /** Closes the connection without waiting for the client to read, and logs why. */
    public void close(String reason) {
        if (isGone()) {
            return;
        }
        closings.add(address, address.getHostAddress(), reason);
        // Past all handlers: those of Vert.x and TLS would first wait until their bytes are written.
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            HttpTurns.flushAtOnce(channel);
            ChannelFuture unused = first.close();
        }
    }

    /** Runs a task on the event loop; at once if this is it. */
    void onLoop(Runnable task) {
        if (channel.eventLoop().inEventLoop()) {
            task.run();
        } else {
            context.runOnContext(hopped -> task.run());
        }
    }

    Object line() {
        return line;
    }

    /** On the event loop, as all that follow. Waits in a queue, and leaves it if the connection closes. */
    void inTurn(TurnQueue queue, BooleanSupplier mayBegin, Consumer<Turn> begin) {
        if (!isGone()) {
            lastTurn = queue.ask(line, mayBegin, begin);
        }
    }

    /** A request has its rights, and is from another node. From now on the connection has the reserves of nodes. */
    synchronized void onNode() {
        if (!line.equals(MemoryPool.NODES)) {
            line = MemoryPool.NODES;
            ofRequests = moved(ofRequests, requestPool.open(line));
            ofAnswers = moved(ofAnswers, answerPool.open(line));
        }
    }

    private static Holding moved(Holding from, Holding to) {
        long bytes = from.bytes();
        from.releaseAll();
        to.add(bytes);
        return to;
    }

    /** Counts bytes of requests. False if there is no room for them. */
    boolean take(long bytes) {
        if (isGone()) {
            return false;
        }
        if (ofRequests.bytes() + bytes > FREE_BYTES) {
            return ofRequests.tryTake(bytes);
        }
        ofRequests.add(bytes);
        return true;
    }

    /** Why {@link #take} has refused. */
    String noRoom() {
        return requestPool.whyFull();
    }

    /** False if there is no room for the head of another request. */
    boolean onHead(long bytes) {
        return take(bytes) && requests.add(bytes);
    }

    /** The same for a piece of the newest request's body, which counts here only if it has to wait. */
    boolean onBodyPiece(long bytes) {
        if (requests.isEmpty() || (requests.size() == 1 && isBodyTaken)) {
            return true;
        }
        return take(bytes) && requests.add(requests.removeLast() + bytes);
    }

    /** From now on, the body of the request that is being answered is read or dropped as it arrives. */
    void onBodyTaken() {
        isBodyTaken = true;
    }

    /** Counts bytes until the current request is answered. False if there is no room for them. */
    boolean takeForRequest(long bytes) {
        if (requests.isEmpty() || !take(bytes)) {
            return false;
        }
        requests.addFirst(requests.removeFirst() + bytes);
        return true;
    }

    /** Whether a request waits for its answer. */
    boolean isAnswering() {
        return !requests.isEmpty();
    }

    /** Returns what gives back the bytes of its request, to be run when the answer is written. */
    Runnable onAnswerEnds() {
        onGone = null;
        isBodyTaken = false;
        long bytes = Objects.requireNonNullElse(requests.poll(), 0L);
        return () -> ofRequests.release(bytes);
    }

    /** Whether the socket has yet to take an answer. */
    synchronized boolean holdsAnswer() {
        return ofAnswers.bytes() > 0;
    }

    /** Why others need the memory of this connection; null if they do not. */
    @Nullable
    String whyWanted() {
        if (holdsAnswer() && answerPool.isShort()) {
            return answerPool.whyFull();
        }
        return ofRequests.bytes() > FREE_BYTES && requestPool.isShort() ? noRoom() : null;
    }

    void onClosed() {
        synchronized (this) {
            ofAnswers.releaseAll();
        }
        ofRequests.releaseAll();
        if (lastTurn != null) {
            boolean unused = lastTurn.withdraw(); // work that has begun keeps its place until it has ended
        }
        Runnable task = onGone;
        onGone = null;
        if (task != null) {
            task.run();
        }
    }
}
