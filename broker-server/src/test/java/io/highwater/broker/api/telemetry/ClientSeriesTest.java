package io.highwater.broker.api.telemetry;

import static io.highwater.broker.api.telemetry.OtlpPayloads.attributes;
import static io.highwater.broker.api.telemetry.OtlpPayloads.counter;
import static io.highwater.broker.api.telemetry.OtlpPayloads.gauge;
import static io.highwater.broker.api.telemetry.OtlpPayloads.manyGauges;
import static io.highwater.broker.api.telemetry.OtlpPayloads.payload;
import static io.highwater.broker.api.telemetry.TelemetryRoom.pushOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Histogram;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.Metric;
import org.apache.kafka.shaded.io.opentelemetry.proto.metrics.v1.MetricsData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The built-in exporter. */
class ClientSeriesTest {
    private static final String SERIES = "highwater_telemetry_series";
    private static final String SENT = "org.apache.kafka.producer.record.send.total";
    private static final Uuid ID = new Uuid(1, 2);
    private static final String IDENTITY = "client_id=\"shop\",client_instance_id=\"" + ID
            + "\",client_software_name=\"unknown\",client_software_version=\"unknown\""
            + ",client_source_address=\"127.0.0.1\",principal=\"User:ANONYMOUS\"";

    private final TelemetryRoom room = new TelemetryRoom();
    private final TelemetryRoom.Connection client = room.connect("shop");

    @BeforeEach
    void subscribe() {
        room.subscribe("all", Map.of("metrics", "*", "interval.ms", "60000"));
    }

    @AfterEach
    void close() {
        room.close();
    }

    @Test
    void deltasAreAddedUpAndOtherValuesReplaced() {
        var subscription = client.get(ID);

        for (int value : List.of(3, 4)) {
            byte[] payload = payload(
                    attributes("group_id", "g"),
                    counter(SENT, value, true),
                    counter("org.apache.kafka.whole", value, false),
                    gauge("org.apache.kafka.latency", value + 0.5, "node.id", "1"),
                    gauge("org.apache.kafka.without.samples", Double.NaN));
            assertThat(client.push(pushOf(subscription, payload))).isEqualTo(Errors.NONE);
            room.nowMs.addAndGet(60_000);
        }

        assertThat(room.scraped("org_apache_kafka_"))
                .containsExactly(
                        "org_apache_kafka_latency{" + IDENTITY + ",group_id=\"g\",node_id=\"1\"} 4.5",
                        "org_apache_kafka_producer_record_send_total{" + IDENTITY + ",group_id=\"g\"} 7",
                        "org_apache_kafka_whole_total{" + IDENTITY + ",group_id=\"g\"} 4");
        assertThat(room.scraped("# TYPE org_apache_kafka_whole"))
                .containsExactly("# TYPE org_apache_kafka_whole_total counter");
    }

    @Test
    void seriesEndThreeIntervalsAfterAPushAndTwoMinutesAfterTheLastOne() {
        client.push(payload(gauge("a", 1)));
        client.push(pushOf(client.get(), payload(gauge("a", 1))).setTerminating(true));
        client.close();

        room.nowMs.addAndGet(119_999);
        assertThat(room.value(SERIES)).isEqualTo(2);
        room.nowMs.addAndGet(1);
        assertThat(room.value(SERIES)).isOne();
        room.nowMs.addAndGet(60_000);
        assertThat(room.value(SERIES)).isZero();
    }

    @Test
    void onlySubscribedMetricsAreKept() {
        room.subscribe("all", Map.of("metrics", "wanted."));

        client.push(payload(gauge("wanted.a", 1), gauge("other", 1)));

        assertThat(room.scraped("kafka_client_")).singleElement().asString().startsWith("kafka_client_wanted_a{");
    }

    @Test
    void hostileNamesAndLabelsCannotForgeOrBreakAScrape() {
        byte[] payload = payload(
                gauge("kafka_brokers", 9, "client_id", "victim", "__name__", "up", "1 x", "a\"} 1\nup{\\"),
                gauge("same.name", 1),
                gauge("same_name", 2, "empty", ""),
                gauge("up 1\nforged", 1),
                gauge("", 1),
                gauge("long", 1, "label", "x".repeat(1_000)),
                gauge("wide", 1, IntStream.range(0, 34).mapToObj(i -> "l" + i).toArray(String[]::new)),
                counter("negative", -1, true),
                Metric.newBuilder()
                        .setName("histogram")
                        .setHistogram(Histogram.getDefaultInstance())
                        .build());

        assertThat(client.push(pushOf(client.get(ID), payload))).isEqualTo(Errors.NONE);

        assertThat(room.scraped("kafka_client_"))
                .containsExactly(
                        "kafka_client_kafka_brokers{" + IDENTITY + ",exported_1_x=\"a\\\"} 1?up{\\\\\""
                                + ",exported___name__=\"up\",exported_client_id=\"victim\"} 9",
                        "kafka_client_same_name{" + IDENTITY + "} 1");
        assertThat(room.lost("unusable_point")).isEqualTo(7);
    }

    @Test
    void aConnectionHasALimitForAllItsInstances() {
        client.push(manyGauges(2_100));
        client.push(manyGauges(10));
        room.connect("other").push(manyGauges(5));

        assertThat(room.value(SERIES)).isEqualTo(2_005);
        assertThat(room.lost("series_limit")).isEqualTo(110);
    }

    @Test
    void atTheLimitConnectedClientsKeepTheirSeriesAndThoseThatLeftMakeRoom() {
        client.push(manyGauges(2_000));
        room.connect("second").push(manyGauges(2_000));
        assertThat(room.value(SERIES)).isEqualTo(TelemetryRoom.MAX_SERIES);

        client.close();
        room.connect("third").push(manyGauges(7));

        assertThat(room.scraped("kafka_client_many{client_id=\"second\"")).hasSize(1_000);
        assertThat(room.scraped("kafka_client_many{client_id=\"third\"")).hasSize(7);
        assertThat(room.value(SERIES)).isEqualTo(1_007);
    }

    @Test
    void aCollectorGetsTheSeriesWithTheirOwnNames() throws IOException {
        List<Metric> received = new CopyOnWriteArrayList<>();
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/v1/metrics", exchange -> {
            MetricsData.parseFrom(exchange.getRequestBody())
                    .getResourceMetrics(0)
                    .getScopeMetricsList()
                    .forEach(scope -> received.addAll(scope.getMetricsList()));
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        collector.start();
        try {
            room.metrics.sendMetersTo(
                    "http://127.0.0.1:" + collector.getAddress().getPort() + "/v1/metrics");
            client.push(payload(counter(SENT, 3, true), gauge("own", 1), counter("own", 2, true)));

            room.metrics.close();
        } finally {
            collector.stop(0);
        }

        assertThat(received).extracting(Metric::getName).contains(SENT, "kafka.client.own");
        assertThat(received).filteredOn(metric -> metric.getName().equals(SENT)).allSatisfy(metric -> {
            assertThat(metric.getSum().getDataPoints(0).getAsDouble()).isEqualTo(3);
            assertThat(metric.getSum().getDataPoints(0).getAttributesList())
                    .containsAll(attributes("client_id", "shop"));
        });
    }
}
