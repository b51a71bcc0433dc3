package io.highwater.broker.metrics;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/** Shortens very long values of labels. Clients choose the ids of groups, and each series repeats one. For one scrape. */
final class LabelValues {
    private static final int MAX_LENGTH = 1_000;
    private static final int KEPT_LENGTH = 100;

    // The series of one group follow each other.
    private String lastLong = "";
    private String lastShortened = "";

    /** The value, or its start with a hash of all of it. */
    String of(String value) {
        if (value.length() <= MAX_LENGTH) {
            return value;
        }
        if (!value.equals(lastLong)) {
            lastLong = value;
            lastShortened = value.substring(0, value.offsetByCodePoints(0, KEPT_LENGTH)) + "..."
                    + UUID.nameUUIDFromBytes(value.getBytes(StandardCharsets.UTF_8));
        }
        return lastShortened;
    }
}
