package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The process of a leader stands still, and goes on. */
@Tag("long")
class PausedLeaderIT {
    private static final String TOPIC = "orders";
    private static final String HOLDS = "makes writes with acks=1 wait";
    private static final RequestHeader PRODUCE = new RequestHeader(ApiKeys.PRODUCE, (short) 7, "test", 1);

    /** No session ends, so only an early step can replace it. */
    @Test
    void aReplacedLeaderDoesNotAcknowledgeWhatHasWaitedInItsSockets(@TempDir Path directory) throws Exception {
        try (SoakCluster cluster = SoakCluster.direct(directory, "broker.session.timeout.ms=3600000")) {
            cluster.awaitBrokers(cluster.admin());
            int controller =
                    cluster.admin().describeMetadataQuorum().quorumInfo().get().leaderId();
            NodeProcess leader = cluster.node(controller % 3 + 1);
            List<Integer> replicas = List.of(leader.id(), controller, leader.id() % 3 + 1);
            cluster.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, Map.of(0, replicas))))
                    .all()
                    .get();
            Clients.write(cluster.servers(), List.of(new ProducerRecord<>(TOPIC, "before")), Map.of());
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), leader.port("CLIENT"))) {
                socket.setSoTimeout((int) Conditions.TIMEOUT.toMillis());

                leader.pause();
                String fenced = "Broker " + leader.id() + " is fenced";
                Conditions.await(fenced)
                        .until(() -> cluster.nodes().stream()
                                .anyMatch(node -> node.console().contains(fenced)));
                writeWithAcksOne(socket);
                leader.resume();

                assertThat(socket.getInputStream().read())
                        .as("the end of the connection")
                        .isEqualTo(-1);
            }
        }
    }

    /** Without the controller's confirmation, the hold would last for a session. */
    @Test
    void aLeaderThatIsNotReplacedSoonAcknowledgesWithoutItsFollower(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                .nodes(List.of(Program.HIGHWATER, Program.HIGHWATER), 1)
                .settings(
                        "highwater.cluster.id=" + ProcessCluster.CLUSTER_ID,
                        "broker.session.timeout.ms=3600000",
                        "replica.lag.time.max.ms=3600000",
                        "min.insync.replicas=2")
                .build()) {
            cluster.start();
            cluster.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1, 2), 1, List.of(2, 1)))))
                    .all()
                    .get();
            Clients.write(
                    cluster.servers(),
                    List.of(
                            new ProducerRecord<>(TOPIC, 0, null, "before"),
                            new ProducerRecord<>(TOPIC, 1, null, "before")),
                    Map.of());
            NodeProcess leader = cluster.node(1);
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), leader.port("PLAINTEXT"))) {
                socket.setSoTimeout((int) Conditions.TIMEOUT.toMillis());
                leader.pause();
                Conditions.await("broker 2 misses the controller")
                        .until(() -> cluster.node(2).console().contains(HOLDS));
                cluster.node(2).pause();
                writeWithAcksOne(socket);

                leader.resume();

                assertThat(response(socket).errorCounts()).containsOnlyKeys(Errors.NONE);
                Conditions.await("the hold is in the log")
                        .until(() -> leader.console().contains(HOLDS));
            }
        }
    }

    /** The other broker counts as cut off only after its session has run out. */
    @Test
    void theOnlyControllerFencesNobodyForItsOwnPause(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                .nodes(List.of(Program.HIGHWATER, Program.HIGHWATER), 1)
                .settings("highwater.cluster.id=" + ProcessCluster.CLUSTER_ID)
                .build()) {
            cluster.start();
            cluster.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(2, 1)))))
                    .all()
                    .get();
            Clients.write(cluster.servers(), List.of(new ProducerRecord<>(TOPIC, "before")), Map.of());

            cluster.node(1).pause();
            Conditions.await("broker 2 is cut off")
                    .until(() -> cluster.node(2).console().contains("this broker refuses writes, except"));
            cluster.node(1).resume();
            Clients.write(cluster.servers(), List.of(new ProducerRecord<>(TOPIC, "after")), Map.of());

            assertThat(Clients.readAll(cluster.servers(), TOPIC))
                    .extracting(ConsumerRecord::leaderEpoch)
                    .containsExactly(Optional.of(0), Optional.of(0));
        }
    }

    private static void writeWithAcksOne(Socket socket) throws IOException {
        var partition = new ProduceRequestData.PartitionProduceData()
                .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])));
        ProduceRequestData body = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(60_000);
        body.topicData()
                .add(new ProduceRequestData.TopicProduceData().setName(TOPIC).setPartitionData(List.of(partition)));
        ByteBuffer request = new ProduceRequest(body, PRODUCE.apiVersion()).serializeWithHeader(PRODUCE);
        int bytes = request.remaining();
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + bytes)
                        .putInt(bytes)
                        .put(request)
                        .array());
    }

    private static AbstractResponse response(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), PRODUCE);
    }
}
