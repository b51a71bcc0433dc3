package io.highwater.testkit;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * One connection between two brokers. It consists of two sockets: one that the calling broker has opened to this relay,
 * and one from here to the called broker. When one side closes its socket, the other is closed as soon as bytes in that
 * direction could arrive. Used by the relays' thread only.
 */
final class RelayedConnection {
    private static final int NOT_CALLED = -1;

    private final Relays relays;
    private final Side caller;
    private final Side called;
    private final InetSocketAddress target;
    private int localPort = NOT_CALLED;
    private boolean closed;

    /** One of the two sockets, and the bytes that have to be sent to it. */
    private final class Side {
        final int node;
        final SocketChannel channel;
        final SelectionKey key;
        boolean connected;

        /** Its broker has closed the connection or died, and the other socket is not closed yet. */
        boolean ended;

        boolean closedCleanly;

        /** Bytes from the other side that are not sent yet; null if there are none. */
        @Nullable
        ByteBuffer pending;

        Side(int node, SocketChannel channel, boolean connected) throws IOException {
            this.node = node;
            this.channel = channel;
            this.connected = connected;
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            this.key = channel.register(relays.selector(), 0, RelayedConnection.this);
        }

        Side other() {
            return this == caller ? called : caller;
        }

        /** Whether bytes from this side can reach the other one. */
        boolean maySend() {
            return relays.isOpen(node, other().node);
        }
    }

    RelayedConnection(Relays relays, int caller, int called, InetSocketAddress target, SocketChannel accepted)
            throws IOException {
        this.relays = relays;
        this.target = target;
        this.caller = new Side(caller, accepted, true);
        this.called = new Side(called, SocketChannel.open(), false);
    }

    /** Called after a cut or heal. */
    void onLinks() {
        if (closed) {
            return;
        }
        if (localPort == NOT_CALLED && !called.ended && caller.maySend()) {
            connect();
        }
        update(caller);
        update(called);
    }

    /** Called when a broker has died. */
    void onDown(int node) {
        if (caller.node == node) {
            end(caller, true); // as the system does; the controller takes a reset for a fault of the network
        }
        if (called.node == node) {
            end(called, false);
        }
        onLinks();
    }

    void onReady(SelectionKey key) {
        if (closed) {
            return;
        }
        Side side = key == caller.key ? caller : called;
        try {
            if (key.isConnectable()) {
                side.channel.finishConnect();
                side.connected = true;
            }
            if (key.isValid() && key.isWritable()) {
                flush(side);
            }
            if (key.isValid() && key.isReadable()) {
                move(side);
            }
        } catch (IOException | CancelledKeyException e) {
            end(side, false);
        }
        onLinks();
    }

    /** Resets both sockets. */
    void reset() {
        close(false);
    }

    private void connect() {
        try {
            // The port must be known before the called broker looks up the caller.
            called.channel.bind(ReservedPort.address(0));
            localPort = called.channel.socket().getLocalPort();
            relays.onConnecting(caller.node, localPort);
            called.connected = called.channel.connect(target);
        } catch (IOException e) {
            end(called, false);
        }
    }

    /** Moves the bytes that {@code from} has sent. */
    private void move(Side from) throws IOException {
        Side to = from.other();
        if (to.pending != null || !from.maySend()) {
            return;
        }
        ByteBuffer chunk = relays.chunk();
        int read = from.channel.read(chunk);
        if (read < 0) {
            end(from, true);
            return;
        }
        chunk.flip();
        to.pending = chunk;
        flush(to);
        if (to.pending != null) { // the chunk is shared with other connections
            to.pending = ByteBuffer.allocate(chunk.remaining()).put(chunk).flip();
        }
    }

    private void flush(Side to) {
        ByteBuffer pending = to.pending;
        if (pending == null || !to.other().maySend() || !to.connected) {
            return;
        }
        try {
            to.channel.write(pending);
        } catch (IOException e) {
            end(to, false);
            pending.position(pending.limit());
        }
        if (!pending.hasRemaining()) {
            to.pending = null;
        }
    }

    private void end(Side side, boolean cleanly) {
        if (!side.ended) {
            side.ended = true;
            side.closedCleanly = cleanly;
        }
    }

    /**
     * Closes the connection if one side has ended and the other can know it. Otherwise sets the operations for which
     * the selector has to wait.
     */
    private void update(Side side) {
        if (closed) {
            return;
        }
        Side other = side.other();
        boolean stillSending = side.closedCleanly && other.pending != null && !other.ended;
        if (side.ended && side.maySend() && !stillSending) {
            close(side.closedCleanly);
            return;
        }
        int interest = 0;
        if (!side.connected) {
            interest = localPort != NOT_CALLED && !side.ended ? SelectionKey.OP_CONNECT : 0;
        } else if (!side.ended) {
            if (side.maySend() && other.pending == null && !other.ended) {
                interest |= SelectionKey.OP_READ;
            }
            if (side.pending != null && other.maySend()) {
                interest |= SelectionKey.OP_WRITE;
            }
        }
        try {
            side.key.interestOps(interest);
        } catch (CancelledKeyException e) {
            close(false);
        }
    }

    private void close(boolean cleanly) {
        if (closed) {
            return;
        }
        closed = true;
        close(caller, cleanly);
        close(called, cleanly);
        relays.onClosed(this, localPort);
    }

    private static void close(Side side, boolean cleanly) {
        try {
            if (!cleanly) {
                side.channel.setOption(StandardSocketOptions.SO_LINGER, 0);
            }
        } catch (IOException e) {
            // The socket is closed already.
        }
        Relays.closeQuietly(side.channel);
    }
}
