package io.highwater.benchmark.costs;

import io.highwater.benchmark.costs.CostConnection.Request;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.MetadataResponse;

/** What the rows do with one cluster. The topics of a row last until {@link #clear}, and the shared ones stay. */
public final class CostClient {
    /** @param id is what newer requests name it by */
    record Topic(String name, Uuid id, int partitions) {
        <T> List<T> each(IntFunction<T> ofPartition) {
            return numbered(partitions, ofPartition);
        }
    }

    /** The first batch of each shared partition has so many records. */
    static final int FIRST_RECORDS = 10;

    private static final int PARTITIONS_PER_TOPIC = 100;

    private final MeasuredCluster cluster;
    private final List<Topic> shared = new ArrayList<>();
    private final Map<Integer, CostConnection> connections = new HashMap<>();
    private final Map<String, Integer> made = new HashMap<>();

    public CostClient(MeasuredCluster cluster) {
        this.cluster = cluster;
    }

    /** Deletes the topics of the row, and closes its clients. */
    public void clear() throws Exception {
        connections.clear();
        cluster.clear();
    }

    public MeasuredCluster cluster() {
        return cluster;
    }

    Admin admin() {
        return cluster.clients().admin();
    }

    /** Asks the first node. */
    AbstractResponse ask(ApiMessage body) throws Exception {
        return node(1).ask(body);
    }

    /** The operation that sends these requests to the first node. */
    Operation asking(ApiMessage... bodies) {
        List<Request> requests = Stream.of(bodies).map(Request::of).toList();
        return Operation.repeated(() -> {
            for (Request request : requests) {
                node(1).ask(request);
            }
        });
    }

    CostConnection node(int id) throws IOException {
        CostConnection connection = connections.get(id);
        if (connection == null) {
            connection = connect(id);
            connections.put(id, connection);
        }
        return connection;
    }

    /** One more connection, which lasts until {@link #clear}. */
    CostConnection connect(int id) throws IOException {
        var connection = new CostConnection(cluster.node(id).connect());
        cluster.clients().alsoClose(connection::close);
        return connection;
    }

    /** A topic of the row, whose only replicas are on the first node. */
    Topic topic(int partitions, Map<String, String> settings) throws Exception {
        return topic(partitions, List.of(1), settings);
    }

    Topic topic(int partitions, List<Integer> replicas, Map<String, String> settings) throws Exception {
        return described(cluster.createTopic(
                        partitions, name -> placed(name, partitions, replicas).configs(settings))
                .name());
    }

    /** Topics with so many partitions in all. Each partition begins with a batch of an idempotent producer. */
    List<Topic> shared(int partitions) throws Exception {
        for (int has = shared.stream().mapToInt(Topic::partitions).sum();
                has < partitions;
                has += PARTITIONS_PER_TOPIC) {
            String name = "shared-" + shared.size();
            var wanted = placed(name, Math.min(PARTITIONS_PER_TOPIC, partitions - has), List.of(1));
            admin().createTopics(List.of(wanted)).all().get();
            Topic topic = described(name);
            ask(CostRequests.listOffsets(List.of(topic), ListOffsetsRequest.LATEST_TIMESTAMP));
            var producer = (InitProducerIdResponse) ask(CostRequests.initProducerId(null));
            ask(CostRequests.produce(List.of(topic), firstBatch(producer.data().producerId())));
            shared.add(topic);
        }
        return List.copyOf(shared);
    }

    static MemoryRecords firstBatch(long producerId) {
        return MemoryRecords.withIdempotentRecords(
                Compression.lz4().build(), producerId, (short) 0, 0, CostRequests.records(0, FIRST_RECORDS, 100));
    }

    /** The numbers below {@code count} that no earlier call for this kind has returned, for state that rows share. */
    List<Integer> missing(String kind, int count) {
        int from = made.getOrDefault(kind, 0);
        made.put(kind, Math.max(from, count));
        return IntStream.range(from, count).boxed().toList();
    }

    /** Has the coordinators' topic created if it is missing, and returns the node that has this key. */
    int coordinator(CoordinatorType type, String key) throws Exception {
        var request = new FindCoordinatorRequestData().setKeyType(type.id()).setCoordinatorKeys(List.of(key));
        return ((FindCoordinatorResponse) ask(request)).coordinators().get(0).nodeId();
    }

    void configure(Topic topic, String name, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin().incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic.name), List.of(change)))
                .all()
                .get();
    }

    Topic described(String name) throws Exception {
        var request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestTopic().setName(name)));
        var topic = ((MetadataResponse) ask(request)).data().topics().find(name);
        return new Topic(name, topic.topicId(), topic.partitions().size());
    }

    private static NewTopic placed(String name, int partitions, List<Integer> replicas) {
        return new NewTopic(
                name,
                IntStream.range(0, partitions).boxed().collect(Collectors.toMap(index -> index, index -> replicas)));
    }

    static <T> List<T> numbered(int count, IntFunction<T> ofNumber) {
        return IntStream.range(0, count).mapToObj(ofNumber).toList();
    }
}
