package io.highwater.itests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The nodes' own password changes. Brokers log in to each other with SCRAM, and to controllers with PLAIN. */
@Tag("long")
class PasswordChangeIT {
    private static final ScramMechanism SCRAM = ScramMechanism.SCRAM_SHA_256;

    @TempDir
    Path directory;

    private ProcessCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    @Tag("soak")
    void theStepsOfTheManualCostNoClientAnError() throws Exception {
        start(3, 3);
        try (SteadyClients clients = new SteadyClients(cluster.admin(), cluster.servers(), Map.of())) {
            clients.awaitProgress();

            alter(user("new", "of-new"));
            restartInTurn(clients, logins("old", "old", "new"));
            restartInTurn(clients, logins("new", "old", "new"));
            alter(new UserScramCredentialDeletion("old", SCRAM));
            restartInTurn(clients, logins("new", "new"));

            clients.endAndCheck();
        }
        cluster.nodes()
                .forEach(node -> assertThat(node.console()).doesNotContain("its login failed", "refuses the login"));
    }

    @Test
    void aPasswordThatWasChangedInPlaceIsNamed() throws Exception {
        // can-stop speaks only of followers that are still in sync.
        start(2, 1, "replica.lag.time.max.ms=3600000", "highwater.isr.disconnect.grace.ms=-1");
        alter(user("old", "changed"));
        cluster.admin()
                .createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1, 2)))))
                .all()
                .get();

        await().untilAsserted(() -> assertThat(run("why").out()).contains("Broker 2 cannot log in to broker 1"));
        assertThat(run("can-stop", "1").out())
                .contains("it runs, but refuses the login of broker")
                .doesNotContain("does not answer");
    }

    private void start(int nodes, int controllers, String... more) throws Exception {
        cluster = ProcessCluster.in(directory)
                .nodes(Collections.nCopies(nodes, Program.HIGHWATER), controllers)
                .listeners("PLAINTEXT", "INSIDE")
                .http()
                .settings(more)
                .settings(logins("old", "old"), "highwater.cluster.id=" + ProcessCluster.CLUSTER_ID, """
                        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,INSIDE:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
                        inter.broker.listener.name=INSIDE
                        sasl.enabled.mechanisms=SCRAM-SHA-256
                        sasl.mechanism.inter.broker.protocol=SCRAM-SHA-256
                        listener.name.controller.sasl.enabled.mechanisms=PLAIN
                        sasl.mechanism.controller.protocol=PLAIN
                        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
                        highwater.http.login.required=false
                        broker.heartbeat.interval.ms=200
                        default.replication.factor=3
                        min.insync.replicas=2
                        offsets.topic.num.partitions=1
                        transaction.state.log.num.partitions=1
                        group.initial.rebalance.delay.ms=0
                        """)
                .build();
        for (NodeProcess node : cluster.nodes().subList(0, controllers)) {
            node.format("--no-initial-controllers", "--add-scram", "SCRAM-SHA-256=[name=old,password=of-old]");
        }
        cluster.start();
    }

    private void restartInTurn(SteadyClients clients, String settings) {
        for (NodeProcess node : cluster.nodes()) {
            await().until(() -> run("can-stop", "" + node.id()).exitCode() == 0);
            node.stop();
            node.addSettings(settings);
            node.start();
            node.awaitServing();
            clients.awaitProgress();
        }
    }

    /** The node logs in as one user, and admits some. The test's clients are anonymous. */
    private static String logins(String own, String... admitted) {
        String login = " required username=" + own + " password=of-" + own;
        StringBuilder users = new StringBuilder();
        for (String user : admitted) {
            users.append(" user_").append(user).append("=of-").append(user);
        }
        return """
                listener.name.inside.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule%s;
                listener.name.controller.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule%s;
                super.users=User:ANONYMOUS;User:%s
                """.formatted(login, login + users, String.join(";User:", admitted));
    }

    private static UserScramCredentialAlteration user(String name, String password) {
        return new UserScramCredentialUpsertion(name, new ScramCredentialInfo(SCRAM, 4096), password);
    }

    private void alter(UserScramCredentialAlteration change) throws Exception {
        cluster.admin().alterUserScramCredentials(List.of(change)).all().get();
    }

    private CommandRun run(String... words) {
        return CommandRun.of((String.join(" ", words) + " --bootstrap-server " + cluster.servers()).split(" "));
    }
}
