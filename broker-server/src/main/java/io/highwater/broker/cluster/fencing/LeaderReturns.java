package io.highwater.broker.cluster.fencing;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.LeaderChangeField;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.LeaderReplica;
import io.highwater.replication.health.BrokerHistory;
import io.highwater.replication.health.ClusterHealth;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has the controller elect the preferred leaders that {@link ClusterHealth} lets lead again. It first asks the present
 * leaders, by a {@link LeaderChangeField}, so that no record with {@code acks=1} is lost. Used on one event loop.
 */
final class LeaderReturns {
    /** As in Kafka. If there are more, they follow at the next tick. */
    private static final int MAX_ELECTIONS = LeaderChangeField.MAX_PARTITIONS;

    /** A later answer does not count, because the leader may acknowledge again before it learns of the election. */
    private static final long ANSWER_MS = LeaderReplica.SUCCESSOR_EXPECTED_MS / 2;

    private static final long LOOK_EVERY_MS = 5_000;
    private static final Logger LOG = LoggerFactory.getLogger(LeaderReturns.class);

    private final Context context;
    private final ControlPlane controlPlane;
    private final ClusterHealth health;
    private final long everyMs;
    private long nextLookMs;
    private boolean isLooking;

    /** Whether the last look has reached its limit, and whether it has had an election since. */
    private boolean isFull;

    private boolean hasMore;

    /** By the present leader. Any thread. */
    private final Map<Integer, Question> questions = new ConcurrentHashMap<>();

    /**
     * @param number counts the questions in a row about these partitions
     * @param sentAtMs of the first response with it; null before that
     */
    private record Question(
            LeaderChangeField field, int number, @Nullable Long sentAtMs) {
        static Question about(List<TopicPartition> partitions, int number) {
            long id = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
            return new Question(new LeaderChangeField(id, partitions), number, null);
        }
    }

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
        ClusterImage image = controlPlane.image();
        questions.entrySet().removeIf(each -> {
            BrokerView leader = image.broker(each.getKey());
            return leader == null || leader.fenced() || isLate(each.getValue(), nowMs);
        });
        if (isLooking || (nowMs < nextLookMs && !(hasMore && questions.isEmpty()))) {
            return;
        }
        nextLookMs = nowMs + everyMs;
        hasMore = false;
        Map<Integer, Set<Integer>> brokers = health.mayLeadAgain(nowMs);
        if (brokers.isEmpty() || !controlPlane.isActiveController()) {
            questions.clear();
            return;
        }
        isLooking = true;
        context.executeBlocking(() -> awaiting(image, brokers), false).onComplete(found -> {
            isLooking = false;
            if (found.failed()) {
                LOG.warn("Preferred leaders cannot be found", found.cause());
            } else {
                ask(found.result());
            }
        });
    }

    private void ask(List<PartitionView> found) {
        isFull = found.size() == MAX_ELECTIONS;
        found.stream()
                .collect(Collectors.groupingBy(
                        PartitionView::leader, Collectors.mapping(PartitionView::topicPartition, Collectors.toList())))
                .forEach((leader, names) -> {
                    if (leader == PartitionView.NO_LEADER) {
                        elect(names);
                    } else {
                        questions.putIfAbsent(leader, Question.about(names, 1));
                    }
                });
    }

    /** What the response to a heartbeat asks of this broker; null for nothing. Any thread. */
    @Nullable
    LeaderChangeField questionFor(int brokerId, long nowMs) {
        Question open = questions.computeIfPresent(
                brokerId,
                (same, asked) -> asked.sentAtMs == null ? new Question(asked.field, asked.number, nowMs) : asked);
        return open == null ? null : open.field;
    }

    /** @param answer null if the broker is a Kafka or an older release, whose partitions move unprepared */
    void onHeartbeat(int brokerId, @Nullable LeaderChangeField answer, long nowMs) {
        Question open = questions.get(brokerId);
        if (open != null && !isLate(open, nowMs) && (answer == null || answer.id() == open.field.id())) {
            questions.remove(brokerId);
            ClusterImage image = controlPlane.image();
            Set<TopicPartition> ready = Set.copyOf((answer == null ? open.field : answer).partitions());
            List<TopicPartition> led = open.field.partitions().stream()
                    .filter(name -> isLedBy(brokerId, name, image))
                    .toList();
            elect(led.stream().filter(ready::contains).toList());
            List<TopicPartition> left =
                    led.stream().filter(name -> !ready.contains(name)).toList();
            if (!left.isEmpty() && open.number < LeaderChangeField.MAX_QUESTIONS) {
                questions.put(brokerId, Question.about(left, open.number + 1));
            }
        }
    }

    private static boolean isLedBy(int brokerId, TopicPartition name, ClusterImage image) {
        PartitionView partition = image.partition(name.topic(), name.partition());
        return partition != null && partition.leader() == brokerId;
    }

    private static boolean isLate(Question question, long nowMs) {
        return question.sentAtMs != null && nowMs - question.sentAtMs > ANSWER_MS;
    }

    private void elect(List<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return;
        }
        LOG.info("The preferred leaders of {} partitions lead again, such as {}", partitions.size(), partitions.get(0));
        Future.fromCompletionStage(controlPlane.electPreferred(partitions), context)
                .onSuccess(elected -> hasMore = isFull)
                .onFailure(cause -> LOG.info("Preferred leaders are not elected: {}", cause.toString()));
    }

    private static List<PartitionView> awaiting(ClusterImage image, Map<Integer, Set<Integer>> brokers) {
        List<PartitionView> found = new ArrayList<>();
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
                    found.add(partition);
                }
            }
        }
        return found;
    }
}
