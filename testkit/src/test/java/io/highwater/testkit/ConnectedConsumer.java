package io.highwater.testkit;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A consumer that stays connected from one test to the next, and polls only when it is told to. */
final class ConnectedConsumer implements AutoCloseable {
    enum Kind {
        CLASSIC,
        CONSUMER,
        ASSIGNED
    }

    private final Kind kind;
    private final String name;
    private final KafkaConsumer<String, String> consumer;
    private final List<String> values = new CopyOnWriteArrayList<>();
    private final Thread poller = new Thread(this::run);
    private final Lock polling = new ReentrantLock(true);
    private final boolean alwaysPolls;
    private volatile boolean isWanted;
    private volatile boolean isClosed;

    ConnectedConsumer(HighwaterTestCluster cluster, String topic, Kind kind, boolean alwaysPolls) {
        this.kind = kind;
        this.name = kind + (alwaysPolls ? "-polling" : "-idle");
        this.alwaysPolls = alwaysPolls;
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "auto.offset.reset",
                "earliest",
                "fetch.max.wait.ms",
                50));
        settings.put("metadata.recovery.strategy", "none"); // as before 4.0: it never forgets an epoch
        if (kind != Kind.ASSIGNED) {
            settings.put("group.id", name);
            settings.put("group.protocol", kind.name());
        }
        consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        if (kind == Kind.ASSIGNED) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
        } else {
            consumer.subscribe(List.of(topic));
        }
        poller.start();
    }

    Kind kind() {
        return kind;
    }

    /** All that it has read since the last call, once that has this value. */
    List<String> readUntil(String last) {
        isWanted = true;
        Await.until(() -> values.contains(last), Await.TIMEOUT, () -> name + " has " + values + ", not " + last);
        polling.lock();
        try {
            isWanted = false;
            List<String> read = List.copyOf(values);
            values.clear();
            return read;
        } finally {
            polling.unlock();
        }
    }

    private void run() {
        while (!isClosed) {
            Await.until(() -> alwaysPolls || isWanted || isClosed, Duration.ofMinutes(5), () -> name + " is forgotten");
            polling.lock();
            try {
                if (alwaysPolls || isWanted) {
                    poll();
                }
            } finally {
                polling.unlock();
            }
        }
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }

    private void poll() {
        try {
            consumer.poll(Duration.ofMillis(10)).forEach(record -> values.add(record.value()));
        } catch (IllegalStateException e) {
            // A race in the client: the thread of a fenced member drops a partition while poll() collects its records.
            if (kind != Kind.CONSUMER || !e.toString().contains("No current assignment")) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        Await.until(() -> !poller.isAlive(), Await.TIMEOUT, () -> name + " does not end");
    }

    @Override
    public String toString() {
        return name;
    }
}
