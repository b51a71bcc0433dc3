package io.highwater.broker.api.cluster;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.RetryWait;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Waits until the leaders of new partitions accept records. Kafka answers as soon as the controller has elected them.
 * An idempotent producer that writes too early is refused, and may retry for a long time.
 *
 * <p>Waits only for leaders on this broker. A leader on another broker counts as ready when it is in the metadata. The
 * limits are those of {@link RetryWait}. Any thread.
 */
public final class LeaderWait {
    /** A worker checks more, because the timers of a wait run on event loops. */
    private static final int MAX_TOPICS_ON_LOOP = 50;

    private final int nodeId;
    private final LongWork longWork;
    private final Supplier<ClusterImage> image;
    private final LeadersServing leaders;
    private final RetryWait forLeaders;
    private final RetryWait forAnyBroker;

    public LeaderWait(ClusterServices services) {
        this.nodeId = services.config().current().nodeId();
        this.longWork = services.longWork();
        this.image = services.controlPlane()::image;
        this.leaders = services.leaders();
        this.forLeaders = new RetryWait(services.clock());
        this.forAnyBroker = new RetryWait(services.clock());
    }

    /**
     * A topic that the controller has created or changed.
     *
     * @param id zero if the response has no id in this version
     * @param partitions the minimum number of its partitions
     */
    record Changed(String name, Uuid id, int partitions) {
        /**
         * An earlier topic of the same name may still be in the metadata; it does not count.
         */
        @Nullable
        TopicView in(ClusterImage image) {
            return image.topic(name, id);
        }
    }

    /**
     * Waits until topics are in the metadata with all their partitions, and their leaders accept records.
     *
     * @return completes when they do, or after the timeout; never fails
     */
    Future<Void> until(ApiRequest request, List<Changed> topics) {
        Set<Changed> seen = new HashSet<>(); // used by one task after the other
        return untilAll(request, topics, (topic, now) -> serves(topic, now, seen));
    }

    /**
     * Waits for topics whose leaders on this broker do not accept records yet. Does not wait for deleted topics.
     *
     * @return completes when they serve or when the time has passed, never fails
     */
    public Future<Void> untilServing(ApiRequest request, Collection<String> topics) {
        return untilAll(request, topics, (name, now) -> {
            TopicView topic = now.topic(name);
            return topic == null || serves(topic);
        });
    }

    private <T> Future<Void> untilAll(ApiRequest request, Collection<T> topics, BiPredicate<T, ClusterImage> isReady) {
        Supplier<Boolean> check = () -> {
            ClusterImage now = image.get();
            return topics.stream().allMatch(topic -> isReady.test(topic, now));
        };
        return topics.size() > MAX_TOPICS_ON_LOOP
                ? forLeaders.untilConfirmed(request, () -> longWork.compute(request, check))
                : forLeaders.untilTrue(request, check::get);
    }

    /** Completes when any broker is unfenced or the time has passed, never fails. */
    Future<Void> untilAnyBroker(ApiRequest request) {
        return forAnyBroker.untilTrue(request, this::hasBroker);
    }

    boolean hasBroker() {
        return image.get().brokers().stream().anyMatch(broker -> !broker.fenced());
    }

    /** The topic has been deleted meanwhile. */
    private boolean serves(Changed changed, ClusterImage now, Set<Changed> seen) {
        TopicView topic = changed.in(now);
        if (topic == null) {
            return seen.contains(changed);
        }
        seen.add(changed);
        return topic.partitions().size() >= changed.partitions() && serves(topic);
    }

    /** Whether all leaders of this topic on this broker accept records. */
    boolean serves(TopicView topic) {
        return leaders.areAllServing(topic) || topic.partitions().stream().allMatch(this::serves);
    }

    /**
     * Whether there is nothing to wait for. A partition without a leader has no live replica, which will not change
     * soon.
     */
    private boolean serves(PartitionView partition) {
        return partition.leader() != nodeId || leaders.isServing(partition) || leaders.hasFailed(partition);
    }
}
