package io.highwater.itests.security;

import static org.awaitility.Awaitility.await;

import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.core.ConditionFactory;

/**
 * Nodes that are brokers and controllers, with ACLs and a listener for each security protocol. Brokers log in to each
 * other with SCRAM over TLS, and to controllers with their certificate.
 */
final class SecuredCluster extends ProcessCluster {
    /** The name of each listener for clients is that of its protocol. */
    private static final List<String> LISTENERS = List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");

    private static final String LOGIN_MODULES = "org.apache.kafka.common.security.";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final TestCertificate broker;
    private final TestCertificate superUser;
    private final InJvmNode single = new InJvmNode(node(1));

    /**
     * Formats the directories of the nodes, with Kafka's own tool, and starts all nodes. A single node of Highwater logs
     * in to nobody, so it formats itself, and it runs in this JVM.
     */
    SecuredCluster(Path directory, TestCertificates certificates, int size, Program program) throws IOException {
        super(in(directory)
                .nodes(size, program)
                .listeners(LISTENERS.toArray(String[]::new))
                .timeout(TIMEOUT));
        broker = certificates.issue("broker");
        superUser = certificates.issue("admin");
        nodes().forEach(node -> node.addSettings(settings(size)));
        if (size == 1 && program == Program.HIGHWATER) {
            single.start();
            closeIfFails(single::awaitServing);
            return;
        }
        for (NodeProcess node : nodes()) {
            node.install(Program.KAFKA);
            node.format("--add-scram", "SCRAM-SHA-512=[name=broker,password=" + password("broker") + "]");
            node.install(program);
        }
        start();
    }

    @Override
    public void close() {
        super.close();
        single.close();
    }

    /** For the super user {@code admin}. */
    @Override
    protected Map<String, Object> adminSettings() {
        Map<String, Object> settings = new HashMap<>(super.adminSettings());
        settings.putAll(superUser.pemSettings());
        settings.putAll(Map.of("bootstrap.servers", servers("SSL"), "security.protocol", "SSL"));
        return settings;
    }

    /** The certificate of all brokers. */
    TestCertificate certificate() {
        return broker;
    }

    /** Ends the node with a controlled shutdown, and starts the program on its directories. */
    void restart(int id, Program program) {
        node(id).stop();
        node(id).install(program);
        node(id).start();
    }

    /** Waits until all nodes are brokers and all replicas are in sync. */
    void awaitAllInSync() {
        awaitBrokers(admin());
        eventually()
                .ignoreExceptions()
                .until(() -> replicas().stream()
                        .allMatch(one -> one.isr().size() == one.replicas().size()));
    }

    static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(50));
    }

    private Collection<TopicPartitionInfo> replicas() throws Exception {
        List<TopicPartitionInfo> partitions = new ArrayList<>();
        for (TopicDescription topic : admin().describeTopics(
                        admin().listTopics().names().get())
                .allTopicNames()
                .get()
                .values()) {
            partitions.addAll(topic.partitions());
        }
        return partitions;
    }

    /** The password of a user, for all mechanisms. */
    static String password(String user) {
        return user + "-secret";
    }

    private Map<String, String> settings(int size) {
        Map<String, String> settings = new HashMap<>(broker.pemSettings());
        settings.put(
                "listener.security.protocol.map",
                LISTENERS.stream().map(one -> one + ":" + one).collect(Collectors.joining(",")) + ",CONTROLLER:SSL");

        settings.put("listener.name.controller.ssl.client.auth", "required");
        settings.put("listener.name.ssl.ssl.client.auth", "requested");
        settings.put("ssl.principal.mapping.rules", "RULE:^CN=([a-z]+)$/$1/");
        settings.put("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:broker;User:admin");

        settings.put("inter.broker.listener.name", "SASL_SSL");
        settings.put("sasl.mechanism.inter.broker.protocol", "SCRAM-SHA-512");
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER");
        for (String listener : List.of("sasl_plaintext", "sasl_ssl")) {
            String prefix = "listener.name." + listener + ".";
            settings.put(
                    prefix + "plain.sasl.jaas.config",
                    LOGIN_MODULES + "plain.PlainLoginModule required user_alice=\"" + password("alice")
                            + "\" user_bob=\"" + password("bob") + "\";");
            settings.put(prefix + "scram-sha-256.sasl.jaas.config", LOGIN_MODULES + "scram.ScramLoginModule required;");
            settings.put(
                    prefix + "scram-sha-512.sasl.jaas.config",
                    LOGIN_MODULES + "scram.ScramLoginModule required username=\"broker\" password=\""
                            + password("broker") + "\";");
            settings.put(
                    prefix + "oauthbearer.sasl.jaas.config",
                    LOGIN_MODULES + "oauthbearer.OAuthBearerLoginModule required"
                            + " unsecuredLoginStringClaim_sub=\"broker\";");
        }

        String copies = "" + size;
        settings.put("default.replication.factor", copies);
        settings.put("min.insync.replicas", size > 1 ? "2" : "1");
        settings.put("offsets.topic.replication.factor", copies);
        settings.put("offsets.topic.num.partitions", "3");
        settings.put("transaction.state.log.replication.factor", copies);
        settings.put("transaction.state.log.num.partitions", "3");
        settings.put("transaction.state.log.min.isr", size > 1 ? "2" : "1");
        settings.put("share.coordinator.state.topic.replication.factor", copies);
        settings.put("share.coordinator.state.topic.num.partitions", "3");
        settings.put("group.share.min.heartbeat.interval.ms", "200");
        settings.put("group.share.heartbeat.interval.ms", "200");
        settings.put("group.initial.rebalance.delay.ms", "0");
        return settings;
    }
}
