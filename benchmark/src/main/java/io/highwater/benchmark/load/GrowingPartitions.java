package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Topics with one record in each partition. */
public final class GrowingPartitions implements GrowthLoad.Growing {
    private final MeasuredCluster cluster;
    private final List<MeasuredTopic> topics = new ArrayList<>();

    public GrowingPartitions(MeasuredCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public void grow(int existing) throws Exception {
        MeasuredTopic topic = cluster.createTopic(GrowthLoad.STEP, Map.of());
        topics.add(topic);
        // A new producer, because an old one would ask for the metadata of all earlier topics.
        var producer = cluster.clients().producer(Map.of("enable.idempotence", false, "batch.size", 256));
        new CountingWriter(topic, List.of(producer), 1).connect();
        producer.close();
    }

    @Override
    public long count() throws Exception {
        long records = 0;
        for (MeasuredTopic topic : topics) {
            records += topic.records();
        }
        return records;
    }
}
