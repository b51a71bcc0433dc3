package io.highwater.benchmark.costs;

import static io.highwater.benchmark.costs.CostClient.numbered;
import static io.highwater.benchmark.costs.CostRequests.TIMEOUT_MS;
import static io.highwater.benchmark.costs.CostRequests.commit;
import static io.highwater.benchmark.costs.CostRequests.listOffsets;
import static io.highwater.benchmark.costs.CostRequests.map;
import static io.highwater.benchmark.costs.CostRequests.offsetsOf;
import static io.highwater.benchmark.costs.CostRequests.produce;
import static io.highwater.benchmark.costs.CostRequests.records;
import static io.highwater.benchmark.costs.Operation.prepared;
import static io.highwater.benchmark.costs.Operation.repeated;
import static io.highwater.benchmark.load.MeasuredLoad.expect;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CLUSTER;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_LOG_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_PRODUCERS;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_QUORUM;
import static org.apache.kafka.common.protocol.ApiKeys.DESCRIBE_TOPIC_PARTITIONS;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.INCREMENTAL_ALTER_CONFIGS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_CONFIG_RESOURCES;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_OFFSETS;
import static org.apache.kafka.common.protocol.ApiKeys.LIST_PARTITION_REASSIGNMENTS;
import static org.apache.kafka.common.protocol.ApiKeys.METADATA;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_COMMIT;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_DELETE;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.OFFSET_FOR_LEADER_EPOCH;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;

import io.highwater.benchmark.costs.CostClient.Topic;
import io.highwater.benchmark.costs.CostConnection.Request;
import io.highwater.benchmark.nodes.ClusterPlan;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestPartition;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** The rows whose input is the number of a broker's partitions. */
final class PartitionCosts {
    private static final String GROUP = "wide";
    private static final int LAGGING_GROUPS = 3;

    static final List<Cost> ROWS = List.of(
            wide("metadata", "Metadata of %s partitions", (client, topics) -> client.asking(allMetadata()), METADATA),
            wide(
                    "describe-topics",
                    "describe topics with %s partitions",
                    (client, topics) -> repeated(() -> client.admin()
                            .describeTopics(map(topics, Topic::name))
                            .allTopicNames()
                            .get()),
                    DESCRIBE_TOPIC_PARTITIONS),
            wide(
                    "describe-cluster",
                    "describe the cluster, its quorum and its reassignments, with %s partitions",
                    (client, topics) -> client.asking(
                            new DescribeClusterRequestData(),
                            DescribeQuorumRequest.singletonRequest(new TopicPartition("__cluster_metadata", 0)),
                            new ListPartitionReassignmentsRequestData()),
                    DESCRIBE_CLUSTER,
                    DESCRIBE_QUORUM,
                    LIST_PARTITION_REASSIGNMENTS),
            wide(
                    "describe-configs",
                    "list and describe the settings of topics with %s partitions",
                    PartitionCosts::describeConfigs,
                    LIST_CONFIG_RESOURCES,
                    DESCRIBE_CONFIGS),
            wide(
                    "alter-configs",
                    "change a topic's setting in both ways, with %s partitions",
                    PartitionCosts::alterConfigs,
                    ALTER_CONFIGS,
                    INCREMENTAL_ALTER_CONFIGS),
            wide(
                    "log-dirs",
                    "DescribeLogDirs of %s partitions",
                    (client, topics) -> client.asking(new DescribeLogDirsRequestData().setTopics(null)),
                    DESCRIBE_LOG_DIRS),
            wide("producers", "DescribeProducers of %s partitions", PartitionCosts::producers, DESCRIBE_PRODUCERS),
            wide(
                    "end-offsets",
                    "the end offsets of %s partitions",
                    (client, topics) -> client.asking(listOffsets(topics, ListOffsetsRequest.LATEST_TIMESTAMP)),
                    LIST_OFFSETS),
            wide(
                    "offsets-by-time",
                    "an offset by time in %s partitions, lz4",
                    (client, topics) -> client.asking(listOffsets(topics, CostRequests.START_MS)),
                    LIST_OFFSETS),
            wide("epochs", "OffsetForLeaderEpoch of %s partitions", PartitionCosts::epochs, OFFSET_FOR_LEADER_EPOCH),
            wide("fetch-each", "fetch from each of %s partitions", PartitionCosts::fetchEach, FETCH),
            wide("write-each", "write to each of %s partitions", PartitionCosts::writeEach, PRODUCE),
            wide(
                    "commit",
                    "one commit of %s offsets",
                    (client, topics) -> {
                        client.coordinator(CoordinatorType.GROUP, GROUP);
                        return client.asking(commit(GROUP, topics));
                    },
                    OFFSET_COMMIT),
            wide(
                    "group-offsets",
                    "OffsetFetch of a group with %s offsets",
                    (client, topics) -> {
                        commitAll(client, GROUP, topics);
                        return client.asking(offsetsOf(List.of(GROUP)));
                    },
                    OFFSET_FETCH),
            wide("delete-offsets", "delete %s offsets", PartitionCosts::deleteOffsets, OFFSET_DELETE),
            wide("scrape", "a scrape of %s partitions and their lag", PartitionCosts::scrape),
            fewFiles("few-files-fetch", "fetch from each of %s partitions", PartitionCosts::fetchEach),
            fewFiles("few-files-write", "write to each of %s partitions", PartitionCosts::writeEach),
            fewFiles("few-files-scrape", "a scrape of %s partitions and their lag", PartitionCosts::scrape));

    private interface OnTopics {
        Operation open(CostClient client, List<Topic> topics) throws Exception;
    }

    private PartitionCosts() {}

    private static Cost wide(String name, String title, OnTopics setup, ApiKeys... apis) {
        return CostStage.PARTITIONS.row(
                name, title, 600, (client, input) -> setup.open(client, client.shared(input)), apis);
    }

    private static Cost fewFiles(String name, String title, OnTopics setup) {
        return CostStage.FEW_FILES.row(
                name, title + ", `ulimit -n 4096`", 300, (client, input) -> setup.open(client, client.shared(input)));
    }

    private static MetadataRequestData allMetadata() {
        return new MetadataRequestData().setTopics(null);
    }

    private static Operation describeConfigs(CostClient client, List<Topic> topics) {
        byte type = ConfigResource.Type.TOPIC.id();
        return client.asking(
                new ListConfigResourcesRequestData().setResourceTypes(List.of(type)),
                new DescribeConfigsRequestData()
                        .setResources(map(
                                topics,
                                topic -> new DescribeConfigsResource()
                                        .setResourceType(type)
                                        .setResourceName(topic.name())
                                        .setConfigurationKeys(null))));
    }

    private static Operation alterConfigs(CostClient client, List<Topic> topics) {
        var reset = new AlterConfigsRequestData();
        reset.resources()
                .add(new AlterConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topics.get(0).name()));
        return repeated(() -> {
            client.configure(topics.get(0), "retention.ms", "-1");
            client.ask(reset);
        });
    }

    private static Operation producers(CostClient client, List<Topic> topics) {
        var request = new DescribeProducersRequestData();
        topics.forEach(topic -> request.topics()
                .add(new TopicRequest().setName(topic.name()).setPartitionIndexes(topic.each(index -> index))));
        return client.asking(request);
    }

    private static Operation epochs(CostClient client, List<Topic> topics) {
        var request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        topics.forEach(topic -> request.topics()
                .add(new OffsetForLeaderTopic()
                        .setTopic(topic.name())
                        .setPartitions(topic.each(index -> new OffsetForLeaderPartition().setPartition(index)))));
        return client.asking(request);
    }

    /** Only the first batch fits, however much other rows have written. */
    private static Operation fetchEach(CostClient client, List<Topic> topics) {
        return fetching(client, topics, CostClient.firstBatch(0).sizeInBytes());
    }

    /** Asks again for the partitions that a response has left empty. Each must return so many bytes. */
    static Operation fetching(CostClient client, List<Topic> topics, int partitionBytes) {
        Request all = Request.of(CostRequests.fetch(topics, partitionBytes));
        return repeated(() -> {
            Request next = all;
            for (long left = topics.stream().mapToInt(Topic::partitions).sum(); left > 0; ) {
                var again = new FetchRequestData().setMinBytes(1).setMaxWaitMs(TIMEOUT_MS);
                long before = left;
                for (var topic :
                        ((FetchResponse) client.node(1).ask(next)).data().responses()) {
                    var empty = new FetchTopic().setTopicId(topic.topicId());
                    for (var partition : topic.partitions()) {
                        if (FetchResponse.recordsSize(partition) == 0) {
                            empty.partitions()
                                    .add(new FetchPartition()
                                            .setPartition(partition.partitionIndex())
                                            .setPartitionMaxBytes(partitionBytes));
                        } else {
                            expect("bytes", partitionBytes, FetchResponse.recordsSize(partition));
                            left--;
                        }
                    }
                    again.topics().add(empty);
                }
                if (left == before) {
                    throw new IllegalStateException("a fetch has returned no records of " + left + " partitions");
                }
                next = Request.of(again);
            }
        });
    }

    private static Operation writeEach(CostClient client, List<Topic> topics) {
        return client.asking(produce(topics, MemoryRecords.withRecords(Compression.NONE, records(0, 1, 100))));
    }

    private static Operation deleteOffsets(CostClient client, List<Topic> topics) {
        var request = new OffsetDeleteRequestData().setGroupId(GROUP);
        topics.forEach(topic -> request.topics()
                .add(new OffsetDeleteRequestTopic()
                        .setName(topic.name())
                        .setPartitions(
                                topic.each(index -> new OffsetDeleteRequestPartition().setPartitionIndex(index)))));
        return prepared(
                () -> commitAll(client, GROUP, topics), client.asking(request).run());
    }

    /** Kafka has no such endpoint, and gets the requests of an exporter of lag. */
    private static Operation scrape(CostClient client, List<Topic> topics) throws Exception {
        List<String> groups = numbered(LAGGING_GROUPS, group -> "lagging-" + group);
        for (String group : groups) {
            commitAll(client, group, topics);
        }
        if (client.cluster().isKafka()) {
            return client.asking(
                    allMetadata(),
                    listOffsets(topics, ListOffsetsRequest.EARLIEST_TIMESTAMP),
                    listOffsets(topics, ListOffsetsRequest.LATEST_TIMESTAMP),
                    new ListGroupsRequestData(),
                    offsetsOf(groups));
        }
        int port = client.cluster().node(1).port() + CostStage.HTTP_PORT_OFFSET;
        URL url = URI.create("http://" + ClusterPlan.HOST + ":" + port + "/metrics")
                .toURL();
        return repeated(() -> {
            URLConnection connection = url.openConnection(Proxy.NO_PROXY);
            connection.setReadTimeout(CostRequests.TIMEOUT_MS);
            try (InputStream text = connection.getInputStream()) {
                text.transferTo(OutputStream.nullOutputStream());
            }
        });
    }

    static void commitAll(CostClient client, String group, List<Topic> topics) throws Exception {
        client.node(client.coordinator(CoordinatorType.GROUP, group)).ask(commit(group, topics));
    }
}
