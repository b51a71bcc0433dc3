package io.highwater.broker.cluster.fencing;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.health.BrokerHistory;
import io.highwater.replication.health.ClusterHealth;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has the controller elect the preferred leaders that {@link ClusterHealth} lets lead again. Used on one event loop. */
final class LeaderReturns {
    /** As in Kafka. If there are more, they follow at the next tick. */
    private static final int MAX_ELECTIONS = 1_000;

    private static final long LOOK_EVERY_MS = 5_000;
    private static final Logger LOG = LoggerFactory.getLogger(LeaderReturns.class);

    private final Context context;
    private final ControlPlane controlPlane;
    private final ClusterHealth health;
    private final long everyMs;
    private long nextLookMs;
    private boolean isLooking;

    LeaderReturns(Context context, ControlPlane controlPlane, ClusterHealth health, BrokerConfig config, long nowMs) {
        this.context = context;
        this.controlPlane = controlPlane;
        this.health = health;
        // A long interval means what it does in Kafka: leaders move only so often.
        long intervalMs = intervalMs(config);
        this.everyMs = intervalMs > BrokerHistory.FIRST_WAIT_MS ? intervalMs : Math.min(intervalMs, LOOK_EVERY_MS);
        this.nextLookMs = nowMs + everyMs;
    }

    /** For how long a broker must serve before it leads again, if it does not flap. */
    static long firstWaitMs(BrokerConfig config) {
        return Math.min(intervalMs(config), BrokerHistory.FIRST_WAIT_MS);
    }

    private static long intervalMs(BrokerConfig config) {
        return TimeUnit.SECONDS.toMillis(
                Math.min(Integer.MAX_VALUE, config.getLong("leader.imbalance.check.interval.seconds")));
    }

    void onTick(long nowMs) {
        if (isLooking || nowMs < nextLookMs) {
            return;
        }
        nextLookMs = nowMs + everyMs;
        Map<Integer, Set<Integer>> brokers = health.mayLeadAgain(nowMs);
        if (brokers.isEmpty() || !controlPlane.isActiveController()) {
            return;
        }
        isLooking = true;
        context.executeBlocking(() -> awaiting(controlPlane.image(), brokers), false)
                .compose(this::elect)
                .onComplete(elected -> {
                    isLooking = false;
                    if (elected.failed()) {
                        LOG.info(
                                "Preferred leaders are not elected: {}",
                                elected.cause().toString());
                    } else if (elected.result() == MAX_ELECTIONS) {
                        nextLookMs = nowMs;
                    }
                });
    }

    private Future<Integer> elect(List<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return Future.succeededFuture(0);
        }
        LOG.info("The preferred leaders of {} partitions lead again, such as {}", partitions.size(), partitions.get(0));
        return Future.fromCompletionStage(controlPlane.electPreferred(partitions), context)
                .map(partitions.size());
    }

    private static List<TopicPartition> awaiting(ClusterImage image, Map<Integer, Set<Integer>> brokers) {
        List<TopicPartition> found = new ArrayList<>();
        for (TopicView topic : image.topics()) {
            for (PartitionView partition : topic.partitions()) {
                int preferred = partition.replicas().get(0);
                Set<Integer> complaining = brokers.get(preferred);
                if (partition.leader() != preferred
                        && complaining != null
                        && Collections.disjoint(complaining, partition.inSyncReplicas())
                        && partition.inSyncReplicas().contains(preferred)
                        && !partition.isHandedOver(preferred)
                        && found.size() < MAX_ELECTIONS) {
                    found.add(partition.topicPartition());
                }
            }
        }
        return found;
    }
}
