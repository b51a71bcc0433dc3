package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/** Consumer groups that commit 20 offsets each. */
public final class GrowingGroups implements GrowthLoad.Growing {
    private final Admin admin;
    private final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();

    public GrowingGroups(MeasuredCluster cluster) throws Exception {
        admin = cluster.clients().admin();
        cluster.createTopic(20, Map.of())
                .partitions()
                .forEach(partition -> offsets.put(partition, new OffsetAndMetadata(0)));
    }

    @Override
    public void grow(int existing) throws Exception {
        List<KafkaFuture<Void>> commits = IntStream.range(existing, existing + GrowthLoad.STEP)
                .mapToObj(group -> admin.alterConsumerGroupOffsets("group-" + group, offsets)
                        .all())
                .toList();
        for (KafkaFuture<Void> commit : commits) {
            commit.get();
        }
    }

    @Override
    public long count() throws Exception {
        return admin.listGroups().all().get().size();
    }
}
