package io.highwater.broker.api.records;

import static io.highwater.broker.api.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.disk.DiskWorkers.Lane;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.replicas.TestNode;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ColdAppendsTest {
    private static final int PARTITIONS = 5;

    @Test
    void whileOnePartitionWaitsForTheDiskTheEndsOfAllAreLoaded(@TempDir Path directory) throws Exception {
        try (TestNode node = new TestNode(directory)) {
            node.create("orders", PARTITIONS);
            await().until(() -> IntStream.range(0, PARTITIONS).allMatch(index -> node.isServing("orders", index)));
            CountDownLatch diskWorks = new CountDownLatch(1);
            for (int i = 0; i < 2; i++) {
                var unused = node.disk.submit(
                        Lane.APPEND, node.partitions.disks().get(0), () -> diskWorks.await(30, TimeUnit.SECONDS));
            }
            ProduceRequestData body = toAllPartitions(node.clock.wallMs());
            int before = node.appendTasks.get();

            var response = handler(node).handle(request(ApiKeys.PRODUCE, 9, body), body);
            int tasks = node.appendTasks.get() - before;
            diskWorks.countDown();

            assertThat(new ProduceResponse((ProduceResponseData) response.await()).errorCounts())
                    .containsOnlyKeys(Errors.NONE);
            assertThat(tasks).as("what other appends wait behind").isOne();
            assertThat(node.preloads).hasValue(PARTITIONS);
        }
    }

    private static ProduceRequestData toAllPartitions(long nowMs) {
        List<PartitionProduceData> batches = IntStream.range(0, PARTITIONS)
                .mapToObj(index ->
                        new PartitionProduceData().setIndex(index).setRecords(Batches.idempotent(nowMs, 7, 0, 0, "x")))
                .toList();
        ProduceRequestData body = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000);
        body.topicData().add(new TopicProduceData().setName("orders").setPartitionData(batches));
        return body;
    }

    private static ProduceHandler handler(TestNode node) {
        TransactionCheck transactions = new TransactionCheck(
                node.partitions,
                (id, producerId, epoch, partitions, adds) -> Future.failedFuture("no transactions"),
                () -> true);
        ProducerAdmission admission = new ProducerAdmission(new StateLimit(1, () -> 0), List::of, () -> 0);
        return new ProduceHandler(
                node.partitions, node::image, Runnable::run, transactions, admission, NoPeers.unconfirmedWrites(node));
    }
}
