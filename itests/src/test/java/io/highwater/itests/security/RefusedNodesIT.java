package io.highwater.itests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.rig.RawRequests;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.BrokerHeartbeatRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When one node refuses another, both logs say why. */
@Tag("long")
class RefusedNodesIT {
    private static final String ACLS = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void votersThatAreNoSuperUsersNameTheSetting(boolean allowsEveryone) {
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                        .nodes(2, Program.HIGHWATER)
                        .settings(
                                ACLS,
                                "highwater.cluster.id=" + ProcessCluster.CLUSTER_ID,
                                "allow.everyone.if.no.acl.found=" + allowsEveryone)
                        .build();
                InJvmNode second = new InJvmNode(cluster.node(2))) {
            cluster.node(1).start("--format");
            second.formatAndStart(null, Map.of());

            for (Supplier<String> log : List.<Supplier<String>>of(cluster.node(1)::console, second::log)) {
                awaitWarning(log, "refused Vote of User:ANONYMOUS .*super.users");
                awaitWarning(log, "the controller at .* refuses Vote.*super.users");
                assertThat(log.get()).doesNotContain("AuthorizerNotReadyException", "Unexpected error");
            }
            var heartbeat = new BrokerHeartbeatRequest.Builder(new BrokerHeartbeatRequestData()).build();
            assertThat(RawRequests.ask(
                                    cluster.node(1).address(ProcessCluster.CONTROLLER),
                                    heartbeat,
                                    AbstractResponse.class)
                            .errorCounts())
                    .as("a broker gets a retriable error")
                    .containsOnlyKeys(Errors.NOT_CONTROLLER);
        }
    }

    @Test
    void aBrokerThatTheControllerDoesNotAuthorizeEndsWithTheReason() {
        String ofRefused = "the controller at .* lacks CLUSTER_ACTION";
        try (ProcessCluster cluster = withLogins();
                InJvmNode host = new InJvmNode(cluster.node(1))) {
            host.start();
            host.awaitServing();
            NodeProcess guest = cluster.addBroker();
            guest.addSettings(login("controller", "guest", "secret"));

            guest.start();

            awaitWarning(guest::console, ofRefused);
            await().untilAsserted(
                            () -> assertThat(host.log()).containsPattern("of User:guest .* lacks CLUSTER_ACTION"));
            assertThat(guest.awaitExitCode()).isOne();
            assertThat(guest.console()).containsPattern("highwater: .*" + ofRefused);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "controller, wrong, Invalid username or password, the controller at .*Invalid username or password",
        "inside, secret, Fetch of User:guest .* lacks CLUSTER_ACTION, broker 1 refuses Fetch.* lacks CLUSTER_ACTION",
        "inside, wrong, Invalid username or password, broker 1.*Invalid username or password"
    })
    void aBrokerWithAWrongLoginLearnsWhy(String listener, String password, String ofRefusing, String ofRefused)
            throws Exception {
        try (ProcessCluster cluster = withLogins();
                InJvmNode host = new InJvmNode(cluster.node(1));
                InJvmNode guest = new InJvmNode(cluster.addBroker())) {
            host.start();
            host.awaitServing();
            cluster.node(2).addSettings(login(listener, "guest", password));

            guest.start();
            if (listener.equals("inside")) {
                guest.awaitServing();
                cluster.admin()
                        .createTopics(List.of(new NewTopic("orders", Map.of(0, List.of(1, 2)))))
                        .all()
                        .get();
            }

            awaitWarning(guest::log, ofRefused);
            await().untilAsserted(() -> assertThat(host.log()).containsPattern(ofRefusing));
        }
    }

    private ProcessCluster withLogins() {
        return ProcessCluster.in(directory)
                .listeners("PLAINTEXT", "INSIDE")
                .settings(ACLS, login("controller", "node", "secret"), login("inside", "node", "secret"), """
                    listener.security.protocol.map=PLAINTEXT:PLAINTEXT,INSIDE:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
                    inter.broker.listener.name=INSIDE
                    sasl.enabled.mechanisms=PLAIN
                    sasl.mechanism.inter.broker.protocol=PLAIN
                    sasl.mechanism.controller.protocol=PLAIN
                    super.users=User:node;User:ANONYMOUS
                    highwater.cluster.id=%s
                    """.formatted(
                                ProcessCluster.CLUSTER_ID))
                .build();
    }

    private static String login(String listener, String user, String password) {
        return "listener.name." + listener + ".plain.sasl.jaas.config="
                + "org.apache.kafka.common.security.plain.PlainLoginModule required username=" + user + " password="
                + password + " user_node=secret user_guest=secret;";
    }

    private static void awaitWarning(Supplier<String> log, String pattern) {
        await().untilAsserted(() -> assertThat(log.get()).containsPattern("WARN .*" + pattern));
    }
}
