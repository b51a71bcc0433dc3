package io.highwater.cli.backup;

import io.highwater.broker.backup.BackupStep;
import io.highwater.broker.backup.BackupStep.Answer;
import io.highwater.broker.backup.BackupStep.Kind;
import io.highwater.broker.backup.BackupStep.Results;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.ClusterConnection.Cluster;
import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Leads all brokers through the steps of a backup, and begins again while the cluster is not ready. */
public final class BackupRun {
    /** How often the time to wait can begin. */
    private static final int MAX_WAITS = 100;

    private static final Backoff PAUSES = new Backoff(500, 8_000, 0.2);

    private final ClusterConnection connection;
    private final BackupConsole console;
    private final BackupStep.Options options;
    private @Nullable Cluster known;
    private long uploadedBytes;

    /** Connects to nobody yet. */
    public BackupRun(ClusterConnection connection, BackupConsole console, BackupStep.Options options) {
        this.options = options;
        this.connection = connection;
        this.console = console;
    }

    /**
     * Returns when the backup is complete. Attempts may fail for the time that the options name. One that runs longer
     * than this has uploaded much, and the time begins anew.
     *
     * @throws IOException with the reason of the last failure
     */
    public Manifest run() throws IOException, InterruptedException {
        Retry retry = new Retry(Clock.SYSTEM, PAUSES, options.waitMs());
        Retry.Pauses pauses = null;
        int waits = 0;
        while (true) {
            long beganMs = Clock.SYSTEM.monotonicMs();
            long uploadedBefore = uploadedBytes;
            try {
                return attempt(describe());
            } catch (BackupAttempt.Refusal e) {
                boolean hasGoneFar =
                        Clock.SYSTEM.monotonicMs() - beganMs > options.waitMs() && uploadedBytes > uploadedBefore;
                if (pauses == null || (hasGoneFar && waits < MAX_WAITS)) {
                    pauses = retry.begin();
                    waits++;
                }
                if (!e.isRetriable || pauses.isOver()) {
                    throw new IOException("the backup has failed: " + e.getMessage(), e);
                }
                console.note("Trying again: " + e.getMessage());
                pauses.pause();
            }
        }
    }

    /** A cluster that does not answer may be busy. A refused first login is final. */
    private Cluster describe() throws BackupAttempt.Refusal, InterruptedException {
        Cluster now;
        try {
            now = connection.describe(known == null ? List.of() : known.brokers());
        } catch (StartRefusedException e) {
            boolean mayBeBusy = Errors.maybeUnwrapException(e.getCause()) instanceof RetriableException;
            if (known != null || (options.waitMs() > 0 && mayBeBusy)) {
                throw new BackupAttempt.Refusal(Reason.of(e), true);
            }
            throw e;
        }
        if (known == null) {
            console.note(connection.introduce(now));
        } else if (!now.id().equals(known.id())) {
            throw new BackupAttempt.Refusal("now cluster " + now.id() + " answers", false);
        }
        known = now;
        return now;
    }

    private Manifest attempt(Cluster cluster) throws BackupAttempt.Refusal, InterruptedException {
        Results results = Results.uploaded(uploadedBytes);
        List<Answer> answers = List.of();
        try (BackupAttempt brokers = new BackupAttempt(connection, cluster, options)) {
            for (Kind kind : EnumSet.range(Kind.OPEN, Kind.FINISH)) {
                Results before = results;
                answers = brokers.take(kind, before, soFar -> onProgress(kind, before, soFar));
                results = sum(before, answers);
                uploadedBytes = results.uploadedBytes();
                answers.forEach(answer -> answer.warnings().forEach(warning -> console.note("Warning: " + warning)));
            }
        }
        return Objects.requireNonNull(answers.get(0).manifest());
    }

    private void onProgress(Kind kind, Results before, List<Answer> answers) {
        uploadedBytes = sum(before, answers).uploadedBytes();
        answers.stream()
                .filter(answer -> !answer.done())
                .flatMap(answer -> answer.warnings().stream())
                .forEach(reason -> console.note("Trying again: " + reason));
        long leftBytes = answers.stream().mapToLong(Answer::leftBytes).sum();
        console.progress(
                switch (kind) {
                    case UPLOAD ->
                        Phrases.size(uploadedBytes) + " uploaded; local segments still to be read: "
                                + Phrases.size(leftBytes);
                    case FINISH -> "checking the store, and expiring old backups";
                    default -> "waiting for the store or a broker";
                });
    }

    private static Results sum(Results before, List<Answer> answers) {
        return answers.stream().map(Answer::results).reduce(before, Results::plus);
    }
}
