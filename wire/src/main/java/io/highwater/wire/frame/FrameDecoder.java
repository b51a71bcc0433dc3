package io.highwater.wire.frame;

import io.highwater.wire.frame.FrameException.Reason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Cuts the byte stream of one connection into frames and passes each on as one buffer of exactly its size. Hot.
 *
 * <p>A frame that one read brought whole is a slice of that read's buffer. A larger one gets a buffer of its own, which
 * {@link FrameReceiveAllocator} lets the socket fill directly.
 * Nothing is buffered for a frame whose length is wrong, nor before the {@link FrameGate} admits the frame: until then the channel
 * is not read.
 *
 * <p>Passes on: frames as {@code channelRead}, owned by the next handler; a {@link FrameException} as
 * {@code exceptionCaught}, after which everything else that arrives is dropped. Belongs to its channel's event loop.
 */
public final class FrameDecoder extends ChannelInboundHandlerAdapter {
    /** API key, version and correlation id: no header is shorter. */
    public static final int MIN_FRAME_BYTES = Short.BYTES + Short.BYTES + Integer.BYTES;

    private static final int NO_LENGTH = -1;

    private final FrameGate gate;
    private int minFrameBytes = MIN_FRAME_BYTES;
    private int maxFrameBytes;
    private String maxSetting = "socket.request.max.bytes";

    /** Bytes that were read and wait for the gate, oldest first. Null until first needed, empty when nothing waits. */
    private @Nullable ArrayDeque<ByteBuf> waiting;

    /** The frame that is being received, filled up to its writer index. Null between frames and before its first byte. */
    private @Nullable ByteBuf filling;

    /** The part of {@link #filling} that the socket was last given to fill; compared by identity only. */
    private @Nullable ByteBuf fillTarget;

    private @Nullable ChannelHandlerContext context;
    private int lengthBytesSeen;
    private int lengthSoFar;
    /** Size of the frame that is being received; {@link #NO_LENGTH} until the four bytes of its length are there. */
    private int frameBytes = NO_LENGTH;

    private boolean gateClosed;
    private boolean inCutting;
    private boolean closed;

    /**
     * A decoder for one channel.
     *
     * @param maxFrameBytes the largest length accepted, inclusive, without the length field itself
     */
    public FrameDecoder(int maxFrameBytes, FrameGate gate) {
        this.maxFrameBytes = maxFrameBytes;
        this.gate = gate;
    }

    /**
     * Changes which frames are accepted from now on. During a login they are tokens, which can be shorter than the
     * header of a request. An empty one is passed on without asking the gate.
     *
     * @param maxSetting the setting that has the maximum, for messages
     */
    public void accept(int minBytes, int maxBytes, String maxSetting) {
        this.minFrameBytes = minBytes;
        this.maxFrameBytes = maxBytes;
        this.maxSetting = maxSetting;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (closed) {
            bytes.release();
        } else if (isFillTarget(bytes)) {
            filled(ctx, bytes);
        } else if (gateClosed || inCutting) {
            // A TLS handler may deliver more of one read after autoRead was switched off.
            keep(bytes);
        } else {
            cut(ctx, bytes);
        }
        askWhetherToRead(ctx);
    }

    private void askWhetherToRead(ChannelHandlerContext ctx) {
        if (!gateClosed && !closed && !gate.mayRead()) {
            closeGate(ctx);
        }
    }

    /** Asks the gate again, and reads on if it has room. Only while {@link #isWaiting()}; else does nothing. */
    public void resume() {
        ChannelHandlerContext ctx = context;
        if (ctx == null || !gateClosed || inCutting || closed) {
            return;
        }
        gateClosed = false;
        ByteBuf next;
        try {
            while (!gateClosed && waiting != null && (next = waiting.poll()) != null) {
                cut(ctx, next);
            }
        } catch (OutOfMemoryError noDirectMemory) {
            // As during a read. Otherwise nobody would read or close the channel.
            close();
            ctx.fireExceptionCaught(noDirectMemory);
        }
        askWhetherToRead(ctx);
        ctx.fireChannelReadComplete();
        if (!gateClosed && !closed) {
            ctx.channel().config().setAutoRead(true);
        }
    }

    /** Whether the gate has said no and reading has stopped. */
    public boolean isWaiting() {
        return gateClosed;
    }

    /** Whether a frame was admitted whose bytes are not all there yet. */
    public boolean isInsideFrame() {
        return filling != null;
    }

    /** How many bytes of the frame being received are there. */
    public int receivedBytes() {
        return filling == null ? 0 : filling.writerIndex();
    }

    /** How many bytes the frame being received still needs; 0 between frames. */
    public int missingBytes() {
        return filling == null ? 0 : frameBytes - filling.writerIndex();
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        close();
        ctx.fireChannelInactive();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        close();
    }

    /**
     * The buffer for the socket's next read: the unfilled part of the current frame, or null if any buffer will do. The
     * caller owns it.
     */
    @Nullable
    ByteBuf nextFillTarget() {
        ByteBuf frame = filling;
        if (frame == null || closed) {
            fillTarget = null;
            return null;
        }
        ByteBuf target = frame.retainedSlice(frame.writerIndex(), frame.writableBytes());
        target.setIndex(0, 0);
        fillTarget = target;
        return target;
    }

    /** Compares identity, because two buffers with the same contents are equal. */
    @SuppressWarnings("ReferenceEquality")
    private boolean isFillTarget(ByteBuf bytes) {
        return bytes == fillTarget;
    }

    private void filled(ChannelHandlerContext ctx, ByteBuf target) {
        fillTarget = null;
        ByteBuf frame = filling;
        int newBytes = target.readableBytes();
        target.release();
        if (frame == null) {
            throw new IllegalStateException("the socket filled a frame that is not being filled");
        }
        frame.writerIndex(frame.writerIndex() + newBytes);
        if (frame.writerIndex() == frameBytes) {
            passOn(ctx, frame);
        }
    }

    /** Passes on the frames in these bytes that the gate admits, and keeps the rest. Releases the bytes. */
    private void cut(ChannelHandlerContext ctx, ByteBuf bytes) {
        inCutting = true;
        try {
            while (!closed && !gateClosed && bytes.isReadable()) {
                step(ctx, bytes);
            }
        } finally {
            inCutting = false;
            if (bytes.isReadable() && gateClosed && !closed) {
                keepFirst(bytes);
            } else {
                bytes.release();
            }
        }
    }

    private void step(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (frameBytes == NO_LENGTH && !readLength(ctx, bytes)) {
            return;
        }
        if (frameBytes == 0) {
            passOn(ctx, Unpooled.EMPTY_BUFFER);
            return;
        }
        if (!bytes.isReadable()) {
            return;
        }
        ByteBuf frame = filling;
        if (frame == null) {
            int sizeBytes = frameBytes;
            boolean isWhole = bytes.readableBytes() >= sizeBytes;
            if (!gate.admit(sizeBytes, isWhole, firstShort(bytes))) {
                closeGate(ctx);
                return;
            }
            if (isWhole) {
                passOn(ctx, bytes.readRetainedSlice(sizeBytes));
                return;
            }
            frame = gate.newBuffer(ctx.alloc(), sizeBytes);
            filling = frame;
        }
        frame.writeBytes(bytes, Math.min(bytes.readableBytes(), frame.writableBytes()));
        if (frame.writerIndex() == frameBytes) {
            passOn(ctx, frame);
        }
    }

    private static int firstShort(ByteBuf bytes) {
        return bytes.readableBytes() < Short.BYTES ? FrameGate.UNKNOWN : bytes.getShort(bytes.readerIndex());
    }

    private void passOn(ChannelHandlerContext ctx, ByteBuf frame) {
        filling = null;
        frameBytes = NO_LENGTH;
        ctx.fireChannelRead(frame);
    }

    /** Reads as much of the length as there is; true once {@link #frameBytes} is known and good. */
    private boolean readLength(ChannelHandlerContext ctx, ByteBuf bytes) {
        if (lengthBytesSeen == 0 && bytes.readableBytes() >= Integer.BYTES) {
            frameBytes = bytes.readInt();
        } else {
            while (lengthBytesSeen < Integer.BYTES && bytes.isReadable()) {
                lengthSoFar = (lengthSoFar << Byte.SIZE) | bytes.readUnsignedByte();
                lengthBytesSeen++;
            }
            if (lengthBytesSeen < Integer.BYTES) {
                return false;
            }
            frameBytes = lengthSoFar;
            lengthBytesSeen = 0;
            lengthSoFar = 0;
        }
        if (frameBytes >= minFrameBytes && frameBytes <= maxFrameBytes) {
            return true;
        }
        FrameException reason = badLength(frameBytes);
        close();
        ctx.fireExceptionCaught(reason);
        return false;
    }

    private FrameException badLength(int length) {
        String limit = length < minFrameBytes
                ? "is too small for a request header"
                : "is above " + maxSetting + "=" + maxFrameBytes;
        Reason reason = WrongProtocolHint.reason(length, length < minFrameBytes ? Reason.TOO_SHORT : Reason.TOO_LONG);
        return new FrameException(
                reason, "a frame length of " + length + " bytes " + limit + WrongProtocolHint.of(reason));
    }

    private void closeGate(ChannelHandlerContext ctx) {
        gateClosed = true;
        ctx.channel().config().setAutoRead(false);
    }

    private void keep(ByteBuf bytes) {
        queue().add(bytes);
    }

    private void keepFirst(ByteBuf bytes) {
        queue().addFirst(bytes);
    }

    private ArrayDeque<ByteBuf> queue() {
        ArrayDeque<ByteBuf> queue = waiting;
        if (queue == null) {
            queue = new ArrayDeque<>(2);
            waiting = queue;
        }
        return queue;
    }

    private void close() {
        closed = true;
        if (filling != null) {
            filling.release();
            filling = null;
        }
        if (waiting != null) {
            waiting.forEach(ByteBuf::release);
            waiting.clear();
        }
    }
}
