package io.highwater.coordination.runtime;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What a coordinator of our own can rely on, shown by a map of keys to values on one partition. */
class ShardCoordinatorTest {
    private static final GroupCoordinatorRecordSerde SERDE = new GroupCoordinatorRecordSerde();
    private static final long LONG_MS = 600_000;
    private static final Uuid ORDERS = Uuid.fromString("b8Oq4Fb5QDWJ2YkvZGwNTw");

    private final MemoryStateTopic log = new MemoryStateTopic();
    private final List<KeyValueCoordinator> brokers = new ArrayList<>();
    private int epoch;

    @AfterEach
    void close() {
        brokers.forEach(KeyValueCoordinator::close);
    }

    @Test
    void anAnswerComesWhenItsRecordsAreCommitted() {
        KeyValueCoordinator broker = elected(broker());
        log.replicating(false);

        CompletableFuture<@Nullable String> put = broker.put("a", "1", LONG_MS);
        await().until(() -> log.endOffset(0) == 1);
        CompletableFuture<@Nullable String> get = broker.get("a");
        assertThat(put).isNotDone();
        log.replicating(true);

        assertThat(answer(put)).isNull();
        assertThat(answer(get)).isEqualTo("1");
    }

    @Test
    void aWriteSeesTheWritesBeforeItAlsoIfTheyAreNotCommitted() {
        KeyValueCoordinator broker = elected(broker());
        log.replicating(false);
        CompletableFuture<@Nullable String> first = broker.put("a", "1", LONG_MS);

        CompletableFuture<@Nullable String> second = broker.put("a", "2", LONG_MS);
        await().until(() -> log.endOffset(0) == 2);
        log.replicating(true);

        assertThat(answer(first)).isNull();
        assertThat(answer(second)).isEqualTo("1");
    }

    @Test
    void theNextLeaderGoesOnFromTheLog() {
        KeyValueCoordinator first = elected(broker());
        answer(first.put("a", "1", LONG_MS));

        KeyValueCoordinator second = elected(broker());
        first.onResignation(0, OptionalInt.of(epoch));

        assertThat(answer(second.put("a", "2", LONG_MS))).isEqualTo("1");
        assertThat(failure(first.put("a", "3", LONG_MS))).isInstanceOf(NotCoordinatorException.class);
    }

    @Test
    void leadershipLostAndWonAgainLoadsWhatOthersWrote() {
        KeyValueCoordinator first = elected(broker());
        answer(first.put("a", "1", LONG_MS));
        KeyValueCoordinator second = elected(broker());
        first.onResignation(0, OptionalInt.of(epoch));
        answer(second.put("a", "2", LONG_MS));

        elected(first);

        assertThat(answer(first.get("a"))).isEqualTo("2");
    }

    @Test
    void aWriteThatTheLogRefusesLeavesNoTrace() {
        KeyValueCoordinator broker = elected(broker());
        answer(broker.put("a", "1", LONG_MS));
        log.lead(0, ++epoch);

        Throwable refused = failure(broker.put("a", "2", LONG_MS));
        broker.onElections(Map.of(0, epoch));

        assertThat(refused).hasMessageContaining("epoch");
        assertThat(answer(broker.put("a", "3", LONG_MS))).isEqualTo("1");
    }

    @Test
    void aTimerWrites() {
        KeyValueCoordinator broker = elected(broker());

        answer(broker.put("a", "1", 1));

        await().until(() -> answer(broker.get("a")) == null);
        assertThat(log.records(0)).extracting(Record::hasValue).containsExactly(true, false);
    }

    /** The broker that had set the timer is gone, and its time passed while nobody led. */
    @Test
    void theNextLeaderSetsTheTimersAgain() {
        CoordinatorRecord expired = KeyValueShard.entry("a", "1", 0);
        log.write(
                0,
                MemoryRecords.withRecords(
                        Compression.NONE,
                        new SimpleRecord(SERDE.serializeKey(expired), SERDE.serializeValue(expired))));

        KeyValueCoordinator next = elected(broker());

        await().until(() -> log.endOffset(0) == 2);
        assertThat(log.records(0))
                .last()
                .satisfies(record -> assertThat(record.hasValue()).isFalse());
        assertThat(answer(next.put("a", "2", LONG_MS))).isNull();
    }

    @Test
    void aShardLearnsOfTopics() {
        KeyValueCoordinator broker = broker();
        FixedTopics topics = FixedTopics.none().with(ORDERS, "orders", 1);
        topics.publishTo(broker);
        elected(broker);
        assertThat(answer(broker.topics())).containsExactly("orders");

        topics.without(ORDERS).publishTo(broker);

        await().until(() -> answer(broker.topics()).isEmpty());
    }

    @Test
    void metricsCountPartitions() {
        KeyValueCoordinator broker = elected(broker());

        assertThat(broker.metrics())
                .filteredOn(metric ->
                        metric.name().equals("num-partitions") && metric.tags().containsValue("active"))
                .singleElement()
                .satisfies(metric -> assertThat(metric.value()).isEqualTo(1));
    }

    private KeyValueCoordinator broker() {
        KeyValueCoordinator broker = new KeyValueCoordinator(log);
        brokers.add(broker);
        return broker;
    }

    /** Leads partition 0 and has loaded it. */
    private KeyValueCoordinator elected(KeyValueCoordinator broker) {
        log.lead(0, ++epoch);
        broker.onElections(Map.of(0, epoch));
        await().until(() ->
                !broker.get("any").handle((value, failure) -> failure != null).get(20, SECONDS));
        return broker;
    }

    private static <T> T answer(CompletableFuture<T> future) {
        try {
            return future.get(20, SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError(e);
        }
    }

    private static @Nullable Throwable failure(CompletableFuture<?> future) {
        return answer(future.handle((value, failure) -> failure.getCause() == null ? failure : failure.getCause()));
    }

    private static final class KeyValueCoordinator extends ShardCoordinator<KeyValueShard> {
        KeyValueCoordinator(StateTopic log) {
            super("key-value-coordinator", log, SERDE, new Settings(2, Duration.ofSeconds(5), 1 << 20));
        }

        @Override
        public StateTopicSettings stateTopic() {
            return new StateTopicSettings("__values", 1, (short) 1, Map.of());
        }

        @Override
        protected KeyValueShard newShard(ShardContext context) {
            return new KeyValueShard(context);
        }

        CompletableFuture<@Nullable String> put(String key, String value, long lifeMs) {
            return write("put", key, shard -> shard.put(key, value, lifeMs));
        }

        CompletableFuture<@Nullable String> get(String key) {
            return read("get", key, shard -> shard.get(key));
        }

        CompletableFuture<Collection<String>> topics() {
            return read("topics", "any", KeyValueShard::topics);
        }
    }
}
