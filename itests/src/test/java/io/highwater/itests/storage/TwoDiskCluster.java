package io.highwater.itests.storage;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.harness.PageCache;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.rig.RawRequests;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/**
 * A controller, and a broker with two log directories whose JVM collects garbage all the time. The topics of all
 * {@link ColdReader}s are on a given disk, and one bystander is in the other directory.
 */
final class TwoDiskCluster extends ProcessCluster {
    static final int PEER = 1;
    static final int TESTED = 2;
    static final int SESSION_SECONDS = 4;

    private static final String BYSTANDER = "bystander";
    private static final int RECORDS = 150;
    private static final int FETCHED_OFFSET = RECORDS / 3;

    /** Longer than any hang. */
    private static final int TIMEOUT_MS = 180_000;

    private static final String VALUE = "v".repeat(9_999);

    /** The last version that names topics. */
    private static final short FETCH_VERSION = 12;

    private final Path cold;
    private final long firstMs = System.currentTimeMillis() - RECORDS;
    private final KafkaProducer<String, String> producer;

    TwoDiskCluster(Path directory, Path disk) {
        super(ProcessCluster.in(directory)
                .nodes(List.of(Program.HIGHWATER, Program.HIGHWATER), 1)
                .release(System.getProperty("highwater.hang.release", Program.HIGHWATER.classPath()))
                .http()
                .javaOptions("-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:G1PeriodicGCInterval=500", "-Xlog:gc:file=gc.log")
                .settings(
                        "broker.session.timeout.ms=" + SESSION_SECONDS * 1_000,
                        "broker.heartbeat.interval.ms=300",
                        "group.share.heartbeat.interval.ms=500",
                        "group.share.min.heartbeat.interval.ms=500",
                        "share.coordinator.state.topic.num.partitions=1",
                        "share.coordinator.state.topic.replication.factor=1",
                        "share.coordinator.state.topic.min.isr=1",
                        "auto.leader.rebalance.enable=false",
                        "log.initial.task.delay.ms=0",
                        "log.retention.check.interval.ms=500",
                        "log.cleaner.backoff.ms=500",
                        "log.cleaner.dedupe.buffer.size=4000000",
                        "remote.log.manager.task.interval.ms=500",
                        "rlmm.config.remote.log.metadata.topic.num.partitions=1",
                        "rlmm.config.remote.log.metadata.topic.replication.factor=1",
                        "rlmm.config.remote.log.metadata.topic.min.isr=1",
                        "highwater.scrub.interval.ms=-1",
                        "highwater.tiered.store=" + newStore(directory.resolve("tier")),
                        "highwater.backup.store=" + newStore(directory.resolve("backups"))));
        cold = disk.resolve("data");
        node(TESTED).addSettings("log.dirs=" + data(TESTED) + "," + cold);
        nodes().forEach(node -> node.format("-t", CLUSTER_ID));
        start();
        producer = Clients.producer(address(PEER), Map.of("enable.idempotence", "false", "linger.ms", "0"));
        closeIfFails(() -> {
            try {
                fill();
            } catch (ExecutionException | InterruptedException e) {
                throw new AssertionError(node(TESTED).console(), e);
            }
        });
    }

    private static String newStore(Path path) {
        assertThat(path.resolve(".uploads").toFile().mkdirs()).isTrue();
        return "file:" + path;
    }

    private void fill() throws ExecutionException, InterruptedException {
        List<NewTopic> topics = new ArrayList<>(List.of(topic(BYSTANDER, TESTED)));
        for (ColdReader reader : ColdReader.values()) {
            topics.add(
                    reader == ColdReader.COORDINATOR || reader == ColdReader.REPAIR_OF_PEER
                            ? topic(reader.topic(), PEER, TESTED)
                            : topic(reader.topic(), TESTED));
        }
        admin().createTopics(topics).all().get();
        topics.forEach(topic -> askToMove(topic.name(), topic.name().equals(BYSTANDER) ? data(TESTED) : cold));
        topics.forEach(topic -> awaitIn(topic.name(), topic.name().equals(BYSTANDER) ? data(TESTED) : cold));
        List<ProducerRecord<String, String>> records = new ArrayList<>();
        for (NewTopic topic : topics) {
            for (int i = 0; i < RECORDS && !topic.name().equals(ColdReader.COORDINATOR.topic()); i++) {
                records.add(new ProducerRecord<>(topic.name(), 0, firstMs + i, "key" + i, VALUE));
            }
        }
        Clients.write(address(PEER), records, Map.of());
        try (KafkaConsumer<String, String> consumer = Clients.consumer(address(PEER), Map.of("group.id", "group"))) {
            consumer.commitSync(Map.of(new TopicPartition(BYSTANDER, 0), new OffsetAndMetadata(1, "m".repeat(4_000))));
        }
        // Until then, the node takes the newest records to be in memory, whatever a test has evicted.
        await().pollDelay(Duration.ofMillis(1_100)).until(() -> true);
    }

    private static NewTopic topic(String name, Integer... replicas) {
        return new NewTopic(name, Map.of(0, List.of(replicas))).configs(Map.of("segment.bytes", "1048576"));
    }

    long pid() {
        return node(TESTED).pid();
    }

    long middleMs() {
        return firstMs + RECORDS / 2;
    }

    /** How many the tested node has ended. */
    long collections() throws IOException {
        try (Stream<String> lines = Files.lines(node(TESTED).settingsFile().resolveSibling("gc.log"))) {
            return lines.filter(line -> line.contains("Pause")).count();
        }
    }

    void evict(List<ColdReader> readers) {
        readers.forEach(reader -> PageCache.evict(cold.resolve(reader.topic() + "-0"), pid()));
    }

    /** It rises if the node is fenced. Asks the controller's node. */
    int leaderEpochOfBystander() {
        return partitionOf(BYSTANDER).leaderEpoch();
    }

    /** Returns when the node serves, also after it has been fenced. */
    void awaitLeaders() {
        await().until(() -> partitionOf(BYSTANDER).leaderId() == TESTED);
        await().ignoreExceptionsInstanceOf(AssertionError.class)
                .until(() -> fetch(BYSTANDER, IsolationLevel.READ_UNCOMMITTED) > 0);
    }

    private MetadataResponsePartition partitionOf(String topic) {
        MetadataRequest request = new MetadataRequest.Builder(List.of(topic), false).build();
        return RawRequests.ask(address(PEER), request, MetadataResponse.class)
                .data()
                .topics()
                .find(topic)
                .partitions()
                .get(0);
    }

    /** Writes so much that the log soon rolls, and reads and searches old records, all of which needs workers. */
    void useOtherDirectory() throws ExecutionException, InterruptedException {
        producer.send(new ProducerRecord<>(BYSTANDER, VALUE.repeat(30))).get();
        fetch(BYSTANDER, IsolationLevel.READ_UNCOMMITTED);
        search(BYSTANDER, middleMs());
    }

    /** From the middle of a segment; returns the number of bytes. */
    int fetch(String topic, IsolationLevel isolation) {
        int sizeBytes = FetchResponse.recordsSize(fetch(TESTED, topic, isolation));
        assertThat(sizeBytes).as("bytes of %s", topic).isPositive();
        return sizeBytes;
    }

    private FetchResponseData.PartitionData fetch(int id, String topic, IsolationLevel isolation) {
        var wanted = new FetchRequest.PartitionData(Uuid.ZERO_UUID, FETCHED_OFFSET, -1, 100_000, Optional.empty());
        FetchRequest request = FetchRequest.Builder.forConsumer(
                        FETCH_VERSION, 0, 1, Map.of(new TopicPartition(topic, 0), wanted))
                .isolationLevel(isolation)
                .build(FETCH_VERSION);
        return RawRequests.ask(address(id), request, FetchResponse.class, TIMEOUT_MS)
                .data()
                .responses()
                .get(0)
                .partitions()
                .get(0);
    }

    Path firstSegment(int id, String topic) {
        return (id == TESTED ? cold : data(id)).resolve(topic + "-0").resolve("0".repeat(20) + ".log");
    }

    /** Changes a record of the leader, and fetches it until the leader has noticed. */
    void corrupt(int leader, String topic) throws IOException {
        Path segment = firstSegment(leader, topic);
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(
                    ByteBuffer.wrap(new byte[] {'K'}),
                    Files.readString(segment, ISO_8859_1).indexOf("key" + FETCHED_OFFSET));
        }
        await().until(() ->
                fetch(leader, topic, IsolationLevel.READ_UNCOMMITTED).errorCode() != Errors.NONE.code());
    }

    /** Lets an only replica repair itself, by giving up its corrupt records. */
    void acceptLoss(String topic) throws ExecutionException, InterruptedException {
        Uuid id = admin().describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .get(topic)
                .topicId();
        set(ConfigResource.Type.BROKER, "", "highwater.accepted.losses", topic + "-0:0-" + RECORDS + ":" + id);
    }

    /** Reads no record, so that only the repair can wait for the disk. */
    void awaitRepair(int id, String topic) {
        awaitLine(id, topic, "Repaired segment");
    }

    /** The node then reads the segment no more until its loss is accepted. */
    void awaitFailedRepair(int id, String topic) {
        awaitLine(id, topic, "No replica has a good copy");
    }

    private void awaitLine(int id, String topic, String text) {
        await().atMost(Duration.ofMillis(TIMEOUT_MS))
                .until(() -> node(id).console()
                        .lines()
                        .anyMatch(line -> line.contains(topic + "-0") && line.contains(text)));
    }

    /** Returns the offset that was found. */
    long search(String topic, long timestampMs) {
        ListOffsetsRequest request = ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(List.of(new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(List.of(new ListOffsetsPartition().setTimestamp(timestampMs)))))
                .build();
        long offset = RawRequests.ask(address(TESTED), request, ListOffsetsResponse.class, TIMEOUT_MS)
                .topics()
                .get(0)
                .partitions()
                .get(0)
                .offset();
        assertThat(offset).as("in %s", topic).isEqualTo(timestampMs < 0 ? RECORDS - 1 : timestampMs - firstMs);
        return offset;
    }

    void assign(String topic, Integer... replicas) throws ExecutionException, InterruptedException {
        var assignment = Optional.of(new NewPartitionReassignment(List.of(replicas)));
        admin().alterPartitionReassignments(Map.of(new TopicPartition(topic, 0), assignment))
                .all()
                .get();
    }

    void set(ConfigResource.Type type, String name, String setting, String value)
            throws ExecutionException, InterruptedException {
        var change = new AlterConfigOp(new ConfigEntry(setting, value), AlterConfigOp.OpType.SET);
        admin().incrementalAlterConfigs(Map.of(new ConfigResource(type, name), List.of(change)))
                .all()
                .get();
    }

    void moveToOtherDirectory(String topic) {
        askToMove(topic, data(TESTED));
    }

    /** The node refuses until it has the replica. */
    private void askToMove(String topic, Path target) {
        await().ignoreExceptions().until(() -> {
            admin().alterReplicaLogDirs(Map.of(new TopicPartitionReplica(topic, 0, TESTED), target.toString()))
                    .all()
                    .get();
            return true;
        });
    }

    private static void awaitIn(String topic, Path target) {
        await().until(() -> Files.isDirectory(target.resolve(topic + "-0")));
    }

    @Override
    public void close() {
        if (producer != null) { // a start that fails closes too
            producer.close(Duration.ZERO);
        }
        super.close();
    }
}
