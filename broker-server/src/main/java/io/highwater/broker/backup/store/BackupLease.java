package io.highwater.broker.backup.store;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An object beside a backup's manifest that keeps it from expiring while a command reads it.
 */
public final class BackupLease implements AutoCloseable {
    /** A command that is killed cannot return its lease. */
    private static final Duration LIMIT = Duration.ofDays(2);

    private static final Pattern NAME = Pattern.compile("[^.]+\\.in-use-until-(\\d{1,12})\\.[0-9a-f]{8}");

    private final BackupStore store;
    private final @Nullable String name;
    private final Consumer<String> warnings;

    private BackupLease(BackupStore store, @Nullable String name, Consumer<String> warnings) {
        this.store = store;
        this.name = name;
        this.warnings = warnings;
    }

    /** Only warns if it fails, because the right to read must be enough for a restore. */
    public static BackupLease take(BackupStore store, BackupId id, Consumer<String> warnings) {
        String name = id + ".in-use-until-" + (nowSeconds(store) + LIMIT.toSeconds()) + "."
                + UUID.randomUUID().toString().substring(0, 8);
        try {
            store.putMark(name, "A command reads this backup. Delete this object if that command has been killed.\n");
            return new BackupLease(store, name, warnings);
        } catch (IOException e) {
            warnings.accept("Warning: this backup can expire while it is read: " + e.getMessage());
            return new BackupLease(store, null, warnings);
        }
    }

    /** The address of a lease, by the backup that it holds. */
    static Map<BackupId, String> held(BackupStore store) throws IOException {
        Map<BackupId, String> held = new HashMap<>();
        for (String name : store.marks()) {
            Matcher parts = NAME.matcher(name);
            if (parts.matches() && Long.parseLong(parts.group(1)) > nowSeconds(store)) {
                held.put(Objects.requireNonNull(BackupId.ofObject(name)), store.manifestsLocation() + "/" + name);
            }
        }
        return held;
    }

    /** Deletes the leases that killed commands have left for these backups. */
    static void deleteAll(BackupStore store, Predicate<BackupId> ofBackups) throws IOException {
        for (String name : store.marks()) {
            if (NAME.matcher(name).matches() && ofBackups.test(Objects.requireNonNull(BackupId.ofObject(name)))) {
                store.deleteMark(name);
            }
        }
    }

    @Override
    public void close() {
        try {
            if (name != null) {
                store.deleteMark(name);
            }
        } catch (IOException e) {
            warnings.accept(
                    "Warning: this backup cannot expire for up to " + LIMIT.toHours() + " hours: " + e.getMessage());
        }
    }

    private static long nowSeconds(BackupStore store) {
        return TimeUnit.MILLISECONDS.toSeconds(store.clock().wallMs());
    }
}
