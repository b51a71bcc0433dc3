package io.highwater.broker.inspection.journal;

import io.highwater.broker.inspection.journal.RefusalReport.Sender;
import io.highwater.broker.inspection.journal.RefusalReport.Subject;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the requests that a node has refused and the connections that it has closed, by cause, client and subject. A
 * row ends {@link #KEPT_MS} after its last refusal. Any thread.
 *
 * <p>Above {@link #MAX_ROWS}, the addresses that have most rows of one cause lose their oldest ones, so a flood does
 * not hide the trouble of others. Their counts go to one row of {@link Sender#OTHERS} for each cause and API.
 */
public final class RefusalCounts {
    public static final long KEPT_MS = 300_000;

    /** After a longer pause, refusals are no longer steady. Clients retry and send heartbeats more often. */
    public static final long PAUSE_MS = 5_000;

    static final int MAX_ROWS = 256;

    /** What a full table keeps. Making room reads all rows, so it must be rare: callers are event loops. */
    private static final int KEPT_ROWS = MAX_ROWS * 3 / 4;

    private final LongSupplier monotonicMs;
    private final KnownCauses causes;
    private final UnwrittenDeadLetters deadLetters;

    /** The least recently used first. */
    private final Map<Key, Row> rows = new LinkedHashMap<>(16, 0.75f, true);

    private final Map<Key, Others> ofOthers = new HashMap<>();

    private record Source(String cause, String host) {}

    private record Key(String cause, String api, Sender sender, Subject subject) {
        Source source() {
            return new Source(cause, sender.host());
        }

        Key ofOthers() {
            return new Key(cause, api, Sender.OTHERS, Subject.NONE);
        }
    }

    /** @param newer how many newer rows its source has */
    private record Ranked(Key key, Row row, int newer) {}

    private static final class Row {
        final long firstMs;
        long lastMs;
        long steadySinceMs;
        long count;
        String message = "";

        Row(long firstMs) {
            this.firstMs = firstMs;
            this.lastMs = firstMs;
            this.steadySinceMs = firstMs;
        }

        boolean hasEnded(long nowMs) {
            return nowMs - lastMs > KEPT_MS;
        }
    }

    /**
     * The sum of the rows that had no room. Many clients that each meet an error briefly, as after a change of leaders,
     * are not steady. So it follows one client until that pauses, and is as steady as that one.
     */
    private static final class Others {
        final Row sum;

        @Nullable
        Key followed;

        long followedSinceMs;
        long followedLastMs;

        Others(long firstMs) {
            this.sum = new Row(firstMs);
        }

        void onRefused(Key key, long nowMs) {
            if (followed == null || nowMs - followedLastMs > PAUSE_MS) {
                followed = key;
                followedSinceMs = nowMs;
            }
            if (key.equals(followed)) {
                followedLastMs = nowMs;
            }
        }
    }

    public RefusalCounts(LongSupplier monotonicMs) {
        this.monotonicMs = monotonicMs;
        this.causes = new KnownCauses(monotonicMs);
        this.deadLetters = new UnwrittenDeadLetters(monotonicMs);
    }

    /** What this node knows about refusals beyond their responses. */
    public KnownCauses causes() {
        return causes;
    }

    /** The writes of this node itself that a dead-letter topic has not taken. */
    public UnwrittenDeadLetters deadLetters() {
        return deadLetters;
    }

    /** A connection was closed, or not accepted. */
    public void onClosed(String cause, Sender sender, String message) {
        onRefused(cause, "", sender, Subject.NONE, message);
    }

    /** A request, or its part about one subject, was refused. */
    public synchronized void onRefused(String cause, String api, Sender sender, Subject subject, String message) {
        long nowMs = monotonicMs.getAsLong();
        Key key = new Key(cause, api, sender, subject);
        Row row = rows.get(key);
        if (row == null || row.hasEnded(nowMs)) {
            row = new Row(nowMs);
            rows.put(key, row);
        }
        if (nowMs - row.lastMs > PAUSE_MS) {
            row.steadySinceMs = nowMs;
        }
        row.lastMs = nowMs;
        row.count++;
        row.message = Phrases.cut(message);
        Others others = ofOthers.get(key.ofOthers());
        if (others != null) {
            others.onRefused(key, nowMs);
        }
        if (rows.size() > MAX_ROWS) {
            removeEnded(nowMs);
            makeRoom();
        }
    }

    /** All rows, in no order. */
    public synchronized List<RefusalReport> recent() {
        long nowMs = monotonicMs.getAsLong();
        removeEnded(nowMs);
        List<RefusalReport> all = new ArrayList<>();
        rows.forEach((key, row) -> all.add(report(key, row, row.lastMs - row.steadySinceMs, nowMs)));
        ofOthers.forEach((key, others) ->
                all.add(report(key, others.sum, others.followedLastMs - others.followedSinceMs, nowMs)));
        return all;
    }

    private static RefusalReport report(Key key, Row row, long steadyMs, long nowMs) {
        return new RefusalReport(
                key.cause,
                key.api,
                key.sender,
                key.subject,
                row.message,
                row.count,
                nowMs - row.firstMs,
                nowMs - row.lastMs,
                steadyMs);
    }

    private void removeEnded(long nowMs) {
        rows.values().removeIf(row -> row.hasEnded(nowMs));
        ofOthers.values().removeIf(others -> others.sum.hasEnded(nowMs));
    }

    private void makeRoom() {
        Map<Source, Integer> left = new HashMap<>();
        rows.keySet().forEach(key -> left.merge(key.source(), 1, Integer::sum));
        List<Ranked> ranked = new ArrayList<>();
        rows.forEach((key, row) -> ranked.add(new Ranked(key, row, left.merge(key.source(), -1, Integer::sum))));
        // Among equals, the oldest stays first.
        ranked.sort(Comparator.comparingInt(Ranked::newer).reversed());
        for (Ranked lost : ranked.subList(0, Math.max(0, ranked.size() - KEPT_ROWS))) {
            rows.remove(lost.key);
            Row sum = ofOthers.computeIfAbsent(lost.key.ofOthers(), key -> new Others(lost.row.firstMs)).sum;
            sum.count += lost.row.count;
            sum.lastMs = Math.max(sum.lastMs, lost.row.lastMs);
        }
    }
}
