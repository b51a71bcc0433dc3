package io.highwater.broker.observe.http;

import io.highwater.broker.security.RefusedClientLog;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AttributeKey;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one HTTP connection costs, and whether its client is still there. A request counts from its first byte until its
 * answer is written, and an answer until the socket has taken it. Any thread, unless a method says otherwise.
 */
public final class ClientAccount {
    private static final AttributeKey<ClientAccount> KEY = AttributeKey.valueOf(ClientAccount.class, "account");

    private final Channel channel;
    private final InetSocketAddress client;
    private final Context context = Objects.requireNonNull(Vertx.currentContext());
    private final HttpMemory.Holding holding;
    private final RefusedClientLog closings;

    /** The bytes of each request without an answer; the first is being answered. The event loop, as the next two. */
    private final Deque<Long> requests = new ArrayDeque<>();

    private boolean isBodyTaken;
    private @Nullable Runnable onGone;

    /** On the event loop of the connection. */
    ClientAccount(Channel channel, HttpMemory memory, RefusedClientLog closings) {
        this.channel = channel;
        this.client = (InetSocketAddress) channel.remoteAddress();
        this.closings = closings;
        this.holding = memory.open(this::close);
        channel.attr(KEY).set(this);
    }

    /** The account of the connection on which a request has come. */
    public static ClientAccount of(HttpServerRequest request) {
        return HttpConnections.context(request.connection()).channel().attr(KEY).get();
    }

    /** Counts bytes until they are {@link #give given} back. False if there is no room for them. */
    public boolean take(long bytes) {
        return holding.take(bytes);
    }

    /** Gives back what was taken. */
    public void give(long bytes) {
        holding.give(bytes);
    }

    /** More is refused even if nobody else holds anything. */
    public long mostBytes() {
        return holding.mostBytes();
    }

    /** Why bytes were refused, with the limit. */
    public String noRoom() {
        return holding.limit() + ", and this does not fit now; a larger heap gives more";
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
        closings.add(client.getAddress(), client.getAddress().getHostAddress(), reason);
        // Past all handlers: those of Vert.x and TLS would first wait until their bytes are written.
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            LoopShares.flushAtOnce(channel);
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

    /** A request has shown its rights. False if there is no room for it; then the connection must be closed. */
    boolean admit() {
        return holding.admit();
    }

    /** On the event loop, as all that follow. False if there is no room for the head of another request. */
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

    /** Returns the bytes of its request, to be given back when the answer is written. */
    long onAnswerEnds() {
        onGone = null;
        isBodyTaken = false;
        return Objects.requireNonNullElse(requests.poll(), 0L);
    }

    void onClosed() {
        holding.close();
        Runnable task = onGone;
        onGone = null;
        if (task != null) {
            task.run();
        }
    }
}
