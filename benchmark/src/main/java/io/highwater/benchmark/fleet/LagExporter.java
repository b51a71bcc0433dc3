package io.highwater.benchmark.fleet;

import io.highwater.benchmark.load.GrowingGroups;
import io.highwater.benchmark.load.GrowthLoad;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Lists the groups. Then Kafka's admin clients share them, and ask for the offsets and end offsets of each. */
public final class LagExporter implements Fleet {
    private static final int WORKERS = 32;

    private final MeasuredCluster cluster;
    private final int groupCount;

    /** The count is a multiple of {@link GrowthLoad#STEP}. */
    public LagExporter(MeasuredCluster cluster, int groupCount) throws Exception {
        this.cluster = cluster;
        this.groupCount = groupCount;
        GrowingGroups groups = new GrowingGroups(cluster);
        for (int existing = 0; existing < groupCount; existing += GrowthLoad.STEP) {
            groups.grow(existing);
        }
    }

    @Override
    public Round prepare(FaultCounts faults) {
        List<Admin> workers = Stream.generate(() -> cluster.clients().newAdmin(Map.of()))
                .limit(WORKERS)
                .toList();
        return new Round() {
            @Override
            public void run() throws Exception {
                Queue<String> groups = new ConcurrentLinkedQueue<>();
                workers.get(0).listGroups().all().get().stream()
                        .map(GroupListing::groupId)
                        .filter(group -> group.startsWith(GrowingGroups.PREFIX))
                        .forEach(groups::add);
                MeasuredLoad.expect("groups", groupCount, groups.size());
                ClientThreads.run(workers, faults, worker -> {
                    for (String group; (group = groups.poll()) != null; ) {
                        readLag(worker, group);
                    }
                });
            }

            @Override
            public void finish() {
                workers.forEach(worker -> ClientMetrics.addTo(faults, worker.metrics()));
                cluster.clients().closeAll();
            }
        };
    }

    private static void readLag(Admin worker, String group) throws Exception {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        worker.listConsumerGroupOffsets(group)
                .partitionsToOffsetAndMetadata()
                .get()
                .keySet()
                .forEach(partition -> ends.put(partition, OffsetSpec.latest()));
        MeasuredLoad.expect(
                "partitions of " + group,
                GrowingGroups.PARTITIONS,
                worker.listOffsets(ends).all().get().size());
    }
}
