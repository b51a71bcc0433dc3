package io.highwater.tiering.store;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells a broker from its copies. A cluster made from a backup has the ids of the original, and would delete its objects.
 * So each broker counts up an object in the store, and stores that count on its disks first. A copy finds a count that it
 * has not reached, or sees the claim of a process rise that its cluster does not know. Waits for the store and the disks. One thread.
 *
 * <p>A copy never moves its log start past the leader's first local record, and what the original has uploaded after
 * the copy stays until the topic is deleted.
 *
 * <p>A copy never takes over by itself, because it cannot know whether the original is gone or only down. The price is
 * one manual step after such a copy is restored, and a small upload by each broker in each round.
 *
 * <p>While the whole original is down, a copy takes itself for the original if the original has not run since the copy
 * was made, if the copy lacks its file of counts, or if it has counted up in another store.
 */
public final class StoreClaim {
    /** Of the claims' names. */
    public static final String SUFFIX = ".claim";

    static final String FOLDER = ".claims";

    private static final int MAX_BYTES = 200;
    /** A claim that has not changed for so many of its periods is of a process that has ended. */
    private static final int WATCHED_PERIODS = 2;

    private final ObjectStore store;
    private final String key;
    private final ClaimCounts counts;
    private final String clusterPrefix;
    private final int nodeId;
    private final IntFunction<String> processes;

    /** The highest count that an earlier process of this broker can have written; -1 until the store has answered. */
    private long inherited = -1;

    private long count;
    /** By key: the claims of processes that this cluster does not know, as they were first seen. */
    private Map<String, Watched> watched = Map.of();

    /** The name of this process in its claim; null until it has held that. */
    private @Nullable String process;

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

    private record Watched(Claim claim, long sinceMs) {}

    /** @param processes by node id: the incarnation id with which that broker is registered in this cluster, or empty */
    StoreClaim(
            ObjectStore store, String clusterId, int nodeId, IntFunction<String> processes, List<Path> logDirectories) {
        this.store = store;
        this.nodeId = nodeId;
        this.processes = processes;
        this.clusterPrefix = FOLDER + "/" + URLEncoder.encode(clusterId, StandardCharsets.UTF_8) + ".";
        this.key = clusterPrefix + nodeId + SUFFIX;
        this.counts = new ClaimCounts(logDirectories);
    }

    /** For a stopped broker: fails if it is a copy. Changes nothing. */
    static void check(ObjectStore store, List<Path> logDirectories) throws IOException {
        ClaimCounts.Count stored = new ClaimCounts(logDirectories).read();
        Claim claim = stored == null ? null : read(store, stored.key());
        if (stored != null && claim != null && claim.count > stored.value()) {
            throw new IOException(refusal(store));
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
        }
        if (found != null && found.count > inherited && !found.process.equals(process)) {
            count = Math.max(count, found.count); // for a take-over
            return State.REFUSED;
        }
        State state = process == null ? watchStrangers(nowMs) : State.HELD;
        if (state == State.HELD && process == null) {
            process = processes.apply(nodeId);
        }
        return state;
    }

    /** A claim of any broker shows that another cluster runs, if it changes and its process is not one of this cluster. */
    private State watchStrangers(long nowMs) throws IOException {
        if (processes.apply(nodeId).isEmpty()) {
            return State.UNKNOWN; // the metadata are older than this process, and may not know its peers either
        }
        Map<String, Watched> strangers = new HashMap<>();
        boolean hasChanged = false;
        boolean isTooEarly = false;
        Pattern ofCluster = Pattern.compile(Pattern.quote(clusterPrefix) + "(\\d{1,9})" + Pattern.quote(SUFFIX));
        for (String other : store.list(FOLDER)) {
            Matcher name = ofCluster.matcher(other);
            Claim claim = name.matches() ? read(store, other) : null;
            if (claim != null && !claim.process.equals(processes.apply(Integer.parseInt(name.group(1))))) {
                Watched first = watched.getOrDefault(other, new Watched(claim, nowMs));
                strangers.put(other, first);
                hasChanged |= !claim.equals(first.claim);
                isTooEarly |= nowMs - first.sinceMs < WATCHED_PERIODS * claim.periodMs;
            }
        }
        watched = strangers;
        if (hasChanged) {
            return State.REFUSED;
        }
        return isTooEarly ? State.UNKNOWN : State.HELD;
    }

    /**
     * Counts up a claim that is held.
     *
     * @param wallMs the least new count, so that it does not fall when a backup takes over
     * @param periodMs until the next call
     */
    public void renew(long wallMs, long periodMs) throws IOException {
        long next = Math.max(count + 1, wallMs);
        if (counts.write(new ClaimCounts.Count(key, next))) {
            count = next;
            store.put(key, (process + " " + count + " " + periodMs + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Why it is refused, and what to do. */
    public String refusal() {
        return refusal(store);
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

    private static String refusal(ObjectStore store) {
        return "this broker is a copy or comes from a backup: another with the same ids has used the store since. So it changes"
                + " nothing in the store, and applies no local retention. If the other is gone for good, or this cluster has"
                + " its own copy of the store, delete " + store.locationOf(FOLDER);
    }
}
