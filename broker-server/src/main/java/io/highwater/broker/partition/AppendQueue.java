package io.highwater.broker.partition;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.disk.DiskWorkers.Lane;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The appends of one leader that wait for the disk. They run in order, and occupy one disk worker at most. A connection
 * has those of one request at most. Any thread.
 */
final class AppendQueue {
    private static final Logger LOG = LoggerFactory.getLogger(AppendQueue.class);

    private final DiskWorkers disk;
    private final DirectoryDisk directory;
    private final AtomicReference<Future<?>> last = new AtomicReference<>(Future.succeededFuture());

    AppendQueue(DiskWorkers disk, DirectoryDisk directory) {
        this.disk = disk;
        this.directory = directory;
    }

    boolean isEmpty() {
        return Objects.requireNonNull(last.get()).isComplete();
    }

    /** Runs the append after those that were added before. */
    AppendOutcome.Queued add(Callable<Future<AppendOutcome>> append) {
        Promise<Void> released = Promise.promise();
        Promise<AppendOutcome> answer = Promise.promise();
        last.getAndSet(released.future())
                .onComplete(before -> disk.submit(Lane.APPEND, directory, append)
                        .onComplete(ran -> {
                            if (ran.succeeded()) {
                                ran.result().onComplete(answer);
                            } else {
                                LOG.error("an append failed; the client is told KAFKA_STORAGE_ERROR", ran.cause());
                                answer.complete(AppendOutcome.refused(
                                        Errors.KAFKA_STORAGE_ERROR, ran.cause().getMessage()));
                            }
                            released.complete();
                        }));
        return new AppendOutcome.Queued(released.future(), answer.future());
    }
}
