package io.highwater.broker.cli.backup;

import io.highwater.broker.backup.BackupStep.Answer;
import io.highwater.broker.backup.BackupStep.Kind;
import io.highwater.broker.backup.BackupStep.Results;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.client.ClusterConnection;
import io.highwater.broker.cli.client.ClusterConnection.Cluster;
import io.highwater.broker.time.Clock;
import io.highwater.coordination.history.Phrases;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;
import org.jspecify.annotations.Nullable;

/** Leads all brokers through the steps of a backup, and begins again while the cluster is not ready. */
public final class BackupRun {
    private static final int MAX_ATTEMPTS = 100;
    private static final ExponentialBackoff PAUSES = new ExponentialBackoff(500, 2, 8_000, 0.2);

    private final ClusterConnection connection;
    private final BackupConsole console;
    private @Nullable Cluster known;
    private long uploadedBytes;

    /** Connects to nobody yet. */
    public BackupRun(ClusterConnection connection, BackupConsole console) {
        this.connection = connection;
        this.console = console;
    }

    /**
     * Returns when the backup is complete.
     *
     * @param waitMs how long attempts may fail. One that runs longer than this has uploaded much, and the time begins anew
     * @throws IOException with the reason of the last failure
     */
    public Manifest run(long waitMs) throws IOException, InterruptedException {
        known = connection.describe(List.of());
        console.note(connection.introduce(known));
        long giveUpAtMs = 0;
        int failures = 0;
        for (int attempt = 1; ; attempt++) {
            long beganMs = Clock.SYSTEM.monotonicMs();
            try {
                return attempt(attempt == 1 ? known : describeAgain(known));
            } catch (BackupAttempt.Refusal e) {
                long nowMs = Clock.SYSTEM.monotonicMs();
                if (attempt == 1 || nowMs - beganMs > waitMs) {
                    giveUpAtMs = nowMs + waitMs;
                    failures = 0;
                }
                long pauseMs = PAUSES.backoff(failures++);
                if (!e.isRetriable() || nowMs + pauseMs > giveUpAtMs || attempt == MAX_ATTEMPTS) {
                    throw new IOException("the backup has failed: " + e.getMessage(), e);
                }
                console.note("Trying again: " + e.getMessage());
                Thread.sleep(pauseMs);
            }
        }
    }

    private Cluster describeAgain(Cluster before) throws BackupAttempt.Refusal, InterruptedException {
        try {
            Cluster now = connection.describe(before.brokers());
            if (!now.id().equals(before.id())) {
                throw new BackupAttempt.Refusal("now cluster " + now.id() + " answers", false);
            }
            known = now;
            return now;
        } catch (StartRefusedException e) {
            throw new BackupAttempt.Refusal(Reason.of(e), true);
        }
    }

    private Manifest attempt(Cluster cluster) throws BackupAttempt.Refusal, InterruptedException {
        Results results = Results.uploaded(uploadedBytes);
        List<Answer> answers = List.of();
        try (BackupAttempt brokers = new BackupAttempt(connection, cluster)) {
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
