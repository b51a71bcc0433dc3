package io.highwater.coordination.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.coordination.runtime.StateRoom;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateParameters;
import org.apache.kafka.server.share.persister.DeleteShareGroupStateResult;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.TopicData;
import org.junit.jupiter.api.Test;

class StatePersisterTest {
    private final CompletableFuture<Void> coordinatorIsBack = new CompletableFuture<>();
    private final StatePersister persister = new StatePersister(
            (request, state) -> coordinatorIsBack.thenApply(back -> state),
            StateRoom.UNLIMITED,
            100 * StatePersister.WAITING_BYTES);

    @Test
    void partitionsDoNotPileUpWhileTheirCoordinatorIsAway() {
        assertThat(delete(150)).as("one group of any size").isNotDone();

        assertThat(errorOf(delete(1))).contains("100 share partitions");

        coordinatorIsBack.complete(null);
        assertThat(errorOf(delete(1))).doesNotContain("share partitions");
    }

    private CompletableFuture<DeleteShareGroupStateResult> delete(int count) {
        var partitions = IntStream.range(0, count)
                .mapToObj(PartitionFactory::newPartitionIdData)
                .toList();
        return persister.deleteState(new DeleteShareGroupStateParameters.Builder()
                .setGroupTopicPartitionData(
                        new GroupTopicPartitionData<>("group", List.of(new TopicData<>(Uuid.ONE_UUID, partitions))))
                .build());
    }

    private static String errorOf(CompletableFuture<DeleteShareGroupStateResult> result) {
        assertThat(result).isDone();
        return String.valueOf(
                result.join().topicsData().get(0).partitions().get(0).errorMessage());
    }
}
