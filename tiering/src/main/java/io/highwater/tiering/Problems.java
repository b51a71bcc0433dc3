package io.highwater.tiering;

import io.highwater.scheduling.Clock;
import io.highwater.tiering.access.Activity;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What fails at the moment. The host gets one event when it begins, and one when it ends. Any thread. */
final class Problems {
    private static final Logger LOG = LoggerFactory.getLogger(Problems.class);
    private static final Set<Activity> ON_DEMAND = Set.of(Activity.FETCH, Activity.REBUILD);
    private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final TieringHost host;
    private final Clock clock;
    private final Map<Key, Cause> causes = new ConcurrentHashMap<>();
    private volatile boolean closed;

    private record Key(TopicIdPartition partition, Activity activity) {}

    /** @param place only a success there ends it; null if any does */
    private record Cause(
            String text, long atNanos, @Nullable Object place) {}

    /** Work that can fail; returns whether there is more of it. */
    interface Step {
        boolean run() throws IOException;
    }

    Problems(TieringHost host, Clock clock) {
        this.host = host;
        this.clock = clock;
    }

    /** The result of the step; false if it has failed. */
    boolean attempt(TopicIdPartition partition, Activity activity, Step step) {
        try {
            boolean more = step.run();
            onSuccess(partition, activity);
            return more;
        } catch (IOException | RuntimeException e) {
            onFailure(partition, activity, e);
            return false;
        }
    }

    void onFailure(TopicIdPartition partition, Activity activity, Throwable cause) {
        onFailure(partition, activity, cause, null);
    }

    /** @param place the part of the log that fails while others may work; null if all of it does */
    void onFailure(TopicIdPartition partition, Activity activity, Throwable cause, @Nullable Object place) {
        boolean isExpected = cause instanceof IOException || cause instanceof KafkaException;
        String text = "Cannot " + activity.words() + ": " + (isExpected ? cause.getMessage() : cause);
        if (!closed && causes.put(new Key(partition, activity), new Cause(text, clock.nanos(), place)) == null) {
            host.onEvent(partition.topicPartition(), true, text);
            if (!isExpected) {
                LOG.error("[{}] {}", partition.topicPartition(), text, cause);
            }
        }
    }

    void onSuccess(TopicIdPartition partition, Activity activity) {
        onSuccess(partition, activity, null);
    }

    void onSuccess(TopicIdPartition partition, Activity activity, @Nullable Object place) {
        Key key = new Key(partition, activity);
        Cause cause = causes.get(key);
        if (cause != null && (cause.place == null || cause.place.equals(place)) && causes.remove(key, cause)) {
            host.onEvent(partition.topicPartition(), false, "No longer fails to " + activity.words());
        }
    }

    /** Ends the problem only if it is one of that place. */
    void onEnd(TopicIdPartition partition, Activity activity, Object place) {
        Cause cause = causes.get(new Key(partition, activity));
        if (cause != null && cause.place != null) {
            onSuccess(partition, activity, place);
        }
    }

    /** Forgets, without an event, what nobody will try again, and reads that nobody has tried for some time. */
    void forget(BiPredicate<TopicIdPartition, Activity> isOver) {
        causes.keySet().removeIf(key -> isOver.test(key.partition, key.activity));
        long now = clock.nanos();
        causes.entrySet()
                .removeIf(each ->
                        ON_DEMAND.contains(each.getKey().activity) && now - each.getValue().atNanos > KEPT_NANOS);
    }

    /** One of the partition's problems; null if it has none. */
    @Nullable
    String of(TopicIdPartition partition) {
        return Stream.of(Activity.values())
                .map(activity -> causes.get(new Key(partition, activity)))
                .filter(Objects::nonNull)
                .map(Cause::text)
                .findFirst()
                .orElse(null);
    }

    long count(Activity activity) {
        return causes.keySet().stream().filter(key -> key.activity == activity).count();
    }

    /** What fails because the broker stops is no problem. */
    void close() {
        closed = true;
    }
}
