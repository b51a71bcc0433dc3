package io.highwater.itests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who gets {@code /api/history}, for which requests, and when it has a mark. */
@Tag("long")
class HistoryIT {
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=broker password=broker";

    @Test
    @Tag("portable")
    @HighwaterCluster(
            config = {
                "highwater.http.port=0",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:ANONYMOUS;User:broker",
                "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
                "sasl.enabled.mechanisms=PLAIN",
                "sasl.mechanism.inter.broker.protocol=PLAIN",
                "listener.name.plaintext.plain.sasl.jaas.config=" + LOGIN
                        + " user_broker=broker user_viewer=viewer user_reader=reader;"
            })
    void thePastNeedsTheSameRightAsThePresent(HighwaterTestCluster cluster) throws Exception {
        try (Admin admin = Admin.create(Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                LOGIN + ";"))) {
            admin.createTopics(List.of(new NewTopic("t", 1, (short) 1))).all().get();
            admin.createAcls(List.of(
                            describe("reader", ResourceType.TOPIC, "t"),
                            describe("reader", ResourceType.GROUP, "g"),
                            describe("viewer", ResourceType.CLUSTER, "kafka-cluster"),
                            describe("viewer", ResourceType.GROUP, "g"),
                            describe("viewer", ResourceType.TOPIC, "t")))
                    .all()
                    .get();
        }
        TestBroker broker = cluster.broker(1);
        Awaitility.await().until(() -> status(broker, "viewer", "topics/t") == 200);

        for (String path : List.of("cluster", "usage", "groups", "history", "history?topic=t", "history?group=g")) {
            assertThat(Stream.of("viewer", "reader", "stranger").map(user -> status(broker, user, path)))
                    .as(path)
                    .containsExactly(200, 403, 401);
        }
        assertThat(status(broker, "viewer", "history?topic=hidden")).isEqualTo(403);
        assertThat(status(broker, "viewer", "history?group=hidden")).isEqualTo(403);
        assertThat(status(broker, "broker", "history?topic=none")).isEqualTo(404);
        assertThat(status(broker, "viewer", "history?topic=t&group=g")).isEqualTo(400);
    }

    /** The first point of the charts takes a whole step. */
    @Test
    @HighwaterCluster(brokers = 3, config = "highwater.http.port=0")
    void theElectionOfAControllerIsMarkedAsSoonAsItHasFencedTheFormerOne(HighwaterTestCluster cluster) {
        TestBroker former = cluster.controller();
        TestBroker other = cluster.broker(former.id() % 3 + 1);
        Http.awaitJson(
                other, "/api/history", each -> !Http.objects(each, "points").isEmpty());

        former.kill();

        JsonObject history =
                Http.awaitJson(other, "/api/history", each -> kinds(each).contains("FENCED"));
        assertThat(kinds(history)).containsSubsequence("CONTROLLER", "FENCED");
    }

    private static List<String> kinds(JsonObject history) {
        return Http.objects(history, "marks").stream()
                .map(each -> each.getString("kind"))
                .toList();
    }

    private static AclBinding describe(String user, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW));
    }

    private static int status(TestBroker broker, String user, String path) {
        String login = Base64.getEncoder().encodeToString((user + ":" + user).getBytes(StandardCharsets.UTF_8));
        return Http.send(HttpRequest.newBuilder(Http.uri(broker, "/api/" + path))
                        .header("Authorization", "Basic " + login)
                        .build())
                .statusCode();
    }
}
