package io.highwater.itests.console;

import static io.highwater.itests.rig.InJvmQuorum.eventually;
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
import java.time.Instant;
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
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code /api/records}: what it shows, and to whom. */
@Tag("long")
@Tag("portable")
@Tag("gate")
class RecordsIT {
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final String TOKEN = "a-token-for-this-test";
    private static final List<String> ROUTES = List.of(
            "",
            "?text=x",
            "?from=now",
            "?as=shown&text=x",
            "/0",
            "/0/0",
            "/0/0?as=shown",
            "/0/0?part=key",
            "/0/0?part=header-0");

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
                    {"partition":0,"offset":30,"timestamp":1234,"transactional":false,"transaction":null,
                     "key":{"text":"\\\\xffk\\\\u001b","bytes":3,"cut":false},
                     "value":{"text":"aTEXT","bytes":1000001,"cut":true},
                     "headers":[{"key":{"text":"trace","bytes":5,"cut":false},"value":null}],"headerCount":1,"cut":true}
                    """.replace("TEXT", "ü".repeat(511))));
            HttpResponse<String> saved = get(cluster, "/api/records/" + codec.name + "/0/30", null);
            assertThat(saved.body()).isEqualTo("a" + "ü".repeat(500_000));
            assertThat(get(cluster, "/api/records/" + codec.name + "/0/30?part=key", null)
                            .body())
                    .contains("k\u001b");
            assertThat(saved.headers().firstValue("Content-Type")).hasValue("application/octet-stream");
            assertThat(saved.headers().firstValue("Content-Disposition"))
                    .hasValue("attachment; filename=\"" + codec.name + "-0-30.bin\"");
        }
        for (String missing : List.of("/1", "/0/31", "/0/x", "?partitions=1", "x")) {
            assertThat(get(cluster, "/api/records/none" + missing, null).statusCode())
                    .as(missing)
                    .isEqualTo(404);
        }
        for (String bad : List.of(
                "from=x",
                "from=time",
                "at=1",
                "in=x",
                "case=ignore",
                "as=x",
                "since=now",
                "until=2026-12-29T14:00",
                "until=now&zone=x",
                "from=time&since=now&until=1h+ago",
                "limit=0",
                "limit=101",
                "partitions=x",
                "cursor=x",
                "text=" + "x".repeat(257))) {
            assertThat(get(cluster, "/api/records/none?" + bad, null).statusCode())
                    .as(bad)
                    .isEqualTo(400);
        }
        for (String site : List.of("cross-site", "same-site", "same-origin", "none")) {
            HttpRequest ofPage = HttpRequest.newBuilder(
                            URI.create("http://127.0.0.1:" + cluster.broker(1).httpPort() + "/api/records/none?text=v"))
                    .header("Sec-Fetch-Site", site)
                    .build();
            assertThat(http.send(ofPage, HttpResponse.BodyHandlers.discarding()).statusCode())
                    .as(site)
                    .isEqualTo(site.endsWith("-site") ? 403 : 200);
        }
        String ofAnother = search(cluster, "gzip?limit=1").getString("next");
        assertThat(get(cluster, "/api/records/none?cursor=" + ofAnother, null).statusCode())
                .isEqualTo(409);
        String otherId = search(cluster, "gzip").getJsonObject("bounds").getString("topicId");
        for (String route : ROUTES) {
            String path = "/api/records/none" + route + (route.contains("?") ? "&" : "?") + "topicId=" + otherId;
            assertThat(get(cluster, path, null).statusCode()).as(path).isEqualTo(409);
            var malformed = get(cluster, path.replace(otherId, "1"), null);
            assertThat(malformed.statusCode()).as(path).isEqualTo(400);
            assertThat(malformed.body()).contains("topicId is not the id of a topic");
        }
        String relative = "gzip?limit=1&from=time&since=1+h+ago&until=now&zone=utc";
        JsonObject first = search(cluster, relative);
        assertThat(search(cluster, relative + "&cursor=" + first.getString("next"))
                        .getJsonObject("bounds"))
                .isEqualTo(first.getJsonObject("bounds"));
    }

    @Test
    @HighwaterCluster(brokers = 3, config = "highwater.http.port=0")
    void aSearchMarksTransactionsAndOutlivesALeader(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic("orders", List.of(List.of(2, 3), List.of(3, 1)), Map.of("min.insync.replicas", "1"));
        // Later than the markers, which a search by time finds too.
        long baseMs = (System.currentTimeMillis() + 1_800_000) / 10 * 10;
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrapServers(), "transactional.id", "shop"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            long timestamp = baseMs;
            for (Runnable end : List.<Runnable>of(producer::commitTransaction, producer::abortTransaction, () -> {})) {
                producer.beginTransaction();
                for (int partition : List.of(0, 1)) {
                    timestamp++;
                    producer.send(new ProducerRecord<>("orders", partition, timestamp, "ü;" + timestamp % 10, "v"))
                            .get();
                }
                end.run();
            }

            assertThat(column(search(cluster, "orders"), "transaction"))
                    .containsExactly("OPEN", "OPEN", "ABORTED", "ABORTED", "COMMITTED", "COMMITTED");
        }
        assertThat(lastDigits(search(cluster, "orders?from=time&at=" + (baseMs + 4))))
                .containsExactly(4, 5, 6);
        assertThat(lastDigits(search(cluster, "orders?from=time&at=" + (baseMs + 7))))
                .isEmpty();
        String until = "&until=" + Instant.ofEpochMilli(baseMs + 5);
        assertThat(lastDigits(search(cluster, "orders?from=time&since=" + (baseMs + 4) + until)))
                .containsExactly(4, 5);
        assertThat(lastDigits(search(cluster, "orders?limit=2" + until))).containsExactly(5, 4);
        assertThat(lastDigits(search(cluster, "orders?from=offset&at=1&partitions=1")))
                .containsExactly(4, 6);
        assertThat(lastDigits(search(cluster, "orders?in=key&text=%C3%BC%3B3"))).containsExactly(3);
        String rest = "orders?from=start&cursor="
                + search(cluster, "orders?from=start&limit=2").getString("next");

        cluster.broker(2).kill();

        JsonObject after = eventually()
                .until(
                        () -> search(cluster, rest),
                        step -> step.getJsonArray("waiting").isEmpty());
        assertThat(lastDigits(after)).containsExactly(3, 4, 5, 6);
    }

    private JsonObject search(HighwaterTestCluster cluster, String query) throws Exception {
        return new JsonObject(get(cluster, "/api/records/" + query, null).body());
    }

    private static List<Integer> lastDigits(JsonObject step) {
        return column(step, "timestamp").stream()
                .map(each -> (int) ((Long) each % 10))
                .toList();
    }

    private static List<Object> column(JsonObject step, String field) {
        return step.getJsonArray("records").stream()
                .map(each -> ((JsonObject) each).getValue(field))
                .toList();
    }

    @Test
    @HighwaterCluster(config = "highwater.http.port=0")
    void aBatchThatInflatesTooFarIsNamed(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic("zeros", 1);
        cluster.createTopic("plain", 1, 1, Map.of("compression.type", "uncompressed", "max.message.bytes", "50000000"));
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
            producer.send(new ProducerRecord<>("plain", new byte[34_000_000])).get();
            producer.send(new ProducerRecord<>("plain", new byte[1])).get();
        }

        assertThat(get(cluster, "/api/records/zeros/0", null).body()).contains("\"records\":[]", "over 32 MiB");
        assertThat(get(cluster, "/api/records/zeros/0/0", null).statusCode()).isEqualTo(422);
        JsonObject plain = search(cluster, "plain?from=start");
        assertThat(column(plain, "offset")).containsExactly(1);
        assertThat(plain.getJsonArray("skipped").encode()).contains("the batch has over");
    }

    @Test
    @HighwaterCluster(config = {"highwater.http.port=0", "highwater.http.records.enable=false"})
    void theyCanBeTurnedOff(HighwaterTestCluster cluster) throws Exception {
        cluster.createTopic("orders", 1);

        for (String route : ROUTES) {
            assertThat(get(cluster, "/api/records/orders" + route, null).statusCode())
                    .isEqualTo(403);
        }
    }

    /** Even if the anonymous user of the controller's listener is a super user. */
    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void behindALoginOnlyAUserWithReadGetsThem(boolean hasAuthorizer, boolean hasToken) throws Exception {
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder()
                .config("highwater.http.port", "0")
                .config("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                .config("sasl.enabled.mechanisms", "PLAIN")
                .config("offsets.topic.num.partitions", "1")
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
                                allow("watcher", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "orders"),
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

            for (String spelling :
                    List.of("records/%6Frders", "%72ecords/orders", "/records/orders", "records/x!/../orders")) {
                assertThat(get(cluster, "/api/" + spelling, basic("watcher"), "Cookie", cookie)
                                .statusCode())
                        .as(spelling)
                        .isIn(401, 403, 404);
            }
            for (String topic : List.of("orders", "other")) {
                for (String login : List.of("", "Bearer " + TOKEN, basic("reader"), basic("watcher"))) {
                    boolean may = hasAuthorizer && topic.equals("orders") && login.equals(basic("reader"));
                    for (String route : ROUTES) {
                        assertThat(get(cluster, "/api/records/" + topic + route, login, "Cookie", cookie)
                                        .statusCode())
                                .as("%s%s with %s", topic, route, login)
                                .isIn(may ? List.of(route.startsWith("/0/0") ? 404 : 200) : List.of(401, 403));
                    }
                    boolean seesSettings = hasAuthorizer
                            ? topic.equals("orders") && login.equals(basic("watcher"))
                            : hasToken || login.startsWith("Basic ");
                    assertThat(get(cluster, "/api/settings/" + topic, login, "Cookie", cookie)
                                    .statusCode())
                            .as("settings of %s with %s", topic, login)
                            .isIn(seesSettings ? List.of(200) : List.of(401, 403));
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
