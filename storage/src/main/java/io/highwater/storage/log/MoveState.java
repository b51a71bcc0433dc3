package io.highwater.storage.log;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Whether a topic is the target of a move from another cluster. Each write of a client names the state that it expects, and
 * is refused in any other. So a move shuts out ordinary writers, and its cut-over shuts out the copy that follows.
 */
public enum MoveState {
    NONE,
    FOLLOW,
    CUTOVER;

    /** The topic's setting, which only a move has. Kafka ignores it. */
    public static final String SETTING = "highwater.move";

    /** Throws an {@link IllegalArgumentException} for any other text. */
    public static MoveState of(@Nullable String value) {
        return value == null ? NONE : valueOf(value.strip().toUpperCase(Locale.ROOT));
    }

    /** The value of the setting. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Why a topic in this state refuses a client that expects another. */
    public String refusal() {
        return this == NONE
                ? "the move of this topic has been cut over"
                : "the topic is the target of a move, and takes no other records until highwater cutover has opened it";
    }
}
