package io.highwater.broker.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.backup.store.StoreRetries;
import io.highwater.broker.backup.store.TopicPatterns;
import io.highwater.broker.cluster.balance.state.MoveJson;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the command asks of all brokers. It travels as the name of a setting in DescribeConfigs, to which Kafka
 * gives an empty answer. A step that is asked again is not done again: the answer says how far it is.
 *
 * @param attemptId tells one attempt from another
 * @param brokers all that take part; the first does what only one must do
 * @param results of the steps before, of all brokers
 * @param options only with {@link Kind#OPEN}
 */
public record BackupStep(
        Kind kind,
        String attemptId,
        List<Integer> brokers,
        Results results,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Options options) {
    private static final String PREFIX = "highwater.backup.step:";

    /** In their order. Each begins when all brokers have done the one before. */
    public enum Kind {
        /** Take part in no other backup. The first broker tries the store, and chooses the id. */
        OPEN,
        /** Hold back new commits, and finish the decided ones. */
        HOLD,
        /** Note the logs with the committed offsets of groups, so that none is ahead of its records. */
        NOTE_GROUPS,
        NOTE_LOGS,
        /** Fails if a commit was decided meanwhile. */
        RELEASE,
        /** The first broker stores the metadata, which cover all that was noted. */
        METADATA,
        /** Fails unless the metadata confirm the broker as the leader of what it has noted. */
        UPLOAD,
        /** The first broker writes the manifest, and expires old backups. */
        FINISH,
        /** Also after a failure. */
        END
    }

    /**
     * Those of the command that the brokers need.
     *
     * @param waitMs how long a request to the store is tried again
     * @param excludedTopics names, or their beginnings before a {@code *}
     */
    public record Options(long waitMs, List<String> excludedTopics) {
        static final Options DEFAULT =
                new Options(TimeUnit.SECONDS.toMillis(StoreRetries.DEFAULT_WAIT_SECONDS), List.of());

        boolean excludes(String topic) {
            return TopicPatterns.anyMatches(excludedTopics, topic);
        }
    }

    /**
     * What steps have brought.
     *
     * @param uploadedBytes also by earlier attempts
     */
    public record Results(
            @Nullable String id,
            @Nullable Extent metadata,
            @Nullable Extent catalog,
            List<Extent> indexes,
            long uploadedBytes) {
        /** Only this figure. */
        public static Results uploaded(long bytes) {
            return new Results(null, null, null, List.of(), bytes);
        }

        /** These and the others together. */
        public Results plus(Results more) {
            return new Results(
                    id == null ? more.id : id,
                    metadata == null ? more.metadata : metadata,
                    catalog == null ? more.catalog : catalog,
                    Stream.concat(indexes.stream(), more.indexes.stream()).toList(),
                    uploadedBytes + more.uploadedBytes);
        }
    }

    /**
     * How far a broker is with a step.
     *
     * @param leftBytes at most so many still have to be read
     * @param warnings about what does not keep the backup from being complete
     */
    public record Answer(
            boolean done,
            Results results,
            long leftBytes,
            @Nullable Manifest manifest,
            List<String> warnings) {
        static final Answer DONE = done(Results.uploaded(0));

        static Answer done(Results results) {
            return new Answer(true, results, 0, null, List.of());
        }

        static Answer running(long uploadedBytes, long leftBytes, List<String> warnings) {
            return new Answer(false, Results.uploaded(uploadedBytes), leftBytes, null, warnings);
        }
    }

    /** Whether the name of a setting claims to be a step. */
    static boolean isIn(String name) {
        return name.startsWith(PREFIX);
    }

    /** Throws {@link IllegalArgumentException} if the name is no valid step. */
    static BackupStep parse(String name) {
        BackupStep step = MoveJson.read(name.substring(PREFIX.length()), BackupStep.class);
        if (step.kind == null || step.results == null || step.brokers.isEmpty() || !isAttemptId(step.attemptId)) {
            throw new IllegalArgumentException("it is incomplete");
        }
        return step;
    }

    /** The name of the setting. */
    public String name() {
        return PREFIX + MoveJson.write(this);
    }

    private static boolean isAttemptId(@Nullable String text) {
        return text != null && text.matches("[0-9a-f]{8}");
    }
}
