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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The name of a backup, such as {@code 20261229T231500Z-1a2b3c4d}. Ids with one tag sort as their backups were made.
 *
 * @param tag stands for a cluster id and one of its histories, so that several can share a store
 */
public record BackupId(long epochSecond, String tag) implements Comparable<BackupId> {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);
    private static final Pattern TEXT = Pattern.compile("(\\d{8}T\\d{6}Z)-([0-9a-f]{8})");

    /** How many tags a cluster id has, and so how many of its histories a store can hold. */
    static final int MAX_TAGS = 1_000;

    /** The tags of a cluster id, in the order in which new histories take them. */
    public static Stream<String> tagsOf(String clusterId) {
        return IntStream.range(0, MAX_TAGS)
                .mapToObj(number -> hash(number == 0 ? clusterId : clusterId + "#" + number));
    }

    private static String hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8))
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
