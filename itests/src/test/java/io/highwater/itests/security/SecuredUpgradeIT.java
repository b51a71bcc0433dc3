package io.highwater.itests.security;

import static io.highwater.itests.security.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.security.HttpLogins;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A cluster with the settings of docs/operate/security.md is upgraded from the release in
 * {@code -Dhighwater.upgrade.from}, by the steps of docs/operate/upgrading.md and the changelog.
 */
@Tag("upgrade")
class SecuredUpgradeIT {
    private static final String SCRAM_LOGIN = "org.apache.kafka.common.security.scram.ScramLoginModule required"
            + " username=\"admin\" password=\"secret\";";
    private static final String TOKEN = "for-prometheus";

    enum Acls {
        NONE,
        STRICT,
        ALLOW_EVERYONE
    }

    @TempDir
    Path directory;

    private final Map<String, String> client = new HashMap<>();
    private ProcessCluster cluster;
    private HttpClient http;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"BROKERS, STRICT", "BROKERS, ALLOW_EVERYONE", "CLIENTS, NONE"})
    void clientsAndPrometheusNoticeNothingAndStrangersAreShutOut(String interBrokerListener, Acls acls)
            throws Exception {
        startRelease(interBrokerListener, acls, Files.writeString(directory.resolve("metrics-token"), TOKEN + "\n"));
        // With strict ACLs, Prometheus has always needed a login.
        String scraper = acls == Acls.STRICT ? HttpLogins.header("admin", "secret") : "Bearer " + TOKEN;
        try (SteadyClients clients = new SteadyClients(cluster.admin(), cluster.servers(), client)) {
            clients.awaitProgress();

            assertScraped(scraper);

            for (NodeProcess node : cluster.nodes()) {
                upgrade(node);

                clients.awaitProgress();
                assertScraped(scraper);
                assertThat(status(node, "/metrics", "")).isEqualTo(401);
                assertThat(status(node, "/api/cluster", "")).isEqualTo(401);
            }

            eventually()
                    .untilAsserted(() -> assertThat(ask("why", "--json").out()).contains("\"gaps\":[]"));
            clients.endAndCheck();
        }
    }

    private void upgrade(NodeProcess node) throws IOException {
        assertPasses(ask("can-stop", "" + node.id(), "--wait", "300"));
        node.stop();
        node.install(Program.HIGHWATER);
        assertPasses(doctor(node));
        node.start();
        node.awaitServing();
        eventually().until(() -> status(node, "/readyz/in-sync", "") == 200);
        eventually().untilAsserted(() -> assertPasses(ask("why")));
    }

    private void assertScraped(String authorization) throws Exception {
        for (NodeProcess node : cluster.nodes()) {
            assertThat(status(node, "/metrics", authorization))
                    .as("node %d", node.id())
                    .isEqualTo(200);
        }
    }

    private static void assertPasses(CommandRun run) {
        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
    }

    private static CommandRun doctor(NodeProcess node) {
        return CommandRun.of("doctor", "-c", node.settingsFile().toString());
    }

    private CommandRun ask(String... words) throws IOException {
        Path file = Files.write(
                directory.resolve("admin.properties"),
                client.entrySet().stream().map(Object::toString).toList());
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--bootstrap-server", cluster.servers(), "--command-config", file.toString()));
        return CommandRun.of(all.toArray(String[]::new));
    }

    private int status(NodeProcess node, String path, String authorization) throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create("https://" + node.address(ProcessCluster.HTTP) + path));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    private void startRelease(String interBrokerListener, Acls acls, Path token) {
        Path jars = Path.of(System.getProperty("highwater.upgrade.from", ""), "console/target/dist/lib");
        TestCertificate broker = new TestCertificates(directory).issue("broker");
        client.putAll(broker.trustSettings());
        client.putAll(Map.of("security.protocol", "SASL_SSL", "sasl.mechanism", "SCRAM-SHA-512"));
        client.put("sasl.jaas.config", SCRAM_LOGIN);
        ProcessCluster.Builder plan = ProcessCluster.in(directory)
                .nodes(3, Program.HIGHWATER)
                .release(jars + "/*")
                .listeners("CLIENTS", "BROKERS")
                .http()
                .settings("highwater.cluster.id=" + ProcessCluster.CLUSTER_ID, """
                        listener.security.protocol.map=CLIENTS:SASL_SSL,CONTROLLER:SSL,BROKERS:SSL
                        inter.broker.listener.name=%s
                        listener.name.brokers.ssl.client.auth=required
                        listener.name.controller.ssl.client.auth=required
                        sasl.enabled.mechanisms=SCRAM-SHA-512
                        sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
                        listener.name.clients.scram-sha-512.sasl.jaas.config=%s
                        super.users=User:admin;User:broker
                        ssl.principal.mapping.rules=RULE:^CN=([^,]+).*$/$1/,DEFAULT
                        allow.everyone.if.no.acl.found=%s
                        default.replication.factor=3
                        min.insync.replicas=2
                        offsets.topic.num.partitions=3
                        transaction.state.log.num.partitions=3
                        """.formatted(
                                interBrokerListener, SCRAM_LOGIN, acls == Acls.ALLOW_EVERYONE));
        if (acls != Acls.NONE) {
            plan.settings("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        }
        cluster = new ProcessCluster(plan) {
            @Override
            protected Map<String, Object> adminSettings() {
                return asAdmin();
            }
        };
        assertThat(jars)
                .as("-Dhighwater.upgrade.from must be the absolute path of a built checkout")
                .isAbsolute()
                .isDirectory();
        for (NodeProcess node : cluster.nodes()) {
            node.addSettings(broker.pemSettings());
            node.addSettings("highwater.http.metrics.token.file=" + token);
            node.format("--no-initial-controllers", "--add-scram", "SCRAM-SHA-512=[name=admin,password=secret]");
        }
        cluster.start();
        DefaultSslEngineFactory tls = new DefaultSslEngineFactory();
        tls.configure(new AdminClientConfig(asAdmin()).values());
        http = HttpClient.newBuilder()
                .sslContext(tls.sslContext())
                .version(HttpClient.Version.HTTP_1_1)
                .build();
    }

    private Map<String, Object> asAdmin() {
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("bootstrap.servers", cluster.servers());
        return settings;
    }
}
