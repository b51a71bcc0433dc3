package io.highwater.itests.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.Ports;
import io.highwater.itests.rig.ProcessCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A node with a heap of 256 MiB, logins and ACLs. Each kind of name has an example with a lot of state behind it. */
final class BusyNode implements AutoCloseable {
    static final String ALL_RIGHTS = "admin";
    static final String NO_RIGHTS = "nobody";
    static final String TOPIC = "wide";
    static final int PARTITIONS = 200;
    static final String TRANSACTION = "open";

    private static final String SMALL_TOPIC = "small";
    static final String SCRAM_USER = "scram";
    static final String TOKEN = "a-token-for-this-test";
    private static final String REQUEST_HEAP = "highwater_network_request_heap_bytes";
    private static final int HOUR_MS = 3_600_000;
    private static final String LOGIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    /** For clients, of the controller, for HTTP, and for TLS. */
    final List<Integer> ports;

    private final HttpClient http = HttpClient.newHttpClient();
    private final NodeProcess process;
    private final Admin admin;
    private final KafkaProducer<String, String> producer;
    private Uuid topicId;

    /** Does not start it. */
    BusyNode(Path directory) {
        process = ProcessCluster.in(directory)
                .listeners("CLIENTS")
                .http()
                // Full pools must fit in the old generation, or each collection is a full one.
                .javaOptions("-Xmx256m", "-Xmn48m", "-XX:+ExitOnOutOfMemoryError")
                .build()
                .node(1);
        ports = List.of(
                process.port("CLIENTS"),
                process.port(ProcessCluster.CONTROLLER),
                process.port(ProcessCluster.HTTP),
                Ports.free(1).get(0));
        admin = Admin.create(Map.copyOf(bystander()));
        producer = Clients.producer(address(), bystander());
    }

    static String groupFor(ApiKeys api) {
        return List.of("Streams", "Share", "Consumer").stream()
                .filter(api.name::contains)
                .findAny()
                .orElse("Classic");
    }

    void start() throws Exception {
        start("");
    }

    /** With small buffers for sending, so that the node holds what is not read. */
    void startWithTlsAndScram(Path key) throws Exception {
        start("""
            listeners=CLIENTS://127.0.0.1:%d,CONTROLLER://127.0.0.1:%d,TLS://127.0.0.1:%d
            listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT,TLS:SSL
            listener.name.clients.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
            listener.name.clients.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
            ssl.keystore.type=PEM
            ssl.keystore.location=%s
            socket.send.buffer.bytes=8192
            socket.listen.backlog.size=500
            """.formatted(ports.get(0), ports.get(1), ports.get(3), key));
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096);
        admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(SCRAM_USER, credential, "secret")))
                .all()
                .get();
    }

    /** @param overrides lines of settings */
    private void start(String overrides) throws Exception {
        String users = LOGIN + " username=\"node\" password=\"node\" user_node=\"node\" user_admin=\"admin\""
                + " user_nobody=\"nobody\" user_bystander=\"bystander\";";
        process.addSettings("""
            listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
            inter.broker.listener.name=CLIENTS
            sasl.enabled.mechanisms=PLAIN
            sasl.mechanism.inter.broker.protocol=PLAIN
            sasl.mechanism.controller.protocol=PLAIN
            listener.name.clients.plain.sasl.jaas.config=%1$s
            listener.name.controller.plain.sasl.jaas.config=%1$s
            authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
            super.users=User:node;User:admin;User:bystander
            auto.create.topics.enable=false
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=4
            transaction.state.log.replication.factor=1
            transaction.state.log.min.isr=1
            transaction.state.log.num.partitions=2
            transaction.max.timeout.ms=%2$d
            share.coordinator.state.topic.replication.factor=1
            share.coordinator.state.topic.min.isr=1
            share.coordinator.state.topic.num.partitions=2
            group.initial.rebalance.delay.ms=0
            group.streams.initial.rebalance.delay.ms=0
            group.max.session.timeout.ms=%2$d
            group.consumer.session.timeout.ms=%2$d
            group.consumer.max.session.timeout.ms=%2$d
            group.share.session.timeout.ms=%2$d
            group.share.max.session.timeout.ms=%2$d
            group.streams.session.timeout.ms=%2$d
            group.streams.max.session.timeout.ms=%2$d
            highwater.metrics.dialects=j
            highwater.http.token=%3$s
            """.formatted(users, HOUR_MS, TOKEN), overrides);
        process.start();
        process.awaitServing();
        var created = admin.createTopics(
                List.of(new NewTopic(TOPIC, PARTITIONS, (short) 1), new NewTopic(SMALL_TOPIC, 1, (short) 1)));
        created.all().get();
        topicId = created.topicId(TOPIC).get();
        commit(groupFor(ApiKeys.OFFSET_FETCH), "x".repeat(4_000)).get();
        openTransaction();
        try (RawConnection raw = new RawConnection(ports.get(0), ALL_RIGHTS)) {
            joinGroups(raw);
            writeAsManyProducers(raw);
        }
    }

    Uuid topicId() {
        return topicId;
    }

    void assertWriteIsServed() throws Exception {
        assertAlive();
        producer.send(new ProducerRecord<>(SMALL_TOPIC, "value")).get();
    }

    /** A write, a commit, and a request that goes to the controller. */
    void assertBystanderIsServed() throws Exception {
        assertWriteIsServed();
        admin.alterConsumerGroupOffsets(
                        "bystander", Map.of(new TopicPartition(SMALL_TOPIC, 0), new OffsetAndMetadata(0)))
                .all()
                .get();
        admin.createTopics(List.of(new NewTopic("other", 1, (short) 1)), new CreateTopicsOptions().validateOnly(true))
                .all()
                .get();
    }

    /** Until the work on all large requests has ended. */
    void awaitNoRequests() {
        await("the requests of closed connections end")
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> memoryMetrics().get(REQUEST_HEAP) == 0);
    }

    /** The series of memory, from one scrape, which takes long if there are many offsets. */
    Map<String, Double> memoryMetrics() throws IOException, InterruptedException {
        assertAlive();
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + ports.get(2) + "/metrics"))
                .header("Authorization", "Bearer " + TOKEN)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith("highwater_memory_") || line.startsWith(REQUEST_HEAP))
                .map(line -> line.split(" ", 2))
                .collect(Collectors.toMap(words -> words[0], words -> Double.valueOf(words[1])));
    }

    /** They make an answer of megabytes over HTTP. */
    void commitOffsetsOfManyGroups() throws Exception {
        KafkaFuture.allOf(IntStream.range(0, 60)
                        .mapToObj(group -> commit("group-" + group, ""))
                        .toArray(KafkaFuture<?>[]::new))
                .get();
    }

    /** With text that needs two bytes for each character. */
    void fillState() {
        assertThatThrownBy(() -> {
                    for (int group = 0; group < 1_000; group++) {
                        commit("full-" + group, "\u0101" + "x".repeat(4_000)).get();
                    }
                })
                .hasCauseInstanceOf(PolicyViolationException.class);
    }

    String memoryInWords() throws Exception {
        try (JvmMemory memory = new JvmMemory(process.pid())) {
            return (memory.heapBytes() >> 20) + " MiB of heap, " + (memory.directBytes() >> 20) + " MiB direct";
        }
    }

    CpuWatch watchCpu() {
        return new CpuWatch(process.pid());
    }

    String log() {
        return process.console();
    }

    void assertAlive() {
        if (!process.isRunning()) {
            throw new AssertionError("the node has ended:\n" + endOfLog());
        }
    }

    String endOfLog() {
        String log = process.console();
        return log.substring(Math.max(0, log.length() - 2_000));
    }

    long logBytes() throws IOException {
        return Files.size(process.consoleFile());
    }

    /** After a full collection. */
    long heapBytes() throws Exception {
        try (JvmMemory memory = new JvmMemory(process.pid())) {
            return memory.heapBytes();
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
        process.close();
    }

    private String address() {
        return "127.0.0.1:" + ports.get(0);
    }

    private Map<String, String> bystander() {
        return new HashMap<>(Map.of(
                "bootstrap.servers", address(),
                "reconnect.backoff.max.ms", "100",
                "linger.ms", "0",
                "security.protocol", "SASL_PLAINTEXT",
                "sasl.mechanism", "PLAIN",
                "sasl.jaas.config", LOGIN + " username=\"bystander\" password=\"bystander\";"));
    }

    /** Behind the one record of most partitions, so that a scrape need not read it for the lag in time. */
    private KafkaFuture<Void> commit(String group, String metadata) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (int i = 0; i < PARTITIONS; i++) {
            offsets.put(new TopicPartition(TOPIC, i), new OffsetAndMetadata(1, metadata));
        }
        return admin.alterConsumerGroupOffsets(group, offsets).all();
    }

    private void openTransaction() {
        Map<String, String> settings = bystander();
        settings.put("transactional.id", TRANSACTION);
        settings.put("transaction.timeout.ms", Integer.toString(HOUR_MS));
        KafkaProducer<String, String> open = Clients.producer(address(), settings);
        try {
            open.initTransactions();
            open.beginTransaction();
            for (int i = 1; i < PARTITIONS; i++) {
                var unused = open.send(new ProducerRecord<>(TOPIC, i, null, "value"));
            }
            open.flush();
        } finally {
            open.close(Duration.ZERO);
        }
    }

    private void joinGroups(RawConnection raw) throws IOException {
        List<String> names = IntStream.range(0, 2_000)
                .mapToObj(i -> i == 0 ? TOPIC : "absent-" + i)
                .toList();
        var classic = new JoinGroupRequestData()
                .setGroupId(groupFor(ApiKeys.DESCRIBE_GROUPS))
                .setProtocolType("any")
                .setSessionTimeoutMs(HOUR_MS)
                .setRebalanceTimeoutMs(HOUR_MS);
        classic.protocols()
                .add(new JoinGroupRequestData.JoinGroupRequestProtocol()
                        .setName("any")
                        .setMetadata(new byte[300_000]));
        JoinGroupResponseData joined = raw.call(classic, 3);
        SyncGroupResponseData synced = raw.call(
                new SyncGroupRequestData()
                        .setGroupId(classic.groupId())
                        .setMemberId(joined.memberId())
                        .setGenerationId(joined.generationId()),
                3);
        ConsumerGroupHeartbeatResponseData consumer = raw.call(
                new ConsumerGroupHeartbeatRequestData()
                        .setGroupId(groupFor(ApiKeys.CONSUMER_GROUP_DESCRIBE))
                        .setMemberId("first")
                        .setRebalanceTimeoutMs(HOUR_MS)
                        .setSubscribedTopicNames(names)
                        .setTopicPartitions(List.of()),
                1);
        ShareGroupHeartbeatResponseData share = raw.call(
                new ShareGroupHeartbeatRequestData()
                        .setGroupId(groupFor(ApiKeys.SHARE_FETCH))
                        .setMemberId("first")
                        .setSubscribedTopicNames(names),
                1);
        StreamsGroupHeartbeatResponseData streams = raw.call(
                new StreamsGroupHeartbeatRequestData()
                        .setGroupId(groupFor(ApiKeys.STREAMS_GROUP_DESCRIBE))
                        .setMemberId("first")
                        .setProcessId("first")
                        .setRebalanceTimeoutMs(HOUR_MS)
                        .setActiveTasks(List.of())
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of())
                        .setTopology(new StreamsGroupHeartbeatRequestData.Topology()
                                .setSubtopologies(IntStream.range(0, 1_000)
                                        .mapToObj(i -> new StreamsGroupHeartbeatRequestData.Subtopology()
                                                .setSubtopologyId(Integer.toString(i))
                                                .setSourceTopics(List.of(SMALL_TOPIC)))
                                        .toList())),
                0);
        assertThat(List.of(synced.errorCode(), consumer.errorCode(), share.errorCode(), streams.errorCode()))
                .containsOnly((short) 0);
    }

    private void writeAsManyProducers(RawConnection raw) throws IOException {
        for (int id = 10_000; id < 10_300; id++) {
            var request = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(HOUR_MS);
            request.topicData()
                    .add(new ProduceRequestData.TopicProduceData()
                            .setName(TOPIC)
                            .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                    .setRecords(MemoryRecords.withIdempotentRecords(
                                            Compression.NONE, id, (short) 0, 0, new SimpleRecord(new byte[1]))))));
            ProduceResponseData response = raw.call(request, 9);
            assertThat(response.responses()
                            .iterator()
                            .next()
                            .partitionResponses()
                            .get(0)
                            .errorCode())
                    .isZero();
        }
    }
}
