package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;

/** Idempotent producers with made-up ids that write one record each. */
public final class GrowingProducerIds implements GrowthLoad.Growing {
    /** The last version with names of topics. */
    private static final short VERSION = 12;

    /** Above all ids that the controller gives out in a run. */
    private static final long FIRST_ID = 1_000_000;

    private final MeasuredNode node;
    private final MeasuredTopic topic;

    public GrowingProducerIds(MeasuredCluster cluster) throws Exception {
        node = cluster.node(1);
        topic = cluster.createTopic(GrowthLoad.STEP, Map.of());
    }

    @Override
    public void grow(int existing) throws IOException {
        Set<Errors> errors = DirectRequests.send(node, List.of(request(FIRST_ID + existing)));
        if (!errors.isEmpty()) {
            throw new IOException("after " + existing + " producer ids, writes got " + errors);
        }
    }

    @Override
    public long count() throws Exception {
        long ids = 0;
        for (TopicPartition partition : topic.partitions()) {
            ids += topic.admin()
                    .describeProducers(List.of(partition))
                    .partitionResult(partition)
                    .get()
                    .activeProducers()
                    .size();
        }
        return ids;
    }

    private ProduceRequest request(long firstId) {
        var batches = new ProduceRequestData.TopicProduceData().setName(topic.name());
        SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), new byte[1]);
        for (int partition = 0; partition < GrowthLoad.STEP; partition++) {
            var batch =
                    MemoryRecords.withIdempotentRecords(Compression.NONE, firstId + partition, (short) 0, 0, record);
            batches.partitionData()
                    .add(new ProduceRequestData.PartitionProduceData()
                            .setIndex(partition)
                            .setRecords(batch));
        }
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        request.topicData().add(batches);
        return new ProduceRequest(request, VERSION);
    }
}
