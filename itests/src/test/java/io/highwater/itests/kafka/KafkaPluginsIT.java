package io.highwater.itests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.ClusterResourceListener;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.metrics.JmxReporter;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsContext;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The plugins of {@code metric.reporters} and {@code client.quota.callback.class}, in a running node. */
@Tag("long")
@Tag("portable")
@Tag("gate")
class KafkaPluginsIT {
    private static final MBeanServer JMX = ManagementFactory.getPlatformMBeanServer();
    private static final Set<String> CALLS = ConcurrentHashMap.newKeySet();

    /** Notes what it is told. */
    public static final class Reporter implements MetricsReporter, ClusterResourceListener {
        @Override
        public void configure(Map<String, ?> settings) {
            CALLS.add("broker " + settings.get("broker.id"));
        }

        @Override
        public void contextChange(MetricsContext context) {
            CALLS.add("namespace " + context.contextLabels().get(MetricsContext.NAMESPACE));
        }

        @Override
        public void onUpdate(ClusterResource cluster) {
            CALLS.add("cluster " + cluster.clusterId());
        }

        @Override
        public void init(List<KafkaMetric> metrics) {
            metrics.forEach(metric -> CALLS.add("init " + metric.metricName().group() + " "
                    + metric.metricName().name()));
            metrics.forEach(this::metricChange);
        }

        @Override
        public void metricChange(KafkaMetric metric) {
            CALLS.add(metric.metricName().group());
        }

        @Override
        public void metricRemoval(KafkaMetric metric) {}

        @Override
        public Set<String> reconfigurableConfigs() {
            return Set.of("reporter.period");
        }

        @Override
        public void reconfigure(Map<String, ?> settings) {
            CALLS.add("period " + settings.get("reporter.period"));
        }

        @Override
        public void close() {
            CALLS.add("closed");
        }
    }

    /** Limits all clients whose id begins with "team" together. */
    public static final class Teams implements ClientQuotaCallback {
        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public Map<String, String> quotaMetricTags(ClientQuotaType type, KafkaPrincipal principal, String clientId) {
            return clientId.startsWith("team") ? Map.of("team", "a") : Map.of();
        }

        @Override
        public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
            Map<ClientQuotaType, Double> limits =
                    Map.of(ClientQuotaType.PRODUCE, 10_000.0, ClientQuotaType.CONTROLLER_MUTATION, 0.001);
            return tags.isEmpty() ? null : limits.get(type);
        }

        @Override
        public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {
            CALLS.add(type + " " + entity.configEntities().get(0).name() + " " + value);
        }

        @Override
        public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {
            CALLS.add(type + " " + entity.configEntities().get(0).name() + " null");
        }

        @Override
        public boolean quotaResetRequired(ClientQuotaType type) {
            return false;
        }

        @Override
        @SuppressWarnings("removal")
        public boolean updateClusterMetadata(Cluster cluster) {
            return CALLS.addAll(cluster.topics());
        }

        @Override
        public void close() {
            CALLS.add("closed");
        }
    }

    @BeforeEach
    void forgetCalls() {
        CALLS.clear();
    }

    @Test
    void aReporterIsStartedReconfiguredAndClosedWhileTheNodeRuns() throws Exception {
        ObjectName leaders = new ObjectName("kafka.server:type=ReplicaManager,name=LeaderCount");
        ObjectName active = new ObjectName("kafka.controller:type=KafkaController,name=ActiveControllerCount");
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder().start()) {
            Admin admin = Clients.admin(cluster);
            cluster.createTopic("orders", 2);
            assertThat(List.of(leaders, active)).noneMatch(JMX::isRegistered);

            set(admin, "metric.reporters", Reporter.class.getName());
            awaitCalls(
                    "broker 1",
                    "namespace kafka.server",
                    "cluster " + admin.describeCluster().clusterId().get(),
                    "raft-metrics",
                    "init socket-server-metrics request-total");
            eventually()
                    .until(() -> JMX.isRegistered(leaders)
                            && JMX.getAttribute(leaders, "Value").equals(2));
            assertThat(JMX.getAttribute(active, "Value")).isEqualTo(1);

            set(admin, "reporter.period", "7");
            awaitCalls("period 7");
            set(admin, "metric.reporters", JmxReporter.class.getName());
            awaitCalls("closed");
        }
        assertThat(List.of(leaders, active)).noneMatch(JMX::isRegistered);
    }

    @Test
    void aQuotaCallbackDecidesAndLearnsTheMetadata() throws Exception {
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .config("client.quota.callback.class", Teams.class.getName())
                .start()) {
            createAsTeam(cluster, "orders");
            assertThatThrownBy(() -> createAsTeam(cluster, "more"))
                    .hasCauseInstanceOf(ThrottlingQuotaExceededException.class);
            awaitCalls("orders");

            try (var producer = Clients.producer(cluster.bootstrapServers(), Map.of("client.id", "team-1"))) {
                eventually().until(() -> {
                    producer.send(new ProducerRecord<>("orders", "x".repeat(55_000)))
                            .get();
                    return producer.metrics().values().stream()
                            .anyMatch(metric -> metric.metricName().name().equals("produce-throttle-time-max")
                                    && (double) metric.metricValue() > 0);
                });
            }

            var alice = new org.apache.kafka.common.quota.ClientQuotaEntity(Map.of("user", "alice"));
            for (Double rate : Arrays.asList(5.0, null)) {
                var change = new ClientQuotaAlteration.Op("consumer_byte_rate", rate);
                Clients.admin(cluster)
                        .alterClientQuotas(List.of(new ClientQuotaAlteration(alice, List.of(change))))
                        .all()
                        .get();
                awaitCalls("FETCH alice " + rate);
            }
        }
        assertThat(CALLS).contains("closed");
    }

    @ParameterizedTest
    @CsvSource({
        "client.quota.callback.class, no.Such, the class no.Such is missing; add its jar to",
        "client.quota.callback.class, java.lang.String, does not implement"
    })
    void aQuotaCallbackThatCannotLoadStopsTheStart(String setting, String className, String reason) {
        assertThatThrownBy(() -> HighwaterTestCluster.builder()
                        .config(setting, className)
                        .start()
                        .close())
                .hasMessageContainingAll(setting, reason);
    }

    private static void createAsTeam(HighwaterTestCluster cluster, String topic) throws Exception {
        try (Admin admin =
                Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers(), "client.id", "team-" + topic))) {
            admin.createTopics(
                            List.of(new NewTopic(topic, 1, (short) 1)),
                            new CreateTopicsOptions().retryOnQuotaViolation(false))
                    .all()
                    .get();
        }
    }

    private static void set(Admin admin, String name, String value) throws Exception {
        AlterConfigOp change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
    }

    private static void awaitCalls(String... calls) {
        eventually().untilAsserted(() -> assertThat(CALLS).contains(calls));
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1));
    }
}
