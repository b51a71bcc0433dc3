package io.highwater.benchmark.fleet;

import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;

/** Replayed consumers with TLS, which each read one partition from its start, with default sizes and no session. */
public final class CatchingUpConsumers implements Fleet {
    private static final int PARTITIONS = 12;
    private static final int RECORDS = 30;

    /** Each is a batch. Headers are far smaller, so the size of a response tells how many whole records it has. */
    private static final int RECORD_BYTES = 100_000;

    private final MeasuredCluster cluster;
    private final int count;
    private final Uuid topicId;

    public CatchingUpConsumers(MeasuredCluster cluster, int count) throws Exception {
        this.cluster = cluster;
        this.count = count;
        String topic = cluster.createTopic(PARTITIONS, Map.of()).name();
        var described = cluster.clients()
                .admin()
                .describeTopics(List.of(topic))
                .allTopicNames()
                .get();
        topicId = Objects.requireNonNull(described.get(topic)).topicId();
        try (var producer = cluster.clients().producer(Map.of("linger.ms", 0))) {
            for (int index = 0; index < PARTITIONS * RECORDS; index++) {
                producer.send(new ProducerRecord<>(topic, index % PARTITIONS, null, new byte[RECORD_BYTES]))
                        .get();
            }
        }
    }

    @Override
    public Round prepare(FaultCounts faults) {
        return new ReplayedRound(
                cluster.fleetListeners().tlsClient(), count, index -> new Reader(index % PARTITIONS), faults);
    }

    private final class Reader implements ReplayedClient {
        private final int partition;
        private long offset;

        Reader(int partition) {
            this.partition = partition;
        }

        @Override
        public ReplayedRequest nextRequest() {
            FetchPartition from = new FetchPartition()
                    .setPartition(partition)
                    .setFetchOffset(offset)
                    .setPartitionMaxBytes(1 << 20);
            FetchRequestData fetch = new FetchRequestData()
                    .setMaxWaitMs(500)
                    .setMinBytes(1)
                    .setMaxBytes(50 << 20)
                    .setTopics(List.of(new FetchTopic().setTopicId(topicId).setPartitions(List.of(from))));
            return new ReplayedRequest(new FetchRequest(fetch, ApiKeys.FETCH.latestVersion(false)));
        }

        @Override
        public boolean onResponse(int sizeBytes) {
            offset += sizeBytes / RECORD_BYTES;
            return offset <= RECORDS;
        }

        @Override
        public boolean isDone() {
            return offset >= RECORDS;
        }
    }
}
