package io.highwater.broker.backup.store;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a backup, such as {@code 20261229T231500Z-1a2b3c4d}. Ids of one cluster sort as their backups were made.
 *
 * @param tag stands for the cluster, so that several can share a store
 */
public record BackupId(long epochSecond, String tag) implements Comparable<BackupId> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern TEXT = Pattern.compile("(\\d{8}T\\d{6}Z)-([0-9a-f]{8})");

    /** The tag of a cluster. */
    public static String tagOf(String clusterId) {
        return UUID.nameUUIDFromBytes(clusterId.getBytes(StandardCharsets.UTF_8))
                .toString()
                .substring(0, 8);
    }

    /** Null if the text is no id. */
    public static @Nullable BackupId parse(String text) {
        Matcher parts = TEXT.matcher(text);
        try {
            return parts.matches()
                    ? new BackupId(TIME.parse(parts.group(1), Instant::from).getEpochSecond(), parts.group(2))
                    : null;
        } catch (DateTimeParseException e) {
            return null;
        }
    }

    /** The backup that has uploaded an object; null if the name is not of that kind. */
    public static @Nullable BackupId ofObject(String name) {
        int dot = name.indexOf('.');
        return dot < 0 ? null : parse(name.substring(0, dot));
    }

    @Override
    public int compareTo(BackupId other) {
        return epochSecond == other.epochSecond
                ? tag.compareTo(other.tag)
                : Long.compare(epochSecond, other.epochSecond);
    }

    @Override
    public String toString() {
        return TIME.format(Instant.ofEpochSecond(epochSecond)) + "-" + tag;
    }
}
