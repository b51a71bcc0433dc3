package io.highwater.itests.streams;

import static io.highwater.itests.rig.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers;

/** The only member of a streams group. It counts {@code in} into {@code out}, with a repartition topic and a changelog. */
public final class CountingGroup implements AutoCloseable {
    /** For the brokers, so that the member soon gets its tasks. */
    public static final Map<String, String> SETTINGS = Map.of(
            "group.streams.min.heartbeat.interval.ms", "200",
            "group.streams.heartbeat.interval.ms", "200",
            "group.streams.initial.rebalance.delay.ms", "0");

    static final String NAME = "counter";

    private static final int PART = 10;

    private final String servers;
    private final Admin admin;
    private final KafkaStreams streams;
    private int written;

    public CountingGroup(String servers, Admin admin, Path state) {
        this.servers = servers;
        this.admin = admin;
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupBy((key, value) -> "all")
                .count(Materialized.as("counts"))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to("out");
        Properties settings = new Properties();
        settings.put("application.id", NAME);
        settings.put("bootstrap.servers", servers);
        settings.put("group.protocol", "streams");
        settings.put("processing.guarantee", "exactly_once_v2");
        settings.put("statestore.cache.max.bytes", "0"); // every count is written
        settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("state.dir", state.toString());
        streams = new KafkaStreams(builder.build(), settings);
        streams.start();
    }

    /** Fails unless each record so far is counted once. */
    public void writeAndAwaitCounts() {
        Clients.write(
                servers,
                IntStream.range(0, PART)
                        .mapToObj(i -> new ProducerRecord<>("in", "key", "value"))
                        .toList(),
                Map.of());
        written += PART;
        assertThat(eventually()
                        .atMost(Duration.ofSeconds(90))
                        .pollInterval(Duration.ofMillis(300))
                        .until(() -> Clients.readCommittedValues(servers, "out"), counts -> counts.size() >= written))
                .isEqualTo(IntStream.rangeClosed(1, written)
                        .mapToObj(Integer::toString)
                        .toList());
    }

    public StreamsGroupDescription stable() {
        return eventually().until(this::described, group -> group.groupState() == GroupState.STABLE);
    }

    StreamsGroupDescription described() throws Exception {
        return admin.describeStreamsGroups(List.of(NAME))
                .describedGroups()
                .get(NAME)
                .get(1, TimeUnit.MINUTES);
    }

    /** Leaves the group. */
    @Override
    public void close() {
        streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                .withTimeout(Duration.ofMinutes(1)));
    }
}
