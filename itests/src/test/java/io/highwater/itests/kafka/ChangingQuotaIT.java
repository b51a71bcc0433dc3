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
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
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

    @Test
    void aProducerIsThrottledWhenACallbackLowersTheRateOfItsGroup(@TempDir Path directory) throws Exception {
        Path plugin = Path.of(OneGroup.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                        .nodes(1, Program.TESTED)
                        .release(Program.TESTED.classPath() + File.pathSeparator + plugin)
                        .settings(
                                "client.quota.callback.class=" + OneGroup.class.getName(),
                                "low.file=" + directory.resolve("low"))
                        .build();
                InJvmNode highwater = new InJvmNode(cluster.node(1))) {
            if (Program.TESTED == Program.KAFKA) {
                cluster.start();
            } else {
                highwater.start();
                highwater.awaitServing();
            }
            try (var producer = Clients.producer(cluster.servers(), Map.of())) {
                assertThat(isWriteThrottled(producer)).isFalse();

                Files.createFile(directory.resolve("low"));

                await().until(() -> isWriteThrottled(producer));
            }
        }
    }

    private static boolean isWriteThrottled(Producer<String, String> producer) throws Exception {
        producer.send(new ProducerRecord<>("orders", "x".repeat(20_000))).get();
        return producer.metrics().values().stream()
                .anyMatch(metric -> metric.metricName().name().equals("produce-throttle-time-max")
                        && (double) metric.metricValue() > 0);
    }
}
