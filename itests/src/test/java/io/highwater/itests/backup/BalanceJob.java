package io.highwater.itests.backup;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;
import org.awaitility.Awaitility;

/**
 * An exactly-once Streams application. For each entry of {@link Tellers} it writes the entry and its account's new
 * balance. It purges its repartition topic all the time, and its changelog is compacted all the time.
 */
final class BalanceJob implements AutoCloseable {
    static final String GROUP = "bank";
    static final String OUTPUT = "balances";
    static final String REPARTITION = "bank-accounts-repartition";
    static final String CHANGELOG = "bank-store-changelog";

    private final KafkaStreams streams;
    private final AtomicLong processed = new AtomicLong();

    BalanceJob(String servers, Path state) {
        Properties settings = new Properties();
        settings.put("application.id", GROUP);
        settings.put("bootstrap.servers", servers);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("session.timeout.ms", "3000"); // a restored group waits so long for its old member
        settings.put("heartbeat.interval.ms", "300");
        settings.put("fetch.max.wait.ms", "100");
        settings.put("reconnect.backoff.max.ms", "200");
        settings.put("repartition.purge.interval.ms", "100");
        settings.put("statestore.cache.max.bytes", "0"); // every balance is written
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("state.dir", state.toString());
        streams = new KafkaStreams(topology(), settings);
        streams.setUncaughtExceptionHandler(cause -> StreamThreadExceptionResponse.REPLACE_THREAD);
        streams.start();
    }

    /** Of a value of the output or the changelog. */
    static long balanceOf(String value) {
        return Long.parseLong(value.substring(value.lastIndexOf(' ') + 1));
    }

    /** Returns when it has processed another entry. */
    void awaitProgress() {
        long before = processed.get();
        Awaitility.await("progress of the application").until(() -> processed.get() > before);
    }

    @Override
    public void close() {
        streams.close(Duration.ofSeconds(90));
    }

    private Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(Tellers.TOPIC)
                .groupBy((transfer, entry) -> Integer.toString(Entry.of(entry).account()), Grouped.as("accounts"))
                .aggregate(
                        () -> "0",
                        (account, entry, last) ->
                                entry + " " + (balanceOf(last) + Entry.of(entry).amount()),
                        Materialized.<String, String>as(Stores.inMemoryKeyValueStore("store"))
                                .withLoggingEnabled(Map.of("segment.ms", "500", "min.cleanable.dirty.ratio", "0")))
                .toStream()
                .peek((account, value) -> processed.incrementAndGet())
                .to(OUTPUT);
        return builder.build();
    }
}
