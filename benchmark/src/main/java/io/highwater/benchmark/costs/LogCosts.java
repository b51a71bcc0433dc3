package io.highwater.benchmark.costs;

import static io.highwater.benchmark.costs.CostClient.numbered;
import static io.highwater.benchmark.costs.CostRequests.START_MS;
import static io.highwater.benchmark.costs.CostRequests.byPartition;
import static io.highwater.benchmark.costs.CostRequests.listOffsets;
import static io.highwater.benchmark.costs.CostRequests.produce;
import static io.highwater.benchmark.costs.CostRequests.records;
import static io.highwater.benchmark.costs.CostStage.GROUPS;
import static io.highwater.benchmark.costs.CostStage.KILLED;
import static io.highwater.benchmark.costs.CostStage.LOGS;
import static io.highwater.benchmark.costs.CostStage.TWO_NODES;
import static io.highwater.benchmark.costs.Operation.prepared;
import static io.highwater.benchmark.costs.Operation.repeated;
import static io.highwater.benchmark.load.MeasuredLoad.expect;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_PARTITION_REASSIGNMENTS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_REPLICA_LOG_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.API_VERSIONS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_PARTITIONS;
import static org.apache.kafka.common.protocol.ApiKeys.CREATE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_RECORDS;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_TOPICS;
import static org.apache.kafka.common.protocol.ApiKeys.ELECT_LEADERS;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH;
import static org.apache.kafka.common.protocol.ApiKeys.PRODUCE;

import io.highwater.benchmark.costs.CostClient.Topic;
import io.highwater.benchmark.costs.CostConnection.Request;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.Poll;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;

/** The rows that write, read, delete and copy logs. They wait for a job by looking at files, which costs no broker CPU. */
final class LogCosts {
    private static final int BATCH_RECORDS = 1000;
    private static final int COPIES_OF_A_KEY = 3;
    private static final long HOUR_MS = 3_600_000;

    static final List<Cost> ROWS = List.of(
            LOGS.row("connect", "%s connections", 10, LogCosts::connect, API_VERSIONS),
            append("append", "", CompressionType.NONE, "producer"),
            append("append-lz4", ", lz4", CompressionType.LZ4, "producer"),
            append("append-zstd", ", zstd", CompressionType.ZSTD, "producer"),
            append("recompress", ", zstd stored as lz4", CompressionType.ZSTD, "lz4"),
            LOGS.row("fetch", "fetch %s MB", 1, LogCosts::fetch, FETCH),
            LOGS.row(
                    "topics",
                    "create, extend and delete a topic of %s partitions",
                    10,
                    LogCosts::topics,
                    CREATE_TOPICS,
                    CREATE_PARTITIONS,
                    DELETE_TOPICS),
            LOGS.row("retention", "retention of %s segments", 10, LogCosts::retention),
            LOGS.row("compaction", "compaction of %s records", 300_000, LogCosts::compaction),
            GROUPS.row("delete-records", "DeleteRecords in %s partitions", 10, LogCosts::deleteRecords, DELETE_RECORDS),
            TWO_NODES.row("move", "move %s MB to another log directory", 30, LogCosts::move, ALTER_REPLICA_LOG_DIRS),
            TWO_NODES.row("reassign", "reassign %s MB", 30, LogCosts::reassign, ALTER_PARTITION_REASSIGNMENTS),
            TWO_NODES.row("elections", "change the leaders of %s partitions", 30, LogCosts::elections, ELECT_LEADERS),
            KILLED.row("recovery", "start after a kill, with %s MB", 50, LogCosts::recovery));

    private interface Job {
        void run(Topic topic) throws Exception;
    }

    private LogCosts() {}

    private static Operation connect(CostClient client, int connections) {
        var request =
                new ApiVersionsRequestData().setClientSoftwareName("benchmark").setClientSoftwareVersion("1");
        return repeated(() -> {
            for (int done = 0; done < connections; done++) {
                try (var connection =
                        new CostConnection(client.cluster().node(1).connect())) {
                    connection.ask(request);
                }
            }
        });
    }

    private static Cost append(String name, String codecs, CompressionType sent, String stored) {
        var settings = Map.of("compression.type", stored, "segment.bytes", "67108864", "retention.bytes", "1");
        return LOGS.row(
                name,
                "a batch of %s records" + codecs,
                500,
                (client, count) -> client.asking(produce(
                        List.of(client.topic(1, settings)),
                        MemoryRecords.withRecords(Compression.of(sent).build(), records(0, count, 100)))),
                PRODUCE);
    }

    private static Operation fetch(CostClient client, int megabytes) throws Exception {
        return PartitionCosts.fetching(
                client,
                List.of(filled(client, megabytes)),
                megabytes * megabyte().sizeInBytes());
    }

    private static Operation topics(CostClient client, int partitions) {
        return repeated(() -> {
            Topic half = client.topic((partitions + 1) / 2, Map.of());
            var whole = new Topic(half.name(), half.id(), 2 * half.partitions());
            client.admin()
                    .createPartitions(Map.of(whole.name(), NewPartitions.increaseTo(whole.partitions())))
                    .all()
                    .get();
            client.ask(listOffsets(List.of(whole), ListOffsetsRequest.LATEST_TIMESTAMP));
            client.clear();
        });
    }

    private static Operation deleteRecords(CostClient client, int partitions) throws Exception {
        Topic topic = client.topic(partitions, Map.of());
        return prepared(
                client.asking(produce(List.of(topic), plain(records(0, 1, 100))))
                        .run(),
                () -> client.admin()
                        .deleteRecords(byPartition(topic, RecordsToDelete.beforeOffset(-1)))
                        .all()
                        .get());
    }

    /** A batch begins a segment if its timestamp is more than {@code segment.ms} after that of the one before. */
    private static Operation retention(CostClient client, int segments) {
        return onNewTopic(
                client,
                () -> {
                    Topic topic = client.topic(1, Map.of("segment.ms", "1000", "retention.ms", "-1"));
                    for (int age = segments; age > 0; age--) {
                        client.ask(produce(List.of(topic), plain(records(0, 100, 100, START_MS - age * HOUR_MS))));
                    }
                    expect("segments", segments, files(replica(client, 1, "", topic), ".log"));
                    return topic;
                },
                topic -> {
                    Path directory = replica(client, 1, "", topic);
                    client.configure(topic, "retention.ms", "1");
                    Poll.until("retention", () -> files(directory, ".log") + files(directory, ".deleted") == 1);
                });
    }

    /** All records are in one segment, which a later record closes. */
    private static Operation compaction(CostClient client, int count) {
        List<MemoryRecords> batches = numbered(
                Math.max(1, count / COPIES_OF_A_KEY / BATCH_RECORDS),
                batch -> plain(records(batch * BATCH_RECORDS, BATCH_RECORDS, 20, START_MS - 2 * HOUR_MS)));
        return onNewTopic(
                client,
                () -> {
                    Topic topic = client.topic(1, Map.of("segment.ms", Long.toString(HOUR_MS)));
                    for (int done = 0; done < COPIES_OF_A_KEY * batches.size(); done++) {
                        client.ask(produce(List.of(topic), batches.get(done % batches.size())));
                    }
                    client.ask(produce(List.of(topic), plain(records(0, 1, 20))));
                    expect("segments", 2, files(replica(client, 1, "", topic), ".log"));
                    return topic;
                },
                topic -> {
                    File segment = replica(client, 1, "", topic)
                            .resolve("0".repeat(20) + ".log")
                            .toFile();
                    long bytes = COPIES_OF_A_KEY
                            * batches.stream()
                                    .mapToLong(MemoryRecords::sizeInBytes)
                                    .sum();
                    client.configure(topic, "cleanup.policy", "compact");
                    Poll.until("the compaction", () -> segment.length() < bytes / 2);
                });
    }

    private static Operation move(CostClient client, int megabytes) throws Exception {
        Topic topic = filled(client, megabytes);
        return repeated(() -> {
                    boolean isInFirst = Files.exists(replica(client, 1, "a", topic));
                    Path source = replica(client, 1, isInFirst ? "a" : "b", topic);
                    Path target = replica(client, 1, isInFirst ? "b" : "a", topic);
                    var replica = new TopicPartitionReplica(topic.name(), 0, 1);
                    client.admin()
                            .alterReplicaLogDirs(Map.of(replica, String.valueOf(target.getParent())))
                            .all()
                            .get();
                    Poll.until("the move", () -> Files.exists(target) && !Files.exists(source));
                })
                .endingThreads();
    }

    private static Operation reassign(CostClient client, int megabytes) throws Exception {
        Topic topic = filled(client, megabytes);
        IntPredicate hosts =
                node -> Stream.of("a", "b").anyMatch(log -> Files.exists(replica(client, node, log, topic)));
        return repeated(() -> {
                    int from = hosts.test(1) ? 1 : 2;
                    assign(client, topic, List.of(other(from)));
                    Poll.until("the reassignment", () -> !hosts.test(from));
                })
                .endingThreads();
    }

    private static Operation elections(CostClient client, int partitions) throws Exception {
        Topic topic = client.topic(partitions, List.of(1, 2), Map.of());
        var leader = new AtomicInteger(1);
        return repeated(() -> {
            elect(client, topic, leader.updateAndGet(LogCosts::other));
            client.node(leader.get()).ask(listOffsets(List.of(topic), ListOffsetsRequest.LATEST_TIMESTAMP));
        });
    }

    private static Operation recovery(CostClient client, int megabytes) {
        MeasuredNode node = client.cluster().node(1);
        return onNewTopic(
                        client,
                        () -> {
                            Topic topic = filled(client, megabytes);
                            node.kill();
                            node.start();
                            return topic;
                        },
                        topic -> {
                            node.awaitListening();
                            var ends = (ListOffsetsResponse) client.connect(1)
                                    .ask(listOffsets(List.of(topic), ListOffsetsRequest.LATEST_TIMESTAMP));
                            expect(
                                    "records",
                                    (long) megabytes * BATCH_RECORDS,
                                    ends.topics().get(0).partitions().get(0).offset());
                        })
                .endingThreads();
    }

    /** For a job that uses its topic up. */
    private static Operation onNewTopic(CostClient client, Callable<Topic> make, Job job) {
        Deque<Topic> made = new ArrayDeque<>();
        return prepared(
                () -> {
                    client.clear();
                    made.add(make.call());
                },
                () -> job.run(made.remove()));
    }

    /** Makes one of the two nodes the leader of all partitions. */
    static void elect(CostClient client, Topic topic, int leader) throws Exception {
        assign(client, topic, List.of(leader, other(leader)));
        Poll.until(
                "the election",
                () -> client
                        .admin()
                        .electLeaders(
                                ElectionType.PREFERRED,
                                byPartition(topic, leader).keySet())
                        .partitions()
                        .get()
                        .values()
                        .stream()
                        .allMatch(error -> error.isEmpty() || error.get() instanceof ElectionNotNeededException));
    }

    static int other(int node) {
        return 3 - node;
    }

    private static void assign(CostClient client, Topic topic, List<Integer> replicas) throws Exception {
        client.admin()
                .alterPartitionReassignments(byPartition(topic, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
    }

    private static Topic filled(CostClient client, int megabytes) throws Exception {
        Topic topic = client.topic(1, Map.of());
        Request request = Request.of(produce(List.of(topic), megabyte()));
        for (int done = 0; done < megabytes; done++) {
            client.node(1).ask(request);
        }
        return topic;
    }

    private static MemoryRecords megabyte() {
        return plain(records(0, BATCH_RECORDS, 985));
    }

    private static MemoryRecords plain(SimpleRecord[] records) {
        return MemoryRecords.withRecords(Compression.NONE, records);
    }

    private static Path replica(CostClient client, int node, String logDirectory, Topic topic) {
        return client.cluster().node(node).data().resolve(logDirectory).resolve(topic.name() + "-0");
    }

    private static long files(Path directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(suffix)).count();
        }
    }
}
