package io.highwater.itests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.itests.rig.ToolRuns;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;
import org.apache.kafka.server.telemetry.ClientTelemetryExporterProvider;
import org.apache.kafka.server.telemetry.ClientTelemetryPayload;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Client telemetry of Java clients, on one node with no setting for it. */
@Tag("long")
class ClientTelemetryIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final ConfigResource SUBSCRIPTION = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "shop");
    private static final ConfigResource BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
    private static final String SENT = "org_apache_kafka_producer_record_send_total";
    private static final Set<String> CALLS = ConcurrentHashMap.newKeySet();

    private final HighwaterTestCluster cluster =
            HighwaterTestCluster.builder().config("highwater.http.port", "0").start();

    /** Notes what it is told. */
    public abstract static class Reporter implements MetricsReporter {
        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void init(List<KafkaMetric> metrics) {}

        @Override
        public void metricChange(KafkaMetric metric) {}

        @Override
        public void metricRemoval(KafkaMetric metric) {}

        @Override
        public void close() {
            CALLS.add(getClass().getSimpleName() + " closed");
        }

        void note(AuthorizableRequestContext context, ClientTelemetryPayload payload) {
            // Exporters in use rely on this class for the client's software.
            String software = ((RequestContext) context).clientInformation.softwareName();
            CALLS.add("%s %s %s %s %s"
                    .formatted(
                            getClass().getSimpleName(),
                            context.clientId(),
                            software,
                            payload.clientInstanceId(),
                            payload.data().hasRemaining() ? payload.contentType() : "empty"));
            payload.data().position(payload.data().limit());
        }
    }

    /** With the interface since Kafka 4.2. */
    public static final class Newer extends Reporter implements ClientTelemetryExporterProvider {
        @Override
        public ClientTelemetryExporter clientTelemetryExporter() {
            return (context, payload) -> {
                CALLS.add("interval " + context.pushIntervalMs());
                note(context.authorizableRequestContext(), payload);
            };
        }
    }

    /** With the interface before. */
    @SuppressWarnings("removal")
    public static final class Older extends Reporter implements org.apache.kafka.server.telemetry.ClientTelemetry {
        @Override
        public org.apache.kafka.server.telemetry.ClientTelemetryReceiver clientReceiver() {
            return this::note;
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    @Tag("portable")
    void aSubscriptionIsAllThatMetricsAndExportersNeed() throws Exception {
        cluster.createTopic("orders", 1);
        set(SUBSCRIPTION, Map.of("metrics", "*", "interval.ms", "200", "match", "client_id=shop-.*"));
        KafkaProducer<String, String> shop = producer("shop-1");
        KafkaProducer<String, String> other = producer("other");
        try {
            for (int sent = 1; sent <= 3; sent++) {
                shop.send(new ProducerRecord<>("orders", "a")).get(1, TimeUnit.MINUTES);
                other.send(new ProducerRecord<>("orders", "b")).get(1, TimeUnit.MINUTES);
                double expected = sent;
                eventually().until(() -> scrape().sum(SENT) == expected);
            }
            Uuid id = shop.clientInstanceId(TIMEOUT);
            assertThat(other.clientInstanceId(TIMEOUT)).isNotNull().isNotEqualTo(id);
            assertThat(scrape().text())
                    .contains(SENT + "{client_id=\"shop-1\",client_instance_id=\"" + id + "\"")
                    .doesNotContain("client_id=\"other\"");

            String call = " shop-1 apache-kafka-java " + id + " OTLP";
            set(BROKERS, Map.of("metric.reporters", Newer.class.getName() + "," + Older.class.getName()));
            awaitCalls("Newer" + call, "Older" + call, "interval 200");
            set(BROKERS, Map.of("metric.reporters", Older.class.getName()));
            awaitCalls("Newer closed");

            set(SUBSCRIPTION, Map.of("metrics", "org.apache.kafka.producer.record.send.total"));
            eventually().until(() -> scrape().value("highwater_telemetry_series") == 1);
            CALLS.clear();
            awaitCalls("Older" + call);
            assertThat(CALLS).noneMatch(each -> each.startsWith("Newer"));
            assertThat(scrape().sum(SENT)).isEqualTo(3);
        } finally {
            shop.close(TIMEOUT);
            other.close(TIMEOUT);
        }
    }

    @Test
    void kafkasToolManagesSubscriptions() {
        List<String> printed = ToolRuns.of(
                "org.apache.kafka.tools.ClientMetricsCommand",
                cluster.bootstrapServers(),
                "--alter --name shop --metrics a.,b. --interval 5000 --match client_id=shop-.*",
                "--alter --generate-name --metrics *",
                "--list",
                "--describe --name shop",
                "--delete --name shop",
                "--list");

        assertThat(printed.get(2).lines()).hasSize(2).contains("shop");
        assertThat(printed.get(3)).contains("metrics=a.,b.", "interval.ms=5000", "match=client_id=shop-.*");
        assertThat(printed.get(5).lines()).hasSize(1).doesNotContain("shop");
    }

    private KafkaProducer<String, String> producer(String clientId) {
        return Clients.producer(cluster.bootstrapServers(), Map.of("client.id", clientId));
    }

    private void set(ConfigResource resource, Map<String, String> settings) throws Exception {
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        Clients.admin(cluster)
                .incrementalAlterConfigs(Map.of(resource, changes))
                .all()
                .get(1, TimeUnit.MINUTES);
        cluster.awaitSameMetadata();
    }

    private Scrape scrape() {
        return Scrape.of(cluster.broker(1));
    }

    private static void awaitCalls(String... calls) {
        eventually().untilAsserted(() -> assertThat(CALLS).contains(calls));
    }

    private static ConditionFactory eventually() {
        return Awaitility.await().atMost(TIMEOUT);
    }
}
