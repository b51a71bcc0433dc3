package io.highwater.benchmark.load;

import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitRequest;

/** Consumer groups that commit 20 offsets each. */
public final class GrowingGroups implements GrowthLoad.Growing {
    public static final String PREFIX = "group-";
    public static final int PARTITIONS = 20;

    /** The last version with names of topics. */
    private static final short VERSION = 9;

    private final MeasuredNode node;
    private final Admin admin;
    private final OffsetCommitRequestTopic offsets = new OffsetCommitRequestTopic();

    public GrowingGroups(MeasuredCluster cluster) throws Exception {
        node = cluster.node(1);
        admin = cluster.clients().admin();
        MeasuredTopic topic = cluster.createTopic(PARTITIONS, Map.of());
        offsets.setName(topic.name());
        for (int partition = 0; partition < topic.partitionCount(); partition++) {
            offsets.partitions().add(new OffsetCommitRequestPartition().setPartitionIndex(partition));
        }
        admin.listConsumerGroupOffsets("any").all().get(); // creates the topic of offsets
    }

    @Override
    public void grow(int existing) throws Exception {
        List<OffsetCommitRequest> commits = IntStream.range(existing, existing + GrowthLoad.STEP)
                .mapToObj(group ->
                        new OffsetCommitRequestData().setGroupId(PREFIX + group).setTopics(List.of(offsets)))
                .map(commit -> new OffsetCommitRequest(commit, VERSION))
                .toList();
        Poll.until("the group coordinator to load", () -> {
            Set<Errors> errors = DirectRequests.send(node, commits);
            if (!Set.of(Errors.NOT_COORDINATOR, Errors.COORDINATOR_LOAD_IN_PROGRESS)
                    .containsAll(errors)) {
                throw new IOException("after " + existing + " groups, commits got " + errors);
            }
            return errors.isEmpty();
        });
    }

    @Override
    public long count() throws Exception {
        return admin.listGroups().all().get().size();
    }
}
