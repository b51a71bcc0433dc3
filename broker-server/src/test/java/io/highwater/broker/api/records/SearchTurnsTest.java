package io.highwater.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.Client;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.Requests;
import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Searches by timestamp, while the only reader of their log directory is busy. */
class SearchTurnsTest {
    @Test
    void aFewSearchesAreAtTheDiskAndNoneIsMadeAfterItsClientHasGone(@TempDir Path directory) throws Exception {
        CompletableFuture<Boolean> free = new CompletableFuture<>();
        CompletableFuture<Boolean> busy = new CompletableFuture<>();
        Promise<Void> closed = Promise.promise();
        try (TestNode node = new TestNode(directory);
                DiskWorkers disk = new DiskWorkers(1, Long.MAX_VALUE, Clock.SYSTEM);
                LongWork queue = new LongWork(MemoryBudget.ofProcess(Clock.SYSTEM), (ms, neverRuns) -> () -> {})) {
            ListOffsetsHandler handler = new ListOffsetsHandler(node.partitions, disk, queue);
            node.create("t", 1);
            DirectoryDisk directoryDisk =
                    node.partitions.lookup("t", 0).partition().disk();
            disk.submit(Lane.READ, directoryDisk, () -> busy.complete(true) && free.get(1, TimeUnit.MINUTES));
            busy.get(1, TimeUnit.MINUTES);
            Client client = Requests.client("one", "PLAINTEXT", Authorizer.ALLOWS_EVERYTHING, closed.future());
            var body = new ListOffsetsRequestData()
                    .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                            .setName("t")
                            .setPartitions(
                                    List.of(new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(1)))));
            var request = new ApiRequest(
                    ApiKeys.LIST_OFFSETS,
                    new RequestHeaderData().setRequestApiVersion((short) 7),
                    body,
                    0,
                    client,
                    0,
                    () -> {});

            var searches = Stream.generate(() -> handler.handle(request, body))
                    .limit(20)
                    .toList();
            await().until(() -> disk.waiting() == LongWork.SEARCHES);
            int waiting = queue.waiting();
            closed.complete();
            free.complete(true);

            assertThat(waiting).isEqualTo(20 - LongWork.SEARCHES);
            await().until(() -> searches.stream().allMatch(Future::isComplete));
            assertThat(searches).allMatch(search -> search.result() == null);
        }
    }
}
