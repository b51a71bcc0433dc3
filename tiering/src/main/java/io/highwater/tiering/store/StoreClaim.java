package io.highwater.tiering.store;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells a broker from its copies. A cluster made from a backup has the ids of the original, and would delete its objects.
 * So each broker counts up an object in the store, and stores that count on its disks first. A copy finds a count that it
 * has not reached, or sees it rise. Waits for the store and the disks. One thread.
 */
public final class StoreClaim {
    /** Of the claims' names. */
    public static final String SUFFIX = ".claim";

    private static final String FOLDER = ".claims";
    private static final int MAX_BYTES = 200;
    /** A claim that has not changed for so many of its periods is of a process that has ended. */
    private static final int WATCHED_PERIODS = 2;

    private final ObjectStore store;
    private final String key;
    private final ClaimCounts counts;
    private final String process = UUID.randomUUID().toString();

    /** The highest count that an earlier process of this broker can have written; -1 until the store has answered. */
    private long inherited = -1;

    private long count;
    /** What the store had at the first look. */
    private @Nullable Claim watched;

    private long watchedSinceMs;
    private boolean hasHeld;

    /** What a broker may do in the store. */
    public enum State {
        /** It is not known yet whether another broker uses this one's claim. */
        UNKNOWN,
        /** No other does. */
        HELD,
        /** Another one has used it since this one's files were copied. */
        REFUSED
    }

    private record Claim(String process, long count, long periodMs) {}

    StoreClaim(ObjectStore store, String clusterId, int nodeId, List<Path> logDirectories) {
        this.store = store;
        this.key = FOLDER + "/" + URLEncoder.encode(clusterId, StandardCharsets.UTF_8) + "." + nodeId + SUFFIX;
        this.counts = new ClaimCounts(logDirectories);
    }

    /** For a stopped broker: fails if it is a copy. Changes nothing. */
    static void check(ObjectStore store, List<Path> logDirectories) throws IOException {
        ClaimCounts.Count stored = new ClaimCounts(logDirectories).read();
        Claim claim = stored == null ? null : read(store, stored.key());
        if (stored != null && claim != null && claim.count > stored.value()) {
            throw new IOException(refusal(store, stored.key()));
        }
    }

    /** Whether the store has been used by this cluster at all. Creates nothing. */
    public boolean isStoreInUse() throws IOException {
        return store.isInUse();
    }

    /** Reads the claim. */
    public State look(long nowMs) throws IOException {
        Claim found = read(store, key);
        if (inherited < 0) {
            store.deleteUploadsOf(key);
            inherit(found);
            watched = found;
            watchedSinceMs = nowMs;
        }
        if (found != null && !found.process.equals(process)) {
            if (found.count > inherited || (!hasHeld && !found.equals(watched))) {
                count = Math.max(count, found.count); // for a take-over
                return State.REFUSED;
            }
            if (!hasHeld && nowMs - watchedSinceMs < WATCHED_PERIODS * found.periodMs) {
                return State.UNKNOWN;
            }
        }
        hasHeld = true;
        return State.HELD;
    }

    /**
     * Counts up a claim that is held.
     *
     * @param periodMs until the next call
     */
    public void renew(long periodMs) throws IOException {
        if (counts.write(new ClaimCounts.Count(key, count + 1))) {
            count++;
            store.put(key, (process + " " + count + " " + periodMs + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Why it is refused, and what to do. */
    public String refusal() {
        return refusal(store, key);
    }

    /** A broker with new disks takes the count that it finds. */
    private void inherit(@Nullable Claim found) {
        ClaimCounts.Count stored = counts.read();
        if (stored != null && stored.key().equals(key)) {
            count = stored.value();
        } else if (found != null) {
            count = found.count;
            counts.write(new ClaimCounts.Count(key, count));
        }
        inherited = count;
    }

    private static @Nullable Claim read(ObjectStore store, String key) throws IOException {
        String text;
        try {
            text = new String(store.getAll(key, MAX_BYTES), StandardCharsets.UTF_8);
        } catch (MissingObjectException e) {
            return null;
        }
        Matcher fields = Pattern.compile("(\\S+) (\\d{1,18}) (\\d{1,18})\n").matcher(text);
        if (!fields.matches()) {
            throw new IOException(store.locationOf(key) + " is damaged. Delete it, and this broker writes it anew");
        }
        return new Claim(fields.group(1), Long.parseLong(fields.group(2)), Long.parseLong(fields.group(3)));
    }

    private static String refusal(ObjectStore store, String key) {
        return "this broker is a copy or comes from a backup: another with the same ids has used the store since. So it changes"
                + " nothing in the store, and keeps its segments on its disk. If the other is gone for good, or this cluster has"
                + " its own copy of the store, delete " + store.locationOf(key);
    }
}
