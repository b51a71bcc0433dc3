package io.highwater.cli.backup;

import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.cluster.balance.state.MoveJson;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.PrintStream;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What the commands for backups print: results as sentences or JSON, and progress beside them. */
public final class BackupConsole {
    private static final long PROGRESS_EVERY_MS = 2_000;

    private final PrintStream out;
    private final PrintStream err;
    private final boolean isJson;
    private long progressAtMs = Clock.SYSTEM.monotonicMs();

    /** Prints nothing yet. */
    public BackupConsole(PrintStream out, PrintStream err, boolean isJson) {
        this.out = out;
        this.err = err;
        this.isJson = isJson;
    }

    /** The members by which JSON describes a backup. */
    public static Map<String, Object> fieldsOf(Manifest backup) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", backup.id());
        fields.put("clusterId", backup.clusterId());
        if (backup.history() != null) {
            fields.put("history", backup.history());
        }
        fields.put("time", timeOf(backup));
        fields.put("brokers", backup.brokers());
        fields.put("topics", backup.topics());
        fields.put("partitions", backup.partitions());
        fields.put("bytes", backup.bytes());
        fields.put("uploadedBytes", backup.uploadedBytes());
        fields.put("excludedTopics", backup.excludedTopics());
        return fields;
    }

    /** The same in words, behind its id. */
    public static String describe(Manifest backup) {
        return "cluster %s, brokers %s, topics: %d, partitions: %d, %s, of which %s new%s"
                .formatted(
                        backup.clusterId(),
                        withCommas(backup.brokers()),
                        backup.topics(),
                        backup.partitions(),
                        Phrases.size(backup.bytes()),
                        Phrases.size(backup.uploadedBytes()),
                        backup.excludedTopics().isEmpty() ? "" : ", without " + withCommas(backup.excludedTopics()));
    }

    /** Of its cut. */
    public static String timeOf(Manifest backup) {
        return Instant.ofEpochSecond(backup.timeMs() / 1000).toString();
    }

    /** As an option takes them. */
    public static String withCommas(Collection<?> items) {
        return items.stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    /** Prints the value or the lines. */
    public void result(Object value, List<String> lines) {
        (isJson ? List.of(MoveJson.write(value)) : lines).forEach(line -> out.println(Phrases.printable(line)));
    }

    /** A line that is not part of the result. */
    public void note(String line) {
        err.println(Phrases.printable(line));
    }

    /** The same, unless there has just been one. */
    public void progress(String line) {
        long nowMs = Clock.SYSTEM.monotonicMs();
        if (nowMs - progressAtMs >= PROGRESS_EVERY_MS) {
            progressAtMs = nowMs;
            note(line);
        }
    }

    /** The progress of a {@code BackupCheck}. */
    public void onRead(long bytes, long allBytes) {
        progress(Phrases.size(bytes) + " of " + Phrases.size(allBytes) + " read");
    }

    /** Returns the exit code. */
    public int failure(String reason) {
        result(Map.of("error", reason), List.of());
        note("highwater: " + reason);
        return 1;
    }
}
