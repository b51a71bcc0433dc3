package io.highwater.wire.frame;

import io.netty.buffer.ByteBuf;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The buffer of one response from another node. It admits every frame, because a pause would look like a broken link.
 * Used on the event loop of the connection. Hot.
 */
public final class ResponseMemory implements FrameGate {
    /** A smaller frame is not reported, and its records are cheap to copy. */
    private static final int LARGE_BYTES = 256 << 10;

    private LongConsumer onSize = bytes -> {};
    private boolean isReported;
    private @Nullable ByteBuf handled;

    /** The listener gets the size of a large frame when that begins to arrive, and 0 when it has arrived or never will. */
    public void reportTo(LongConsumer listener) {
        onSize = listener;
    }

    @Override
    public boolean admit(int frameBytes, boolean isWhole, int apiKey) {
        if (!isWhole && frameBytes >= LARGE_BYTES) {
            isReported = true;
            onSize.accept(frameBytes);
        }
        return true;
    }

    /** The frame is complete, and is handled until {@link #clear}. */
    public void onArrived(ByteBuf frame) {
        clear();
        handled = frame;
    }

    /** The size of the frame that is being handled, if it is large and mostly consists of so many bytes; otherwise 0. */
    public int bytesWorthKeeping(int neededBytes) {
        ByteBuf frame = handled;
        return frame != null && neededBytes >= LARGE_BYTES && neededBytes > frame.capacity() / 2 ? frame.capacity() : 0;
    }

    /** Keeps the frame that is being handled until the result is run, once and on any thread. */
    public Runnable keep() {
        if (handled == null) {
            throw new IllegalStateException("no response is being handled");
        }
        return handled.retain()::release;
    }

    /** The frame has been handled. */
    public void clear() {
        handled = null;
        if (isReported) {
            isReported = false;
            onSize.accept(0);
        }
    }

    /** The connection has failed, and nothing more is reported. */
    public void end() {
        onSize.accept(0);
        onSize = bytes -> {};
    }
}
