package io.highwater.broker.cli.backup;

import io.highwater.broker.backup.BackupStep.Answer;
import io.highwater.broker.backup.BackupStep.Kind;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.cli.client.ClusterConnection;
import io.highwater.broker.cli.client.ClusterConnection.Cluster;
import io.highwater.broker.time.Clock;
import io.highwater.coordination.history.Phrases;
import java.io.IOException;
import java.util.ArrayList;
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
            } catch (BrokerSteps.Refusal e) {
                long nowMs = Clock.SYSTEM.monotonicMs();
                if (attempt == 1 || nowMs - beganMs > waitMs) {
                    giveUpAtMs = nowMs + waitMs;
                    failures = 0;
                }
                long pauseMs = PAUSES.backoff(failures++);
                if (!e.mayPass() || nowMs + pauseMs > giveUpAtMs || attempt == MAX_ATTEMPTS) {
                    throw new IOException("the backup has failed: " + e.getMessage(), e);
                }
                console.note("Trying again: " + e.getMessage());
                Thread.sleep(pauseMs);
            }
        }
    }

    private Cluster describeAgain(Cluster before) throws BrokerSteps.Refusal, InterruptedException {
        try {
            Cluster now = connection.describe(before.brokers());
            if (!now.id().equals(before.id())) {
                throw new BrokerSteps.Refusal("now cluster " + now.id() + " answers", false);
            }
            known = now;
            return now;
        } catch (StartRefusedException e) {
            throw new BrokerSteps.Refusal(Reason.of(e), true);
        }
    }

    private Manifest attempt(Cluster cluster) throws BrokerSteps.Refusal, InterruptedException {
        try (BrokerSteps brokers = new BrokerSteps(connection, cluster)) {
            String id = brokers.all(Kind.OPEN, "", List.of(), 0).get(0).id();
            for (Kind kind : List.of(Kind.HOLD, Kind.NOTE_GROUPS, Kind.NOTE_LOGS, Kind.RELEASE)) {
                var unused = brokers.all(kind, id, List.of(), 0);
            }
            List<Extent> files = new ArrayList<>(
                    brokers.all(Kind.METADATA, id, List.of(), 0).get(0).files());
            upload(brokers, id, files).forEach(answer -> files.addAll(answer.files()));
            Answer last = brokers.all(Kind.FINISH, id, files, uploadedBytes).get(0);
            if (last.warning() != null) {
                console.note("Warning: " + last.warning());
            }
            return Objects.requireNonNull(last.manifest());
        }
    }

    private List<Answer> upload(BrokerSteps brokers, String id, List<Extent> files)
            throws BrokerSteps.Refusal, InterruptedException {
        long before = uploadedBytes;
        while (true) {
            List<Answer> answers = brokers.ask(Kind.UPLOAD, id, files, 0);
            uploadedBytes =
                    before + answers.stream().mapToLong(Answer::uploadedBytes).sum();
            if (answers.stream().allMatch(Answer::done)) {
                return answers;
            }
            console.progress("%s uploaded; local segments still to be read: %s"
                    .formatted(
                            Phrases.size(uploadedBytes),
                            Phrases.size(answers.stream()
                                    .mapToLong(Answer::leftBytes)
                                    .sum())));
        }
    }
}
