package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.queue.ClientTimeSlices;
import io.highwater.broker.net.NetworkFixture.Call;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which requests of a connection have begun, compared with a model after each response. No sockets or threads. */
class UnansweredBatchesTest {
    private static final int BY_NAME = 12;
    private static final int BY_ID = 13;

    private final NetworkFixture network = new NetworkFixture();
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final EmbeddedConnections connections =
            new EmbeddedConnections(network, new ClientTimeSlices(loop.eventLoop()));
    private final List<Call> begun = new ArrayList<>();
    private EmbeddedChannel channel = open(true);

    /** A write, or without partitions a heartbeat. */
    private record Sent(List<TopicPartition> partitions, int version, int acks, boolean isIdempotent) {
        boolean isDoubled() {
            return acks != 0 && !isIdempotent;
        }

        byte[] frame(int id) {
            if (partitions.isEmpty()) {
                return WireClient.frame(id, new HeartbeatRequestData(), 0);
            }
            ProduceRequestData body = Messages.write(acks, isIdempotent);
            PartitionProduceData batch =
                    body.topicData().iterator().next().partitionData().get(0);
            body.topicData().clear();
            for (TopicPartition each : partitions) {
                Uuid topicId = new Uuid(7, each.topic().charAt(0));
                if (body.topicData().find(each.topic(), topicId) == null) {
                    body.topicData()
                            .add(new TopicProduceData().setName(each.topic()).setTopicId(topicId));
                }
                body.topicData()
                        .find(each.topic(), topicId)
                        .partitionData()
                        .add(batch.duplicate().setIndex(each.partition()));
            }
            return WireClient.frame(id, body, version);
        }
    }

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        connections.close();
        network.close();
    }

    @ParameterizedTest(name = "pipelining: {0}")
    @ValueSource(booleans = {true, false})
    void requestsBeginInTheirOrderAsSoonAsTheLimitAllows(boolean pipelines) {
        for (int seed = 0; seed < 30; seed++) {
            Random random = new Random(seed);
            channel = open(pipelines);
            begun.clear();
            List<Sent> sent = new ArrayList<>();
            for (int i = 0; i < 50; i++) {
                boolean byId = seed % 3 == 2 ? random.nextInt(5) == 0 : seed % 3 == 0;
                sent.add(anyRequest(random, byId ? BY_ID : BY_NAME));
            }
            send(sent);

            int due = 0;
            for (int answered = 0; answered < sent.size(); answered += takeResponses()) {
                while (due < sent.size()
                        && (due == answered || (pipelines && mayOverlap(sent.subList(answered, due + 1))))) {
                    due++;
                }
                assertThat(begun.stream().map(Call::correlationId).toList())
                        .as("seed %d, after %d responses", seed, answered)
                        .isEqualTo(IntStream.range(0, due).boxed().toList());
                answer(answered + random.nextInt(due - answered));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {UnansweredBatches.MAX_COUNTED, UnansweredBatches.MAX_COUNTED + 1})
    void aRequestWithTooManyBatchesToCountRunsAlone(int batches) {
        send(List.of(write(batches), write(1), write(1)));

        assertThat(begun).hasSize(batches > UnansweredBatches.MAX_COUNTED ? 1 : 2);
    }

    @Test
    void aWriteThatMayBeHeldTakesNoScarceMemory() {
        MemoryPool.Holding others = network.frames.open("others");
        others.add(NetworkFixture.LIMIT_BYTES / 2);
        send(List.of(write(1), write(1)));
        byte[] large = write(200).frame(2);

        channel.writeInbound(
                Unpooled.wrappedBuffer(large, 0, 100), Unpooled.wrappedBuffer(large, 100, large.length - 100));
        settle();

        assertThat(network.frames.usedBytes()).isEqualTo(others.bytes());
        answer(0);
        answer(1);
        assertThat(begun).hasSize(3);
        others.releaseAll();
    }

    private static boolean mayOverlap(List<Sent> requests) {
        List<Sent> doubled = requests.stream().filter(Sent::isDoubled).toList();
        List<TopicPartition> batches =
                doubled.stream().flatMap(each -> each.partitions.stream()).toList();
        return requests.stream().noneMatch(each -> each.partitions.isEmpty())
                && doubled.stream().map(Sent::version).distinct().count() <= 1
                && batches.stream().allMatch(each -> Collections.frequency(batches, each) <= 2);
    }

    private static Sent anyRequest(Random random, int version) {
        List<TopicPartition> partitions = random.ints(random.nextInt(20) == 0 ? 0 : 1 + random.nextInt(3), 0, 6)
                .distinct()
                .mapToObj(n -> new TopicPartition(n < 3 ? "a" : "b", n % 3))
                .toList();
        return new Sent(partitions, version, random.nextInt(3) - 1, random.nextInt(5) == 0);
    }

    private static Sent write(int partitions) {
        return new Sent(
                IntStream.range(0, partitions)
                        .mapToObj(n -> new TopicPartition("a", n))
                        .toList(),
                BY_ID,
                -1,
                false);
    }

    private EmbeddedChannel open(boolean pipelines) {
        return connections.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                NetworkFixture.SOCKETS.withPipelining(pipelines));
    }

    private void send(List<Sent> requests) {
        for (int id = 0; id < requests.size(); id++) {
            channel.writeInbound(Unpooled.wrappedBuffer(requests.get(id).frame(id)));
        }
        settle();
    }

    private void answer(int id) {
        Call call = begun.get(id);
        call.promise().tryComplete(call.request().api().messageType.newResponse());
        settle();
    }

    /** Appends all that begins. A request waits at most for the time slice of its connection and for that of its client. */
    private void settle() {
        for (int idleRounds = 0; idleRounds < 3; idleRounds++) {
            loop.runPendingTasks();
            channel.runPendingTasks();
            for (Call call = network.calls.poll(); call != null; call = network.calls.poll()) {
                begun.add(call);
                call.request().doneWithRecords();
                idleRounds = -1;
            }
        }
    }

    private int takeResponses() {
        int count = 0;
        for (ByteBuf response = channel.readOutbound(); response != null; response = channel.readOutbound()) {
            response.release();
            count++;
        }
        return count;
    }
}
