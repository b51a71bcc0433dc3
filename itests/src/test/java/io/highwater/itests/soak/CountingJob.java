package io.highwater.itests.soak;

import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

/**
 * An exactly-once Streams job that lives through all cuts. For each event it writes the event's number and how many
 * events its key has had. A stream thread that dies is replaced, as a supervisor would restart the application.
 */
final class CountingJob implements AutoCloseable {
    static final String OUTPUT = "counts";
    static final String CHANGELOG = "counting-store-changelog";

    private final KafkaStreams streams;
    private final List<Throwable> deaths = new CopyOnWriteArrayList<>();
    private final AtomicLong highestEvent = new AtomicLong(-1);

    CountingJob(String servers, Path state) {
        Properties settings = new Properties();
        settings.putAll(CutWorkload.clientSettings("application.id", "counting"));
        settings.put("bootstrap.servers", servers);
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("session.timeout.ms", "6000");
        settings.put("heartbeat.interval.ms", "300");
        settings.put("fetch.max.wait.ms", "100");
        settings.put("statestore.cache.max.bytes", "0"); // every count is written
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("state.dir", state.toString());
        streams = new KafkaStreams(topology(), settings);
        streams.setUncaughtExceptionHandler(cause -> {
            deaths.add(cause);
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        streams.start();
    }

    /** The number of the event that a value of the output or the changelog stands for. */
    static long eventOf(String value) {
        return Long.parseLong(value.substring(0, value.indexOf(' ')));
    }

    /** The value for an event if no event was lost or counted twice. */
    static String exactValue(long event) {
        return event + " " + (event / EventFeed.KEYS + 1);
    }

    /** The highest event that it has processed, whether or not that was committed. */
    long highestEvent() {
        return highestEvent.get();
    }

    List<Throwable> deaths() {
        return deaths;
    }

    @Override
    public void close() {
        streams.close(Conditions.TIMEOUT);
    }

    private Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(EventFeed.EVENTS)
                .peek((key, event) -> highestEvent.accumulateAndGet(Long.parseLong(event), Math::max))
                .groupByKey()
                .aggregate(
                        () -> "0 0",
                        (key, event, last) -> event + " " + (Long.parseLong(last.split(" ", -1)[1]) + 1),
                        Materialized.<String, String>as(Stores.inMemoryKeyValueStore("store"))
                                .withLoggingEnabled(CutWorkload.QUICKLY_COMPACTED))
                .toStream()
                .to(OUTPUT);
        return builder.build();
    }
}
