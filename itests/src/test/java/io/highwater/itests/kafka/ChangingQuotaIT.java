package io.highwater.itests.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.quota.ClientQuotaCallback;
import org.apache.kafka.server.quota.ClientQuotaEntity;
import org.apache.kafka.server.quota.ClientQuotaType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka passes this too: see {@link Program#TESTED}. */
@Tag("long")
class ChangingQuotaIT {
    /** All clients share one rate, which is low once the file of the setting "low.file" exists. */
    public static final class OneGroup implements ClientQuotaCallback {
        private volatile Path low;

        @Override
        public Map<String, String> quotaMetricTags(ClientQuotaType type, KafkaPrincipal principal, String clientId) {
            return Map.of("group", "all");
        }

        @Override
        public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
            return quotaResetRequired(type) ? 8_000 : 1e12;
        }

        @Override
        public boolean quotaResetRequired(ClientQuotaType type) {
            return type == ClientQuotaType.PRODUCE && Files.exists(low);
        }

        @Override
        public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {}

        @Override
        public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {}

        @Override
        public void configure(Map<String, ?> settings) {
            low = Path.of((String) settings.get("low.file"));
        }

        @Override
        public void close() {}
    }

    /** A client's rate is low while the topic that is named after it exists. Otherwise it is high, or has no limit. */
    public static final class ByMetadata implements ClientQuotaCallback {
        private volatile Set<String> topics = Set.of();

        @Override
        public Map<String, String> quotaMetricTags(ClientQuotaType type, KafkaPrincipal principal, String clientId) {
            return Map.of("client", clientId);
        }

        @Override
        public Double quotaLimit(ClientQuotaType type, Map<String, String> tags) {
            String client = tags.getOrDefault("client", "");
            if (type == ClientQuotaType.PRODUCE && topics.contains(client)) {
                return 8_000.0;
            }
            return client.startsWith("high") ? 1e12 : (double) Long.MAX_VALUE;
        }

        @Override
        @SuppressWarnings("removal") // Kafka 4.4 still calls it
        public boolean updateClusterMetadata(Cluster cluster) {
            topics = cluster.topics();
            return true;
        }

        @Override
        public boolean quotaResetRequired(ClientQuotaType type) {
            return false;
        }

        @Override
        public void updateQuota(ClientQuotaType type, ClientQuotaEntity entity, double value) {}

        @Override
        public void removeQuota(ClientQuotaType type, ClientQuotaEntity entity) {}

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    private interface Steps {
        void run(String servers) throws Exception;
    }

    @Test
    void aProducerIsThrottledWhenACallbackLowersTheRateOfItsGroup(@TempDir Path directory) throws Exception {
        withPlugin(OneGroup.class, directory, servers -> {
            try (var producer = Clients.producer(servers, Map.of())) {
                assertThat(isWriteThrottled(producer, 20_000)).isFalse();

                Files.createFile(directory.resolve("low"));

                await().until(() -> isWriteThrottled(producer, 20_000));
            }
        });
    }

    /** The large write is the first after the change, and exceeds the burst. The small ones stay far below the rate. */
    @Test
    void theFirstWriteAfterAChangeOfTheMetadataCountsAtTheNewRate(@TempDir Path directory) throws Exception {
        withPlugin(ByMetadata.class, directory, servers -> {
            for (String client : List.of("unlimited", "high")) {
                try (var producer = Clients.producer(servers, Map.of("client.id", client));
                        Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
                    assertThat(isWriteThrottled(producer, 1)).isFalse();
                    assertThat(isWriteThrottled(producer, 1)).isFalse();
                    admin.createTopics(List.of(new NewTopic(client, 1, (short) 1)))
                            .all()
                            .get();
                    producer.send(new ProducerRecord<>(client, "it is known")).get();

                    boolean atOnce = isWriteThrottled(producer, 150_000);

                    await(client)
                            .atMost(Duration.ofSeconds(20))
                            .pollInterval(Duration.ofMillis(200))
                            .until(() -> atOnce || isWriteThrottled(producer, 1));
                }
            }
        });
    }

    private static void withPlugin(Class<?> callback, Path directory, Steps steps) throws Exception {
        Path plugin = Path.of(OneGroup.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                        .nodes(1, Program.TESTED)
                        .release(Program.TESTED.classPath() + File.pathSeparator + plugin)
                        .settings(
                                "client.quota.callback.class=" + callback.getName(),
                                "low.file=" + directory.resolve("low"))
                        .build();
                InJvmNode highwater = new InJvmNode(cluster.node(1))) {
            if (Program.TESTED == Program.KAFKA) {
                cluster.start();
            } else {
                highwater.start();
                highwater.awaitServing();
            }
            steps.run(cluster.servers());
        }
    }

    private static boolean isWriteThrottled(Producer<String, String> producer, int bytes) throws Exception {
        producer.send(new ProducerRecord<>("orders", "x".repeat(bytes))).get();
        return producer.metrics().values().stream()
                .anyMatch(metric -> metric.metricName().name().equals("produce-throttle-time-max")
                        && (double) metric.metricValue() > 0);
    }
}
