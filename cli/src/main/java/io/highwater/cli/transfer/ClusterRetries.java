package io.highwater.cli.transfer;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.backup.BackupConsole;
import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Repeats a call to the cluster while it fails for a reason that can pass. Any thread. */
public record ClusterRetries(Duration maxWait, BackupConsole console) {
    private static final Backoff BACKOFF = new Backoff(20, 1_000, 0.2);

    /** The first few are usual, as for a new topic, so they are silent and take place even without a wait. */
    private static final int USUAL_RETRIES = 6;

    /** An {@link IOException} and Kafka's retriable exceptions can pass. */
    public interface Attempt<T> {
        /** Returns the answer. */
        T run() throws IOException, ExecutionException, InterruptedException;
    }

    /** Whether a failure of {@link #call} has only ended the wait. */
    public static boolean isUnavailable(IOException failure) {
        return mayPass(failure.getCause());
    }

    private static boolean mayPass(@Nullable Throwable cause) {
        return cause instanceof IOException || cause instanceof RetriableException;
    }

    /** Returns the first answer. In a message, {@code what} follows "cannot". */
    public <T> T call(String what, Attempt<T> attempt) throws IOException, InterruptedException {
        long deadlineMs = Clock.SYSTEM.monotonicMs() + maxWait.toMillis();
        for (int retries = 0; ; retries++) {
            try {
                return attempt.run();
            } catch (IOException | ExecutionException | KafkaException e) {
                Throwable cause = Errors.maybeUnwrapException(e);
                String message = "cannot " + what + ": " + Reason.of(cause);
                if (!mayPass(cause)) {
                    throw new IOException(message, cause);
                }
                if (retries >= USUAL_RETRIES && Clock.SYSTEM.monotonicMs() >= deadlineMs) {
                    throw new IOException(message + " (--wait has ended)", cause);
                }
                if (retries == USUAL_RETRIES) {
                    console.note("Trying again: " + message);
                }
                Clock.SYSTEM.sleep(BACKOFF.pauseMs(retries));
            }
        }
    }
}
