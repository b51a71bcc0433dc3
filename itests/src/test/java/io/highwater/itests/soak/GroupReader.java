package io.highwater.itests.soak;

import io.highwater.itests.rig.Clients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;

/** The only member of a group, which reads the events and commits after each poll. It lives until the next cut. */
final class GroupReader implements AutoCloseable {
    static final String GROUP = "readers";

    private final KafkaConsumer<String, String> consumer;
    private final PacedLoop loop = new PacedLoop("group member", () -> PacedLoop.SHORT_PAUSE, this::step);
    private final Map<TopicPartition, Long> committed = new ConcurrentHashMap<>();
    private final AtomicLong highestEvent = new AtomicLong(-1);

    GroupReader(String servers) {
        Map<String, String> settings = CutWorkload.clientSettings("group.id", GROUP);
        settings.put("group.instance.id", "reader"); // takes the place of the former member at once
        settings.put("enable.auto.commit", "false");
        settings.put("default.api.timeout.ms", Long.toString(Conditions.TIMEOUT.toMillis()));
        consumer = Clients.consumer(servers, settings);
        consumer.subscribe(List.of(EventFeed.EVENTS));
        loop.start();
    }

    /** The offsets whose commit was acknowledged. */
    Map<TopicPartition, Long> committed() {
        return Map.copyOf(committed);
    }

    void awaitCommitOf(long event) {
        Conditions.await("the group goes on").failFast(loop::assertNotFailed).until(() -> highestEvent.get() >= event);
    }

    @Override
    public void close() {
        loop.stop();
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }

    private void step() {
        var records = consumer.poll(Duration.ofMillis(100));
        if (records.isEmpty()) {
            return;
        }
        try {
            consumer.commitSync(records.nextOffsets());
        } catch (CommitFailedException | RebalanceInProgressException e) {
            return; // it joins again at the next poll
        }
        records.nextOffsets().forEach((partition, next) -> committed.put(partition, next.offset()));
        records.forEach(one -> highestEvent.accumulateAndGet(Long.parseLong(one.value()), Math::max));
    }
}
