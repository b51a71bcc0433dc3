package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import io.vertx.core.Future;
import io.vertx.core.Promise;

/** A replica whose log is closed for a moment. It stands in the {@link PartitionMap} meanwhile. Any thread. */
final class ReopeningReplica {
    private final Partition stopped;
    private final Promise<Void> ended = Promise.promise();
    private volatile DataDirectory directory;

    ReopeningReplica(Partition stopped, DataDirectory directory) {
        this.stopped = stopped;
        this.directory = directory;
    }

    /** The replica as it was before: it serves nothing, but knows its size and its offsets. */
    Partition stopped() {
        return stopped;
    }

    /** Where its files are now. */
    DataDirectory directory() {
        return directory;
    }

    void onPlacedIn(DataDirectory newDirectory) {
        directory = newDirectory;
    }

    /** Completes when the map has the replica again, or has it as offline, or not at all. */
    Future<Void> ended() {
        return ended.future();
    }

    void onEnded() {
        ended.complete();
    }
}
