package io.highwater.broker.api.records;

import static io.highwater.broker.api.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.SteppedWorkers;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.TopicView;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes without idempotence to a leader that is cut off. */
class WritesInDoubtTest {
    private static final int REPLICATED = 0;
    private static final int ONLY_HERE = 1;

    private SteppedWorkers workers;
    private TestNode node;
    private TopicView topic;
    private ProduceHandler handler;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        node = new TestNode(directory.resolve("a"));
        workers = new SteppedWorkers(node.clock);
        topic = node.create("orders", 2);
        Uuid place = topic.partitions().get(REPLICATED).directoryOf(TestNode.ID);
        node.change(TestNode.view("orders", topic.id(), REPLICATED, 1, 1, TestNode.ID, List.of(TestNode.ID, 2), place));
        node.isCutOff = true;
        handler = new ProduceHandler(
                node.partitions,
                node::image,
                workers,
                new TransactionCheck(
                        node.partitions,
                        (id, producerId, epoch, partitions, adds) -> Future.succeededFuture(Map.of()),
                        () -> true),
                new ProducerAdmission(new StateLimit(1, () -> 0), List::of, () -> 0),
                NoPeers.unconfirmedWrites(node));
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({"1, 30000, 10000", "-1, 30000, 10000", "1, 4000, 2000", "-1, 4000, 2000"})
    void aWaitInVainAppendsNothingAndEndsTheConnection(int acks, int timeoutMs, long waitMs) {
        Future<ApiMessage> response = send(acks, timeoutMs, REPLICATED);

        assertThat(workers.msUntil(response.otherwiseEmpty())).isEqualTo(waitMs);
        assertThat(response.cause()).isInstanceOf(UnanswerableException.class);
        assertThat(endOf(REPLICATED)).isZero();
    }

    @Test
    void theWriteIsAppendedWhenTheDoubtEnds() {
        Future<ApiMessage> response = send(1, 30_000, REPLICATED);
        workers.advance(6_000);
        assertThat(endOf(REPLICATED)).isZero();

        node.isCutOff = false;
        node.partitions.parked().wake();

        assertThat(errors(response)).containsExactly(Errors.NONE);
        assertThat(endOf(REPLICATED)).isOne();
    }

    @Test
    void aPartitionThatNoOtherBrokerCanLeadDoesNotWait() {
        Future<ApiMessage> response = send(1, 30_000, REPLICATED, ONLY_HERE);

        assertThat(errors(response)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NONE);
        assertThat(List.of(endOf(REPLICATED), endOf(ONLY_HERE))).containsExactly(0L, 1L);
    }

    private Future<ApiMessage> send(int acks, int timeoutMs, int... partitions) {
        var body = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(timeoutMs);
        body.topicData()
                .add(new TopicProduceData()
                        .setTopicId(topic.id())
                        .setPartitionData(IntStream.of(partitions)
                                .mapToObj(index -> new PartitionProduceData()
                                        .setIndex(index)
                                        .setRecords(Batches.of(node.clock.wallMs(), "x")))
                                .toList()));
        return handler.handle(request(ApiKeys.PRODUCE, 13, body), body);
    }

    private long endOf(int partition) {
        return node.partitions.lookup(topic.id(), partition).partition().log().logEndOffset();
    }

    private List<Errors> errors(Future<ApiMessage> response) {
        workers.finish(response);
        return ((ProduceResponseData) response.await())
                .responses().iterator().next().partitionResponses().stream()
                        .map(partition -> Errors.forCode(partition.errorCode()))
                        .toList();
    }
}
