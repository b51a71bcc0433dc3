package io.highwater.broker.api.share;

import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/** How much of each {@link SessionRoom} one session uses, or all of them. Any thread. */
@SuppressWarnings("EnumOrdinal") // only an index
final class SessionUse {
    private final AtomicLongArray amounts = new AtomicLongArray(SessionRoom.values().length);
    private final @Nullable SessionUse total;

    /** @param total gets each change too */
    SessionUse(@Nullable SessionUse total) {
        this.total = total;
    }

    void add(SessionRoom room, long amount) {
        amounts.addAndGet(room.ordinal(), amount);
        if (total != null) {
            total.add(room, amount);
        }
    }

    void clear() {
        for (SessionRoom room : SessionRoom.values()) {
            add(room, -of(room));
        }
    }

    long of(SessionRoom room) {
        return amounts.get(room.ordinal());
    }
}
