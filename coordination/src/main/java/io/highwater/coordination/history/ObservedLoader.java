package io.highwater.coordination.history;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;

/** Shows the history the records that the coordinator loads. */
// The interface allows close() to throw any exception.
@SuppressWarnings("try")
record ObservedLoader(CoordinatorLoader<CoordinatorRecord> loader, GroupHistory history)
        implements CoordinatorLoader<CoordinatorRecord> {
    @Override
    public CompletableFuture<LoadSummary> load(TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> state) {
        TrackedPartition tracked = history.onLoadStarted(partition.partition());
        CompletableFuture<LoadSummary> loading = loader.load(partition, new Playback(state, tracked, history));
        // The library must get this very future, and be the first to call whenComplete: that starts the load.
        var unused = loading.thenRun(() -> history.onLoaded(tracked));
        return loading;
    }

    @Override
    public void close() throws Exception {
        loader.close();
    }

    private record Playback(
            CoordinatorPlayback<CoordinatorRecord> state, TrackedPartition tracked, GroupHistory history)
            implements CoordinatorPlayback<CoordinatorRecord> {
        @Override
        public void replay(long offset, long producerId, short producerEpoch, CoordinatorRecord record) {
            state.replay(offset, producerId, producerEpoch, record);
            if (TrackedPartition.looksAt(record.key().apiKey())) {
                history.guarded(() -> tracked.onRecords(List.of(record), true));
            }
        }

        @Override
        public void replayEndTransactionMarker(long producerId, short producerEpoch, TransactionResult result) {
            state.replayEndTransactionMarker(producerId, producerEpoch, result);
        }

        @Override
        public void updateLastWrittenOffset(long offset) {
            state.updateLastWrittenOffset(offset);
        }

        @Override
        public void updateLastCommittedOffset(long offset) {
            state.updateLastCommittedOffset(offset);
        }
    }
}
