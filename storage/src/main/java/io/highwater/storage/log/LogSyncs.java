package io.highwater.storage.log;

import java.io.IOException;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Runs the syncs of one log's segments one at a time, and none after a failure. The system reports a lost page to one
 * sync only, so a second one beside it, or after it, would succeed. Any thread that may wait for the disk; an append
 * never comes here.
 */
final class LogSyncs {
    private final TopicPartition topicPartition;
    private final Consumer<IOException> onFailure;
    private final Object turn = new Object();

    private volatile @Nullable IOException failure;

    /** @param onFailure called before another sync can begin */
    LogSyncs(TopicPartition topicPartition, Consumer<IOException> onFailure) {
        this.topicPartition = topicPartition;
        this.onFailure = onFailure;
    }

    void run(BackgroundTasks.Task sync) throws IOException {
        synchronized (turn) {
            refuseAfterFailure();
            try {
                sync.run();
            } catch (IOException e) {
                failed(e);
                throw e;
            }
        }
    }

    /** Another step of a flush has failed. */
    void failed(IOException cause) {
        if (failure == null) {
            failure = cause;
        }
        onFailure.accept(cause);
    }

    boolean hasFailed() {
        return failure != null;
    }

    void refuseAfterFailure() throws IOException {
        IOException first = failure;
        if (first != null) {
            throw new IOException(
                    "an earlier flush of " + topicPartition + " failed; the log has to be recovered", first);
        }
    }
}
