package io.highwater.broker.api;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.Rejection;
import java.util.Collection;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Limits the number of partitions in one request. The response has an entry for each of them, even if it does not
 * exist, so a request with millions would fill the heap and delay other clients. Any thread.
 */
public final class PartitionsPerRequest {
    /**
     * A request may have this many more partitions than the cluster, because clients may not know about deleted topics
     * yet. If there are more, the connection is closed.
     */
    public static final int MAX_UNKNOWN = 10_000;

    private final Supplier<ClusterImage> image;

    /** @param image the newest */
    public PartitionsPerRequest(Supplier<ClusterImage> image) {
        this.image = image;
    }

    /**
     * Rejects requests beyond the limit, before anything else is done with them.
     *
     * @param topics of a request; null means all topics, which is always allowed
     * @param partitions of one of them
     */
    public <Q extends ApiMessage, T> AccessRule<Q> limit(
            Function<Q, ? extends @Nullable Collection<T>> topics, Function<T, ? extends Collection<?>> partitions) {
        return (request, body) -> rejection(count(topics.apply(body), partitions));
    }

    private @Nullable Rejection rejection(int named) {
        UnanswerableException tooMany = refusal(named, 1);
        return tooMany == null
                ? null
                : new Rejection(tooMany.error(), String.valueOf(tooMany.getMessage()), null, null);
    }

    /** The rule for the controller's requests about partitions, on both kinds of listener. It lets others pass. */
    public <Q extends ApiMessage> AccessRule<Q> ofController() {
        return (request, body) -> rejection(namedIn(body));
    }

    private static int namedIn(ApiMessage body) {
        if (body instanceof ElectLeadersRequestData elect) {
            return count(elect.topicPartitions(), ElectLeadersRequestData.TopicPartitions::partitions);
        } else if (body instanceof AlterPartitionReassignmentsRequestData alter) {
            return count(alter.topics(), AlterPartitionReassignmentsRequestData.ReassignableTopic::partitions);
        } else if (body instanceof ListPartitionReassignmentsRequestData list) {
            return count(
                    list.topics(),
                    ListPartitionReassignmentsRequestData.ListPartitionReassignmentsTopics::partitionIndexes);
        }
        return 0;
    }

    /**
     * Null if a request may have this many partitions; otherwise the reason why its connection is closed.
     *
     * @param times how often it may contain the same partition: once for each group
     */
    public @Nullable UnanswerableException refusal(int named, int times) {
        if (named <= MAX_UNKNOWN
                || named - MAX_UNKNOWN <= (long) times * image.get().partitionCount()) {
            return null;
        }
        return new UnanswerableException(
                Errors.INVALID_REQUEST, "it names " + named + " partitions, far more than there are");
    }

    /** The number of partitions in a request, see {@link #limit}. Hot. */
    public static <T> int count(@Nullable Collection<T> topics, Function<T, ? extends Collection<?>> partitions) {
        int count = 0;
        if (topics != null) {
            for (T topic : topics) {
                count += partitions.apply(topic).size();
            }
        }
        return count;
    }
}
