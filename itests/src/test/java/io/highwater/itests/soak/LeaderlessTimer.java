package io.highwater.itests.soak;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Measures for how long partitions have no leader, or one that does not run, by asking a broker repeatedly. Runs on its
 * own thread.
 */
final class LeaderlessTimer implements AutoCloseable {
    private static final long ANSWER_MS = 1_000;

    private final Admin admin;
    private final String topic;
    private final Duration every;
    private final AtomicBoolean watching = new AtomicBoolean(true);
    private final Thread thread = new Thread(this::watch, "leader-watch");
    private final Map<Integer, Long> leaderlessSinceNs = new HashMap<>();
    private long longestNs;
    private long answers;

    /** Starts to measure. */
    LeaderlessTimer(String servers, String topic, Duration every) {
        this.admin = Admin.create(Map.of("bootstrap.servers", servers, "request.timeout.ms", "1000"));
        this.topic = topic;
        this.every = every;
        thread.start();
    }

    /** Stops the measurement. */
    @Override
    public void close() {
        watching.set(false);
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        admin.close(Duration.ZERO);
    }

    /** The longest time for which a partition had no leader, in milliseconds. To be called after {@link #close}. */
    long longestLeaderlessMs() {
        return TimeUnit.NANOSECONDS.toMillis(longestNs);
    }

    /** Number of responses. To be called after {@link #close}. */
    long answers() {
        return answers;
    }

    private void watch() {
        while (watching.get()) {
            try {
                Map<String, TopicDescription> descriptions =
                        admin.describeTopics(List.of(topic)).allTopicNames().get(ANSWER_MS, TimeUnit.MILLISECONDS);
                answers++;
                descriptions.values().forEach(one -> one.partitions().forEach(this::look));
                Thread.sleep(every.toMillis());
            } catch (ExecutionException | TimeoutException e) {
                // The broker is stopping: the client tries another one.
            } catch (InterruptedException e) {
                return;
            }
        }
    }

    private void look(TopicPartitionInfo partition) {
        long nowNs = System.nanoTime();
        if (partition.leader() == null || partition.leader().isEmpty()) {
            long sinceNs = leaderlessSinceNs.computeIfAbsent(partition.partition(), index -> nowNs);
            longestNs = Math.max(longestNs, nowNs - sinceNs);
        } else {
            Long sinceNs = leaderlessSinceNs.remove(partition.partition());
            longestNs = sinceNs == null ? longestNs : Math.max(longestNs, nowNs - sinceNs);
        }
    }
}
