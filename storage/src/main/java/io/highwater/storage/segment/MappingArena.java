package io.highwater.storage.segment;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arena of the {@link MappedRegion}s that are closed together: those of one segment's files. Closing an arena stops
 * each thread of the JVM for a moment, so they share one. All are unmapped when the last one is closed, and the next
 * region opens a new arena. Any thread.
 */
final class MappingArena {
    /** Null without regions: a broker may have millions of closed segments. */
    private @Nullable Open open;

    private static final class Open {
        final Arena arena = Arena.ofShared();
        final List<Closeable> copies = new ArrayList<>();
        int regions;
    }

    /** Counts one more region, until {@link #release}. */
    synchronized Arena acquire() {
        if (open == null) {
            open = new Open();
        }
        open.regions++;
        return open.arena;
    }

    /** Closes a temporary file once it is unmapped, which Windows demands for its deletion. */
    synchronized void closeAfterUnmapping(Closeable copy) {
        opened().copies.add(copy);
    }

    synchronized void release() {
        Open current = opened();
        if (--current.regions > 0) {
            return;
        }
        open = null;
        current.arena.close();
        try {
            for (Closeable copy : current.copies) {
                copy.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Open opened() {
        if (open == null) {
            throw new IllegalStateException("the arena has no region");
        }
        return open;
    }
}
