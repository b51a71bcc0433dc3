package io.highwater.itests.security;

import static io.highwater.itests.security.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.provider.DirectoryConfigProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes with mutual TLS between brokers, to the controller and over HTTP get another certificate authority. */
@Tag("long")
class AuthorityChangeIT {
    /** Matches one line for each listener and change, on a broker as on a controller. */
    private static final Pattern RENEWED =
            Pattern.compile("((?<!for )listener BROKERS|listener CONTROLLER) has new certificates");

    @TempDir
    private Path directory;

    /** @param isProvided whether the files are read by a config provider, as in the chart */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatKeepsRunningFollowsOnEveryConnectionAndNamesARefusal(boolean isProvided) throws Exception {
        TestCertificates old = new TestCertificates(Files.createDirectory(directory.resolve("old")));
        TestCertificates next = new TestCertificates(Files.createDirectory(directory.resolve("next")));
        TestCertificate own = old.issue("broker");
        String nextAuthority = Files.readString(next.authority());
        try (ProcessCluster cluster = twoNodes(isProvided ? provided(own) : own.pemSettings())) {
            cluster.start();

            replace(own.trusted(), Files.readString(own.trusted()) + nextAuthority);
            awaitRenewals(cluster, 1);
            replace(own.pem(), Files.readString(next.issue("broker").pem()));
            awaitRenewals(cluster, 2);
            replace(own.trusted(), nextAuthority);
            awaitRenewals(cluster, 3);
            cluster.node(1).stop();
            cluster.node(1).start();
            cluster.node(1).awaitServing();
            cluster.awaitBrokers(cluster.admin());

            NewTopic topic =
                    new NewTopic("orders", Map.of(0, List.of(1, 2))).configs(Map.of("min.insync.replicas", "2"));
            cluster.admin().createTopics(List.of(topic)).all().get();
            Clients.write(cluster.servers(), List.of(new ProducerRecord<>("orders", "paid")), Map.of("acks", "all"));

            replace(own.pem(), "damaged");
            eventually()
                    .untilAsserted(() -> assertThat(whyOf(cluster.node(2), next))
                            .contains("has refused the renewal of the certificates of listener")
                            .contains("3 more findings, on brokers 1 and 2"));
        }
    }

    private static Map<String, String> provided(TestCertificate own) {
        String variable = "${dir:" + own.pem().getParent() + ":%s}";
        return Map.of(
                "config.providers", "dir",
                "config.providers.dir.class", DirectoryConfigProvider.class.getName(),
                "ssl.keystore.type", "PEM",
                "ssl.keystore.key", variable.formatted(own.pem().getFileName()),
                "ssl.keystore.certificate.chain", variable.formatted(own.pem().getFileName()),
                "ssl.truststore.type", "PEM",
                "ssl.truststore.certificates", variable.formatted(own.trusted().getFileName()));
    }

    private ProcessCluster twoNodes(Map<String, String> stores) {
        ProcessCluster cluster = ProcessCluster.in(directory)
                .nodes(List.of(Program.HIGHWATER, Program.HIGHWATER), 1)
                .listeners("PLAINTEXT", "BROKERS")
                .http()
                .settings(
                        "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,BROKERS:SSL,CONTROLLER:SSL",
                        "inter.broker.listener.name=BROKERS",
                        "highwater.cluster.id=" + ProcessCluster.CLUSTER_ID,
                        "ssl.client.auth=required")
                .build();
        cluster.nodes().forEach(node -> node.addSettings(stores));
        return cluster;
    }

    private void replace(Path file, String content) throws IOException {
        Files.move(Files.writeString(directory.resolve("next.pem"), content), file, StandardCopyOption.ATOMIC_MOVE);
    }

    private static void awaitRenewals(ProcessCluster cluster, int count) {
        for (NodeProcess node : cluster.nodes()) {
            eventually()
                    .untilAsserted(() -> assertThat(
                                    RENEWED.matcher(node.console()).results().count())
                            .as(node.console())
                            .isEqualTo(2L * count));
        }
    }

    private String whyOf(NodeProcess node, TestCertificates authority) throws IOException {
        Path settings = Files.writeString(
                directory.resolve("client.properties"),
                "ssl.truststore.type=PEM\nssl.truststore.location="
                        + authority.authority().toString().replace("\\", "\\\\") + "\n");
        String url = "https://" + node.address(ProcessCluster.HTTP);
        CommandRun run = CommandRun.of("why", "--url", url, "--command-config", settings.toString());
        return run.out() + run.err();
    }
}
