package io.highwater.broker.config;

import java.util.Locale;

/**
 * What Highwater does with a setting.
 *
 * @param kind whether the setting works
 * @param reason why it does not, as part of a sentence; empty if it is obeyed
 */
public record Fate(Kind kind, String reason) {
    static final Fate OBEYED = new Fate(Kind.OBEYED, "");

    /** Whether a setting works. */
    public enum Kind {
        OBEYED,
        /** Accepted with a warning, and without effect. */
        IDLE,
        /** While tiered storage is on, only the default is allowed, because ignoring another value would do harm. */
        REFUSED
    }

    /** The reasons that the tables can name. */
    private enum Reason {
        THREADS("requests run on event loops, without a queue"),
        PURGATORY("a waiting request is removed as soon as it ends"),
        UNUSED("controllers send no requests to brokers"),
        SHARE("Highwater stores the state and dead letters of share groups itself"),
        TIERING("Highwater has its own cache, pacing and metadata manager for tiered storage"),
        PEAK("the throttle of moves between log directories limits each window, and not their average"),
        UNSTABLE("only stable versions are offered"),
        METRICS("Highwater records its metrics in its own way");

        private final String words;

        Reason(String words) {
            this.words = words;
        }
    }

    /** Reads the last column of a table. */
    static Fate parse(String text) {
        if (text.equals("obeyed")) {
            return OBEYED;
        }
        String[] parts = text.toUpperCase(Locale.ROOT).split(":", 2);
        return new Fate(Kind.valueOf(parts[0]), Reason.valueOf(parts[1]).words);
    }
}
