package io.highwater.wire.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;

/** Decides when the next frame is received. Called on the event loop of the connection. */
@FunctionalInterface
public interface FrameGate {
    /** In place of an API key that has not arrived yet. */
    int UNKNOWN = -1;

    /**
     * Whether a frame may be in memory from now on. Called before any of its bytes is kept. After a no, the decoder stops
     * reading until {@link FrameDecoder#resume()} makes it ask again.
     *
     * @param frameBytes of the whole frame, without the length in front
     * @param isWhole whether all of them have arrived, so that the frame needs no buffer of its own
     * @param apiKey the first two bytes of the frame, which name the API in a request; {@link #UNKNOWN} if they have
     *     not arrived
     */
    boolean admit(int frameBytes, boolean isWhole, int apiKey);

    /**
     * Whether to read on although no frame waits, which may find the end of the stream and close the channel. After a no,
     * the decoder waits for {@link FrameDecoder#resume()}.
     */
    default boolean mayRead() {
        return true;
    }

    /** The buffer for an admitted frame that is not whole. */
    default ByteBuf newBuffer(ByteBufAllocator ofChannel, int frameBytes) {
        return ofChannel.directBuffer(frameBytes, frameBytes);
    }
}
