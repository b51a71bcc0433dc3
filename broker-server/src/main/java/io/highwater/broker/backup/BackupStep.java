package io.highwater.broker.backup;

import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.cluster.balance.state.MoveJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the command asks of all brokers. It travels as the name of a setting in DescribeConfigs, to which Kafka and older
 * releases give an empty answer. A step that is asked again is not done again: the answer says how far it is.
 *
 * @param token tells one attempt from another
 * @param brokers all that take part; the first does what only one must do
 * @param id of the backup; empty in {@link Kind#OPEN}
 * @param files what the steps before have stored: records, catalog, then the indexes
 * @param uploadedBytes by all attempts so far
 */
public record BackupStep(
        Kind kind, String token, List<Integer> brokers, String id, List<Extent> files, long uploadedBytes) {
    private static final String PREFIX = "highwater.backup.step:";

    /** In their order. Each begins when all brokers have done the one before. */
    public enum Kind {
        /** Take part in no other backup. The first broker tries the store, and chooses the id. */
        OPEN,
        /** Hold back new commits, and finish the decided ones. */
        HOLD,
        /** Note the logs with the positions of groups, so that none is ahead of its records. */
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
     * How far a broker is with a step.
     *
     * @param id of the backup, if this step has chosen it
     * @param files what this step has stored
     * @param leftBytes at most so many still have to be read
     * @param warning about something that does not keep the backup from being complete
     */
    public record Answer(
            boolean done,
            String id,
            List<Extent> files,
            long uploadedBytes,
            long leftBytes,
            @Nullable Manifest manifest,
            @Nullable String warning) {
        static final Answer DONE = stored(List.of(), 0);

        static Answer stored(List<Extent> files, long uploadedBytes) {
            return new Answer(true, "", files, uploadedBytes, 0, null, null);
        }
    }

    /** Whether the name of a setting claims to be a step. */
    static boolean isIn(String name) {
        return name.startsWith(PREFIX);
    }

    /** Throws {@link IllegalArgumentException} if the name is no valid step. */
    static BackupStep parse(String name) {
        BackupStep step = MoveJson.read(name.substring(PREFIX.length()), BackupStep.class);
        if (step.kind == null || step.id == null || step.brokers.isEmpty() || !isToken(step.token)) {
            throw new IllegalArgumentException("it is incomplete");
        }
        return step;
    }

    /** The name of the setting. */
    public String name() {
        return PREFIX + MoveJson.write(this);
    }

    private static boolean isToken(@Nullable String text) {
        return text != null && text.matches("[0-9a-f]{8}");
    }
}
