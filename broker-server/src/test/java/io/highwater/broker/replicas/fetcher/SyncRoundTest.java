package io.highwater.broker.replicas.fetcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.FetcherAction;
import io.highwater.broker.partition.PartitionRoom;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncRoundTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<String> events = new ArrayList<>();
    private final SyncRound round = new SyncRound(
            channel.eventLoop(),
            (followed, outcome) -> events.add(outcome.isComplete() ? "synced" : "waits"),
            () -> events.add("fetch"));
    private final Promise<FetcherAction> first = Promise.promise();
    private final Promise<FetcherAction> second = Promise.promise();
    private PartitionRoom room;
    private FollowedPartition followed;

    @BeforeEach
    void twoSyncs(@TempDir Path directory) {
        channel.freezeTime();
        room = new PartitionRoom(directory);
        followed = new FollowedPartition(room.alone(), changed -> {});
        round.add(followed, first.future());
        round.add(new FollowedPartition(followed.partition(), changed -> {}), second.future());
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        room.close();
    }

    @Test
    void oneFetchFollowsTheLastSync() {
        round.begin(0);

        first.complete(FetcherAction.GO_ON);
        pass(SyncGroup.MAX_WAIT_MS - 1);
        assertThat(round.holdsBack()).isTrue();
        second.complete(FetcherAction.GO_ON);
        pass(0);

        assertThat(round.holdsBack()).isFalse();
        pass(SyncGroup.MAX_WAIT_MS);
        assertThat(events).containsExactly("synced", "synced", "fetch");
    }

    @Test
    void theOthersGoOnWithoutASlowSyncWhoseEndDoesNotEndTheNextRound() {
        round.begin(0);
        first.complete(FetcherAction.GO_ON);
        pass(SyncGroup.MAX_WAIT_MS);
        round.add(followed, Promise.<FetcherAction>promise().future());
        round.begin(SyncGroup.MAX_WAIT_MS);

        second.complete(FetcherAction.GO_ON);
        pass(0);

        assertThat(events).containsExactly("synced", "waits", "fetch");
        assertThat(round.holdsBack()).isTrue();
    }

    @Test
    void nothingIsHeldBackWhileOtherRecordsArrive() {
        round.onPlainRecords(0);

        round.begin(SyncRound.AFTER_PLAIN_RECORDS_MS - 1);

        assertThat(round.holdsBack()).isFalse();
        assertThat(events).containsExactly("waits", "waits");
    }

    private void pass(long ms) {
        channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }
}
