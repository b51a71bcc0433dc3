package io.highwater.itests.security;

import static io.highwater.itests.security.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Three controllers, and three brokers with tiered storage. Nodes show each other a certificate, and log in with OAuth
 * tokens of a short lifetime. Clients log in with such tokens, with SCRAM, or with delegation tokens.
 */
final class ExpiringCluster extends ProcessCluster {
    /** A renewal is begun at least half of this before the end, which is the longest pause that a node may have. */
    static final Duration LIFETIME = Duration.ofSeconds(30);

    static final String SCRAM = "SCRAM-SHA-256";

    private static final int SIZE = 3;
    private static final String SCRAM_LOGIN = "org.apache.kafka.common.security.scram.ScramLoginModule required";
    private static final String OAUTH_LOGIN =
            "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"
                    + " unsecuredLoginStringClaim_sub=owner unsecuredLoginLifetimeSeconds=\"" + LIFETIME.toSeconds()
                    + "\";";
    private static final Map<String, String> OAUTH_RENEWAL = Map.of(
            "sasl.login.refresh.window.factor", "0.5",
            "sasl.login.refresh.window.jitter", "0",
            "sasl.login.refresh.min.period.seconds", "0",
            "sasl.login.refresh.buffer.seconds", "0");

    private final Path directory;
    private final Path trustedByClients;

    /** Starts nothing. Before the start, the nodes need {@link #trust} and {@link #show}. */
    ExpiringCluster(Path directory, ExpiringBucket bucket, Path trustedByClients) {
        super(in(directory)
                .nodes(SIZE, Program.HIGHWATER)
                .listeners("CLIENTS", "BROKERS")
                .javaOptions(bucket.javaOptions())
                .settings("highwater.cluster.id=" + CLUSTER_ID, """
                        listener.security.protocol.map=CLIENTS:SASL_SSL,BROKERS:SASL_SSL,CONTROLLER:SASL_SSL
                        ssl.keystore.type=PEM
                        ssl.keystore.location=../shown.pem
                        ssl.truststore.type=PEM
                        ssl.truststore.location=../trusted.pem
                        listener.name.brokers.ssl.client.auth=required
                        listener.name.controller.ssl.client.auth=required
                        sasl.enabled.mechanisms=OAUTHBEARER
                        sasl.mechanism.inter.broker.protocol=OAUTHBEARER
                        sasl.mechanism.controller.protocol=OAUTHBEARER
                        listener.name.clients.sasl.enabled.mechanisms=OAUTHBEARER,SCRAM-SHA-256
                        listener.name.clients.scram-sha-256.sasl.jaas.config=%1$s;
                        listener.name.clients.oauthbearer.sasl.jaas.config=%2$s
                        listener.name.brokers.oauthbearer.sasl.jaas.config=%2$s
                        listener.name.controller.oauthbearer.sasl.jaas.config=%2$s
                        delegation.token.secret.key=test-only
                        delegation.token.expiry.check.interval.ms=500
                        default.replication.factor=3
                        min.insync.replicas=2
                        offsets.topic.num.partitions=1
                        transaction.state.log.num.partitions=1
                        group.initial.rebalance.delay.ms=0
                        broker.heartbeat.interval.ms=500
                        """.formatted(SCRAM_LOGIN, OAUTH_LOGIN)));
        this.directory = directory;
        this.trustedByClients = trustedByClients;
        for (NodeProcess node : nodes()) {
            node.addSettings("process.roles=controller", "listeners=CONTROLLER://" + node.address(CONTROLLER));
        }
        for (int i = 0; i < SIZE; i++) {
            addBroker()
                    .addSettings(
                            "remote.log.manager.task.interval.ms=500",
                            "rlmm.config.remote.log.metadata.topic.num.partitions=1");
        }
        for (NodeProcess node : nodes()) {
            node.addSettings("inter.broker.listener.name=BROKERS", "highwater.tiered.store=" + bucket.address());
            node.addSettings(OAUTH_RENEWAL);
        }
    }

    void startAll() {
        nodes().subList(0, SIZE).forEach(NodeProcess::format);
        launch();
        nodes().forEach(NodeProcess::awaitServing);
        eventually().until(() -> admin().describeCluster().nodes().get().size() == SIZE);
    }

    String brokers() {
        return nodes().stream().skip(SIZE).map(NodeProcess::address).collect(Collectors.joining(","));
    }

    /** Replaces the authorities of all nodes. */
    void trust(String pem) throws IOException {
        replace("trusted.pem", pem);
    }

    /** Replaces the key and the certificate of all nodes. */
    void show(Path pem) throws IOException {
        replace("shown.pem", Files.readString(pem));
    }

    /** Waits until each listener has loaded its stores so many times with the certificate that ends then. */
    void awaitLoaded(Instant end, int times) {
        for (NodeProcess node : nodes()) {
            List<String> users = node.id() <= SIZE
                    ? List.of("(?<!for )listener CONTROLLER")
                    : List.of("listener CLIENTS", "(?<!for )listener BROKERS", "client for listener CONTROLLER");
            for (String user : users) {
                Pattern line = Pattern.compile(user + " has new certificates: CN=node until " + end);
                eventually()
                        .untilAsserted(
                                () -> assertThat(line.matcher(node.console()).results())
                                        .as(node.console())
                                        .hasSize(times));
            }
        }
    }

    Map<String, String> withOauth() {
        Map<String, String> settings = client("OAUTHBEARER", OAUTH_LOGIN);
        settings.putAll(OAUTH_RENEWAL);
        return settings;
    }

    Map<String, String> withScram(String user, String password, boolean isToken) {
        return client(
                SCRAM,
                "%s username=\"%s\" password=\"%s\" tokenauth=%s;".formatted(SCRAM_LOGIN, user, password, isToken));
    }

    @Override
    protected Map<String, Object> adminSettings() {
        return new HashMap<>(withOauth());
    }

    private Map<String, String> client(String mechanism, String login) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                brokers(),
                "security.protocol",
                "SASL_SSL",
                "ssl.truststore.type",
                "PEM",
                "ssl.truststore.location",
                trustedByClients.toString(),
                "sasl.mechanism",
                mechanism,
                "sasl.jaas.config",
                login));
    }

    private void replace(String name, String content) throws IOException {
        Path next = Files.writeString(directory.resolve("next.pem"), content);
        Files.move(next, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
