package io.highwater.itests.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;

/** Steps for groups without lasting members. */
final class GroupSteps {
    private GroupSteps() {}

    record CommitOffset(String group, String topic, int partition, long offset) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedLog log = tested.log(topic, partition);
            if (log != null) {
                ClientFutures.of(tested.admin()
                        .alterConsumerGroupOffsets(group, Map.of(log.name(), new OffsetAndMetadata(offset)))
                        .all());
                tested.committed(group).put(log.name(), offset);
            }
        }
    }

    /** A member joins and leaves. From then on it is a streams group, which has to keep the offsets. */
    record RunStreams(String group, String topic) implements Step {
        @Override
        public void run(TestedCluster tested) {
            if (tested.committed(group).isEmpty()) {
                return; // there may be no coordinator yet
            }
            var part = new StreamsGroupHeartbeatRequestData.Subtopology()
                    .setSubtopologyId("0")
                    .setSourceTopics(List.of(topic));
            var leave = new StreamsGroupHeartbeatRequestData()
                    .setGroupId(group)
                    .setMemberId("member")
                    .setMemberEpoch(-1);
            var join = leave.duplicate()
                    .setMemberEpoch(0)
                    .setProcessId("process")
                    .setRebalanceTimeoutMs(60_000)
                    .setActiveTasks(List.of())
                    .setStandbyTasks(List.of())
                    .setWarmupTasks(List.of())
                    .setTopology(new StreamsGroupHeartbeatRequestData.Topology().setSubtopologies(List.of(part)));
            int partition = Utils.abs(group.hashCode()) % History.STATE_PARTITIONS;
            // Like a client, it looks for the coordinator again after these errors.
            Awaitility.await()
                    .atMost(Duration.ofSeconds(40))
                    .ignoreExceptionsMatching(e -> e instanceof RetriableException || e instanceof IOException)
                    .until(() -> {
                        try (RawConnection coordinator =
                                new RawConnection(tested.cluster().leaderOf("__consumer_offsets", partition))) {
                            for (var heartbeat : List.of(join, leave)) {
                                coordinator.send(
                                        new StreamsGroupHeartbeatRequest.Builder(heartbeat).build(),
                                        StreamsGroupHeartbeatResponse.class);
                            }
                            return true;
                        }
                    });
        }
    }

    /**
     * A member of the share group accepts what one fetch brings, but releases one record.
     *
     * @param minDeliveries 1 or 2 to go on until a record of the log has come so often
     */
    record ConsumeShared(String topic, int partition, int minDeliveries) implements Step {
        ConsumeShared(String topic, int partition) {
            this(topic, partition, 0);
        }

        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedLog log = tested.log(topic, partition);
            if (log != null) {
                tested.shareGroup().consume(log, minDeliveries);
            }
        }
    }

    record DeleteGroup(String group) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            if (!tested.committed(group).isEmpty()) {
                ClientFutures.ofOnce(
                        tested.admin().deleteConsumerGroups(List.of(group)).all(), GroupIdNotFoundException.class);
                tested.committed(group).clear();
            }
        }
    }
}
