package io.highwater.itests.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.LaunchedCluster;
import io.highwater.itests.rig.Ports;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus' jmx_exporter, as an agent in the broker's process. */
@Tag("long")
class JmxExporterIT {
    @Test
    void itFindsKafkasMBeans(@TempDir Path directory) throws Exception {
        // Copies, because the options of a JVM cannot have the spaces that the path of a checkout may have.
        Path jar = Files.copy(Path.of("target/jmx_prometheus_javaagent.jar"), directory.resolve("agent.jar"));
        String address = "127.0.0.1:" + Ports.free(1).get(0);
        Path rules = Files.copy(Path.of("src/test/resources/jmx-exporter.yml"), directory.resolve("rules.yml"));
        try (LaunchedCluster cluster =
                new LaunchedCluster(directory, 1, "-javaagent:" + jar + "=" + address + ":" + rules)) {
            cluster.up();

            Clients.writeNumbered(cluster.address(1), "orders", 0, 5, Map.of());

            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(scrape(address))
                            .contains(
                                    "\nkafka_server_kafkaserver_brokerstate 3.0\n",
                                    "\nkafka_server_replicamanager_underreplicatedpartitions 0.0\n",
                                    "\nkafka_server_replicamanager_atminisrpartitioncount 1.0\n",
                                    "\nkafka_server_replicamanager_isrshrinks_total 0.0\n",
                                    "\nkafka_controller_kafkacontroller_activecontrollercount 1.0\n",
                                    "\nkafka_server_raftmetrics_current_leader 1.0\n",
                                    "\nkafka_server_brokertopicmetrics_messagesin_total{topic=\"orders\"} 5.0\n",
                                    "\nkafka_log_log_logendoffset{partition=\"0\",topic=\"orders\"} 5.0\n",
                                    "\nkafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent ",
                                    "\nkafka_network_requestmetrics_totaltimems{quantile=\"0.99\",request=\"Produce\"} ",
                                    "\nkafka_server_socket_server_metrics_connection_count{listener=\"PLAINTEXT\"} "));
        }
    }

    private static String scrape(String address) throws IOException {
        try (InputStream in =
                URI.create("http://" + address + "/metrics").toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
