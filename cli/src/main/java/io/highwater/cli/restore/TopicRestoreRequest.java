package io.highwater.cli.restore;

import io.highwater.broker.backup.store.BackupId;
import java.time.Duration;
import java.time.Instant;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * What the user asks for.
 *
 * @param backup null for the newest that has the topics
 * @param topics their names in the backup
 * @param newName of the only topic; null if the names stay
 * @param until inclusive; null for all records
 * @param groups those to move
 * @param maxWait for a cluster that fails a request
 */
public record TopicRestoreRequest(
        @Nullable BackupId backup,
        SortedSet<String> topics,
        @Nullable String newName,
        @Nullable Instant until,
        SortedSet<String> groups,
        boolean skipsCorrupt,
        Duration maxWait) {

    String targetOf(String topic) {
        return newName == null ? topic : newName;
    }

    long untilMs() {
        return until == null ? Long.MAX_VALUE : until.toEpochMilli();
    }
}
