package io.highwater.itests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.security.TestCertificates;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Producers send their requests and leave, each in another way. The node is paused meanwhile, so that no race decides
 * what it stores. With {@code -Dhighwater.tested=KAFKA}, Kafka shows that the expected numbers are its own.
 */
@Tag("long")
@EnabledOnOs(OS.LINUX)
class LeavingProducersIT {
    private static final String TOPIC = "left";

    /** Many reads and two records of TLS, but within the first window of TCP. */
    private static final int MANY = 200;

    @TempDir
    Path directory;

    private enum Way {
        HALF_CLOSE,
        CLOSE,
        RESET
    }

    private enum Link {
        PLAIN,
        TLS,
        TLS_WITH_CLOSE_NOTIFY
    }

    private record Case(Link link, Way way, boolean hasUnread, int acks, int requests) {
        /** Up to the first request whose response cannot be sent. A socket that was closed in order takes one. */
        long storedByKafka() {
            if (acks == 0 || way == Way.HALF_CLOSE) {
                return requests;
            }
            return Math.min(requests, way == Way.CLOSE && !hasUnread ? 2 : 1);
        }
    }

    /** @param stream with TLS another socket on top of the first */
    private record Producer(Case plan, Socket tcp, Socket stream) {}

    @ParameterizedTest(name = "epoll: {0}")
    @ValueSource(booleans = {true, false})
    void aNodeStoresWhatKafkaStores(boolean epoll) throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        List<Case> cases = cases();
        List<Producer> producers = new ArrayList<>();
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                .nodes(1, Program.TESTED)
                .listeners("PLAINTEXT", "SSL")
                .settings("listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,CONTROLLER:PLAINTEXT")
                .javaOptions("-Dio.netty.transport.noNative=" + !epoll)
                .build()) {
            NodeProcess node = cluster.node(1);
            node.addSettings(certificates.issue("broker").pemSettings());
            cluster.start();
            cluster.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, cases.size(), (short) 1)))
                    .all()
                    .get();
            await().ignoreExceptions().until(() -> stored(cluster, cases).size() == cases.size());
            SSLSocketFactory tls = trusting(certificates);
            for (Case each : cases) {
                producers.add(connect(node, tls, each));
            }
            await().until(() -> haveTheirUnreadResponses(producers));

            node.pause();
            for (int partition = 0; partition < cases.size(); partition++) {
                writeAndLeave(producers.get(partition), partition);
            }
            node.resume();

            await().untilAsserted(() -> assertThat(stored(cluster, cases).entrySet())
                    .filteredOn(each -> each.getValue() < each.getKey().storedByKafka())
                    .isEmpty());
            for (Producer producer : producers) {
                checkResponses(producer);
            }
            long more = Program.TESTED == Program.KAFKA ? 0 : 2; // the unanswered batches of a partition
            assertThat(stored(cluster, cases).entrySet())
                    .filteredOn(each -> each.getValue() > each.getKey().storedByKafka() + more)
                    .isEmpty();
        } finally {
            for (Producer producer : producers) {
                producer.tcp.close();
            }
        }
    }

    private static List<Case> cases() {
        List<Case> cases = new ArrayList<>();
        for (Link link : Link.values()) {
            for (Way way : Way.values()) {
                for (boolean hasUnread : List.of(false, true)) {
                    for (int acks = -1; acks <= 1; acks++) {
                        cases.add(new Case(link, way, hasUnread, acks, 1));
                        cases.add(new Case(link, way, hasUnread, acks, MANY));
                    }
                }
            }
        }
        return cases;
    }

    private static Producer connect(NodeProcess node, SSLSocketFactory tls, Case plan) throws IOException {
        Socket tcp =
                new Socket(InetAddress.getLoopbackAddress(), node.port(plan.link == Link.PLAIN ? "PLAINTEXT" : "SSL"));
        tcp.setTcpNoDelay(true);
        tcp.setSoTimeout(60_000);
        Socket stream = plan.link == Link.PLAIN ? tcp : tls.createSocket(tcp, "localhost", tcp.getPort(), false);
        byte[] question = frame(new ApiVersionsRequest.Builder().build((short) 0));
        stream.getOutputStream().write(question);
        skipResponse(stream);
        if (plan.hasUnread) {
            stream.getOutputStream().write(question);
        }
        return new Producer(plan, tcp, stream);
    }

    private static boolean haveTheirUnreadResponses(List<Producer> producers) throws IOException {
        for (Producer producer : producers) {
            if (producer.plan.hasUnread && producer.tcp.getInputStream().available() == 0) {
                return false;
            }
        }
        return true;
    }

    private static void writeAndLeave(Producer producer, int partition) throws IOException {
        Case plan = producer.plan;
        var batch = new PartitionProduceData()
                .setIndex(partition)
                .setRecords(MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1])));
        var body = new ProduceRequestData().setAcks((short) plan.acks).setTimeoutMs(60_000);
        body.topicData().add(new TopicProduceData().setName(TOPIC).setPartitionData(List.of(batch)));
        byte[] request = frame(new ProduceRequest(body, (short) 9));
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < plan.requests; i++) {
            all.writeBytes(request);
        }
        all.writeTo(producer.stream.getOutputStream());
        if (plan.link == Link.TLS_WITH_CLOSE_NOTIFY) {
            producer.stream.shutdownOutput();
        }
        if (plan.way != Way.HALF_CLOSE) {
            producer.tcp.setSoLinger(plan.way == Way.RESET, 0);
            producer.tcp.close();
        } else if (!producer.tcp.isOutputShutdown()) {
            producer.tcp.shutdownOutput();
        }
    }

    private static void checkResponses(Producer producer) {
        Case plan = producer.plan;
        if (plan.way == Way.HALF_CLOSE && plan.acks != 0) {
            try {
                for (int i = plan.hasUnread ? -1 : 0; i < plan.requests; i++) {
                    skipResponse(producer.stream);
                }
            } catch (IOException e) {
                throw new AssertionError("a response is missing: " + plan, e);
            }
        }
    }

    private static Map<Case, Long> stored(ProcessCluster cluster, List<Case> cases) throws Exception {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int partition = 0; partition < cases.size(); partition++) {
            ends.put(new TopicPartition(TOPIC, partition), OffsetSpec.latest());
        }
        Map<Case, Long> stored = new HashMap<>();
        cluster.admin()
                .listOffsets(ends)
                .all()
                .get()
                .forEach((of, end) -> stored.put(cases.get(of.partition()), end.offset()));
        return stored;
    }

    private static byte[] frame(AbstractRequest request) {
        ByteBuffer bytes =
                request.serializeWithHeader(new RequestHeader(request.apiKey(), request.version(), "raw", 1));
        return ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                .putInt(bytes.remaining())
                .put(bytes)
                .array();
    }

    private static void skipResponse(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        in.readFully(new byte[in.readInt()]);
    }

    private static SSLSocketFactory trusting(TestCertificates certificates) throws Exception {
        KeyStore authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, null);
        try (InputStream in = Files.newInputStream(certificates.authority())) {
            authorities.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(authorities);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context.getSocketFactory();
    }
}
