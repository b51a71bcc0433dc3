package io.highwater.itests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code /api/records}: what it shows, and to whom. */
class RecordsIT {
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final String TOKEN = "a-token-for-this-test";

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    @HighwaterCluster(brokers = 2, config = "highwater.http.port=0")
    void anyBrokerShowsTheNewestRecordsAsBoundedText(HighwaterTestCluster cluster) throws Exception {
        for (CompressionType codec : CompressionType.values()) {
            cluster.createTopic(codec.name, List.of(List.of(2)), Map.of());
            try (var producer = new KafkaProducer<>(
                    Map.<String, Object>of(
                            "bootstrap.servers", cluster.bootstrapServers(), "compression.type", codec.name),
                    new ByteArraySerializer(),
                    new ByteArraySerializer())) {
                for (int i = 0; i < 30; i++) {
                    var unused = producer.send(new ProducerRecord<>(codec.name, ("v" + i).getBytes(UTF_8)));
                }
                var last = new ProducerRecord<>(
                        codec.name,
                        0,
                        1234L,
                        new byte[] {(byte) 0xff, 'k', 0x1b},
                        ("a" + "ü".repeat(500_000)).getBytes(UTF_8));
                last.headers().add("trace", null);
                producer.send(last).get();
            }

            JsonObject report = new JsonObject(
                    get(cluster, "/api/records/" + codec.name + "/0", null).body());

            assertThat(report.getString("error")).isNull();
            JsonArray records = report.getJsonArray("records");
            assertThat(records).hasSize(20);
            assertThat(records.getJsonObject(19).getJsonObject("value").getString("text"))
                    .isEqualTo("v11");
            assertThat(records.getJsonObject(0)).isEqualTo(new JsonObject("""
                    {"offset":30,"timestamp":1234,"transactional":false,
                     "key":{"text":"\\\\xffk\\\\u001b","bytes":3,"cut":false},
                     "value":{"text":"aTEXT","bytes":1000001,"cut":true},
                     "headers":[{"key":{"text":"trace","bytes":5,"cut":false},"value":null}],"headerCount":1}
                    """.replace("TEXT", "ü".repeat(511))));
        }
        assertThat(get(cluster, "/api/records/none/1", null).statusCode()).isEqualTo(404);
    }

    @Test
    @HighwaterCluster(config = "highwater.http.port=0")
    void aBatchThatInflatesTooFarIsNamed(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic("zeros", 1);
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        cluster.bootstrapServers(),
                        "compression.type",
                        "zstd",
                        "max.request.size",
                        50_000_000,
                        "buffer.memory",
                        50_000_000),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            producer.send(new ProducerRecord<>("zeros", new byte[34_000_000])).get();
        }

        assertThat(get(cluster, "/api/records/zeros/0", null).body()).contains("\"records\":[]", "over 32 MiB");
    }

    @Test
    @HighwaterCluster(config = {"highwater.http.port=0", "highwater.http.records.enable=false"})
    void theyCanBeTurnedOff(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic("orders", 1);

        assertThat(get(cluster, "/api/records/orders/0", null).statusCode()).isEqualTo(403);
    }

    /** Even if the anonymous user of the controller's listener is a super user. */
    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void behindALoginOnlyAUserWithReadGetsThem(boolean hasAuthorizer, boolean hasToken) throws Exception {
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder()
                .config("highwater.http.port", "0")
                .config("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                .config("sasl.enabled.mechanisms", "PLAIN")
                .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
                .config(
                        "listener.name.plaintext.plain.sasl.jaas.config",
                        PLAIN
                                + " username=broker password=broker user_broker=broker user_reader=reader user_watcher=watcher;");
        if (hasAuthorizer) {
            builder.config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                    .config("super.users", "User:ANONYMOUS;User:broker");
        }
        if (hasToken) {
            builder.config("highwater.http.token", TOKEN);
        }
        try (HighwaterTestCluster cluster = builder.start();
                Admin admin = Admin.create(Map.of(
                        "bootstrap.servers",
                        cluster.bootstrapServers(),
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        PLAIN + " username=broker password=broker;"))) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1), new NewTopic("other", 1, (short) 1)))
                    .all()
                    .get();
            if (hasAuthorizer) {
                admin.createAcls(List.of(
                                allow("reader", AclOperation.READ, ResourceType.TOPIC, "orders"),
                                allow("watcher", AclOperation.DESCRIBE, ResourceType.TOPIC, "orders"),
                                allow("watcher", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster")))
                        .all()
                        .get();
                cluster.awaitSameMetadata();
            }
            String cookie = hasToken
                    ? get(cluster, "/?token=" + TOKEN, null)
                            .headers()
                            .firstValue("Set-Cookie")
                            .orElseThrow()
                            .split(";", 2)[0]
                    : "none=none";

            for (String topic : List.of("orders", "other")) {
                for (String login : List.of("", "Bearer " + TOKEN, basic("reader"), basic("watcher"))) {
                    int status = get(cluster, "/api/records/" + topic + "/0", login, "Cookie", cookie)
                            .statusCode();
                    boolean may = hasAuthorizer && topic.equals("orders") && login.equals(basic("reader"));
                    assertThat(status).as("%s with %s", topic, login).isIn(may ? List.of(200) : List.of(401, 403));
                }
            }
        }
    }

    private static AclBinding allow(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    private static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + user).getBytes(UTF_8));
    }

    private HttpResponse<String> get(
            HighwaterTestCluster cluster, String path, @Nullable String login, String... header) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + cluster.broker(1).httpPort() + path))
                .timeout(Duration.ofMinutes(1));
        if (login != null && !login.isEmpty()) {
            request.header("Authorization", login);
        }
        if (header.length > 0) {
            request.headers(header);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
