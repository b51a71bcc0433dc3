package io.highwater.testkit.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.RecordComponent;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@HighwaterCluster(
        brokers = 3,
        topics = "orders",
        config = {"highwater.http.port=0", "offsets.topic.num.partitions=1"})
class KitServerTest {
    private static final String PARTITION = "/topics/orders/partitions/0";

    private final HighwaterTestCluster cluster;
    private final KitServer server;
    private final int port;
    private final List<KitRoute<?, ?>> routes;
    private final Set<String> used = new HashSet<>();

    private record Response(int status, String text) {}

    KitServerTest(HighwaterTestCluster cluster) {
        this.cluster = cluster;
        this.server = new KitServer(cluster, "127.0.0.1", 0);
        this.port = URI.create(server.url()).getPort();
        this.routes = KitServer.routes(cluster);
    }

    @AfterEach
    void close() {
        call("POST /reset");
        server.close();
    }

    @Test
    @Tag("long")
    void everyRouteDoesWhatItSays() throws Exception {
        call("GET /readyz");
        call("POST /topics", "{'name': 'more', 'partitions': 2, 'replicas': 3, 'config': {'retention.ms': '9000000'}}");
        assertThat(call("GET /topics/more/partitions/1").getJsonArray("replicas"))
                .hasSize(3);
        faultsOfRequests();
        moves();
        faultsOfBrokers();

        call("POST /clear");
        assertThat(call("GET /topics/more/records").getJsonArray("records")).isEmpty();

        call("POST /reset");
        assertThat(call("GET /topics/orders/records").getJsonArray("records")).isEmpty();
        assertThat(call("POST /advertise", "{'addresses': ['localhost']}").getString("bootstrapServers"))
                .startsWith("localhost:");
        assertThat(routes).extracting(KitRoute::name).containsExactlyInAnyOrderElementsOf(used);
    }

    private void faultsOfRequests() throws Exception {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of(
                        "bootstrap.servers",
                        cluster.bootstrapServers(),
                        "enable.idempotence",
                        false,
                        "client.id",
                        "shop"),
                new StringSerializer(),
                new StringSerializer())) {
            var book = new ProducerRecord<>("orders", "key", "book");
            int stored = 0;
            for (String action : List.of(
                    "'lose-response'",
                    "'delay-response', 'ms': 1",
                    "'delay', 'ms': 1",
                    "'disconnect'",
                    "'fail', 'error': 'NOT_ENOUGH_REPLICAS'")) {
                int id = call(
                                "POST /faults",
                                "{'api': 'PRODUCE', 'topic': 'orders', 'first': 1, 'action': " + action + "}")
                        .getInteger("id");
                producer.send(book).get();
                stored += action.contains("lose") ? 2 : 1;

                assertThat(call("GET /faults/" + id).getInteger("hits")).isEqualTo(1);
                assertThat(call("GET /topics/orders/records").getJsonArray("records"))
                        .hasSize(stored);
            }
            int held = call("POST /faults", "{'api': 'PRODUCE', 'clientId': 'shop', 'action': 'hold'}")
                    .getInteger("id");
            var sent = producer.send(book);
            call("POST /faults/" + held + "/release");
            sent.get();
            assertThat(call("DELETE /faults/" + held).getInteger("hits")).isEqualTo(1);
            assertThat(send("GET /faults/" + held, "", "").status).isEqualTo(404);

            call("POST /brokers/" + cluster.leaderOf("orders", 0).id() + "/cut-clients");
            sent = producer.send(book);
            assertThat(send("POST /topics/orders/await", "", "{\"count\": 8, \"timeoutMs\": 200}").status)
                    .isEqualTo(504);
            call("POST /brokers/" + cluster.leaderOf("orders", 0).id() + "/heal-clients");
            sent.get();
        }
        JsonObject first = call("POST /topics/orders/await", "{'count': 8}")
                .getJsonArray("records")
                .getJsonObject(0);
        assertThat(first.getMap()).containsEntry("value", "book").containsEntry("keyBase64", "a2V5");
    }

    private void moves() {
        call("POST " + PARTITION + "/move-leader", "{'to': 2}");
        assertThat(call("POST " + PARTITION + "/move-leader").getInteger("broker"))
                .isNotEqualTo(2);
        call("POST " + PARTITION + "/move-leader", "{'to': 1}");
        call("POST /groups/a%2Fb+c/move-coordinator", "{'to': 2}");
        assertThat(call("GET /groups/a%2Fb+c/coordinator").getInteger("broker")).isEqualTo(2);
    }

    private void faultsOfBrokers() {
        String await = "POST " + PARTITION + "/await";
        call("POST /brokers/3/kill");
        call(await, "{'leader': 1, 'inSyncReplicas': [1, 2], 'fullyReplicated': false}");
        call("POST /brokers/3/wipe");
        assertThat(cluster.broker(3).directory()).doesNotExist();
        call("POST /brokers/3/start");
        call(await, "{'fullyReplicated': true}");
        call("POST /brokers/3/stop");
        assertThat(thirdBroker().getBoolean("running")).isFalse();
        call("POST /start");
        call("POST /brokers/3/restart");
        call("POST /brokers/3/pause");
        assertThat(thirdBroker().getBoolean("paused")).isTrue();
        call("POST /brokers/3/resume");
        call("POST /brokers/3/cut", "{'to': 2}");
        call("POST /brokers/3/heal", "{'to': 2}");
        call("POST /brokers/3/hang-disk");
        call("POST /brokers/3/slow-disk", "{'ms': 1}");
        call("POST /brokers/3/resume-disk");
        long end = call(await, "{'fullyReplicated': true}").getLong("highWatermark");
        call("POST /brokers/3/damage", "{'topic': 'orders', 'partition': 0, 'offset': " + (end - 1) + "}");
        assertThat(call("GET /cluster").getJsonArray("events").encode())
                .contains(
                        "can no longer send", "can send again", "disk hangs", "disk is slow", "disk works", "damaged");
        call("DELETE /faults");
        cluster.brokers().forEach(broker -> call("POST /brokers/" + broker.id() + "/kill")); // for the reset to start
        assertThat(send("POST /brokers/1/start", "", "").text).contains("POST /start starts them together");
    }

    private JsonObject thirdBroker() {
        return call("GET /cluster").getJsonArray("brokers").getJsonObject(2);
    }

    @Test
    void noRouteServesAWebPage() {
        for (KitRoute<?, ?> route : routes) {
            for (String header : List.of(
                    "Origin: https://example.com",
                    "Origin: null",
                    "Origin: http://127.0.0.1:" + port,
                    "Sec-Fetch-Site: cross-site",
                    "Host: rebound.example.com:" + port,
                    "Host: 127.0.0.1.example.com")) {
                assertThat(send(filled(route), header, "").status)
                        .as(route.name() + header)
                        .isEqualTo(403);
            }
        }
        for (String host : List.of("localhost", "kit:9404", "[::1]:9404", "host.docker.internal", "172.17.0.2:1")) {
            assertThat(send("GET /cluster", "Host: " + host, "").status)
                    .as(host)
                    .isEqualTo(200);
        }
    }

    @Test
    void anOrdinaryNodeHasNoneOfTheseRoutes() {
        for (KitRoute<?, ?> route : routes) {
            if (!route.path().equals("/readyz")) {
                assertThat(send(cluster.broker(1).httpPort(), filled(route), "", "").status)
                        .as(route.name())
                        .isIn(404, 405);
            }
        }
    }

    @Test
    void everyWrongBodyIsRefusedWithTheCause() {
        Map<String, String> valid =
                Map.of("integer", "1", "string", "\"x\"", "boolean", "true", "array", "[]", "object", "{}");
        for (KitRoute<?, ?> route : routes) {
            String request = filled(route);
            assertRefused(request, "{\"misspelt\": 1}", "no member 'misspelt'");
            assertRefused(request, "{", "not JSON");
            assertRefused(request, "{} {}", "not JSON");
            assertRefused(request, "[]", "JSON object");
            assertRefused(request, "\ufeff[]", "JSON object");
            assertRefused(request + "?count=1", "", "no route takes a query");
            for (RecordComponent member : route.body().getRecordComponents()) {
                JsonObject body = new JsonObject();
                for (RecordComponent other : route.body().getRecordComponents()) {
                    body.put(
                            other.getName(),
                            Json.decodeValue(valid.get(RequestBodies.jsonType(other.getGenericType()))));
                }
                List<String> wrong =
                        new ArrayList<>(List.of("-1", "1.5", "99999999999999999999", "[null]", "{\"a\": 1}"));
                wrong.addAll(valid.values());
                wrong.remove(valid.get(RequestBodies.jsonType(member.getGenericType())));
                if (!RequestBodies.isOptional(member)) {
                    wrong.add("null");
                }
                for (String value : wrong) {
                    body.put(member.getName(), Json.decodeValue(value));
                    assertRefused(request, body.encode(), "'" + member.getName() + "'");
                }
            }
        }
        assertRefused("POST /brokers/9/kill", "", "no broker 9");
        assertRefused("POST /brokers/x/kill", "", "must be a number");
        assertRefused("GET /topics/%zz/records", "", "");
        assertRefused("POST /faults", "{\"api\": \"Produce\", \"action\": \"hold\"}", "did you mean PRODUCE");
        assertRefused("POST /faults", "{\"api\": \"PRODUCE\", \"action\": \"lose\"}", "lose-response");
        assertRefused("POST /faults", "{\"api\": \"PRODUCE\", \"action\": \"delay\"}", "need ms");
        assertRefused("POST /faults", "{\"api\": \"PRODUCE\", \"action\": \"fail\", \"error\": \"NONE\"}", "no error");
        assertRefused("POST /topics", "{\"name\": \"many\", \"replicas\": 65537}", "65537 replicas");
        assertThat(send("POST /topics", "", " ".repeat(KitServer.MAX_BODY_BYTES + 1)).status)
                .isEqualTo(413);
        assertThat(send("POST /brokers/1/wipe", "", "").status).isEqualTo(409);
        assertThat(cluster.brokers()).allMatch(broker -> broker.isRunning() && !broker.isPaused());
    }

    @Test
    void waitsHoldNoChangeUpAndEndWithTheirClients() throws IOException {
        String never = "{\"leader\": 9, \"timeoutMs\": 600000}";
        List<Socket> waiting = new ArrayList<>();
        for (int i = 0; i < 2 * KitServer.MAX_READS; i++) {
            waiting.add(open(port, "POST " + PARTITION + "/await", "", never));
        }
        Awaitility.await().until(() -> send("GET /cluster", "", "").status == 503);

        call("POST /topics", "{'name': 'meanwhile'}");
        for (Socket socket : waiting) {
            socket.close();
        }

        Awaitility.await().until(() -> send("GET /cluster", "", "").status == 200);
    }

    @Test
    void theDescriptionAndTheManualHaveEveryRoute() throws IOException {
        JsonObject paths = call("GET /openapi.json").getJsonObject("paths");
        List<String> rows = new ArrayList<>();
        for (KitRoute<?, ?> route : routes) {
            assertThat(paths.getJsonObject(route.path())
                            .getJsonObject(route.method().toLowerCase(Locale.ROOT)))
                    .isNotNull();
            String members = Arrays.stream(route.body().getRecordComponents())
                    .map(member -> "`" + member.getName() + "`" + (RequestBodies.isOptional(member) ? "?" : ""))
                    .collect(Collectors.joining(", "));
            rows.add("| `" + route.name() + "` | " + members + " |");
        }

        assertThat(Files.readString(Path.of("../docs/start/other-languages.md")))
                .contains("--- |\n" + String.join("\n", rows) + "\n\n");
    }

    private void assertRefused(String request, String body, String cause) {
        Response response = send(request, "", body);
        assertThat(response.status).as(request + " " + body + response.text).isEqualTo(400);
        assertThat(new JsonObject(response.text).getString("error")).contains(cause);
    }

    private static String filled(KitRoute<?, ?> route) {
        return route.name().replaceAll("\\{\\w+}", "1");
    }

    private JsonObject call(String request) {
        return call(request, "");
    }

    /** @param body with single quotes */
    private JsonObject call(String request, String body) {
        Response response = send(request, "", body.replace('\'', '"'));
        assertThat(response.status).as(request + ": " + response.text).isEqualTo(200);
        routes.stream()
                .filter(route -> request.startsWith(route.method()) && route.match(request.split(" ", 2)[1]) != null)
                .forEach(route -> used.add(route.name()));
        return new JsonObject(response.text);
    }

    private Response send(String request, String header, String body) {
        return send(port, request, header, body);
    }

    /** By a socket, because the JDK's client sets no Host header. */
    private static Response send(int to, String request, String header, String body) {
        try (Socket socket = open(to, request, header, body)) {
            String all = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Response(Integer.parseInt(all.substring(9, 12)), all.substring(all.indexOf("\r\n\r\n")));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Socket open(int to, String request, String header, String body) throws IOException {
        Socket socket = new Socket(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), to);
        socket.setSoTimeout(90_000);
        String headers =
                (header.startsWith("Host") ? "" : "Host: 127.0.0.1\r\n") + (header.isEmpty() ? "" : header + "\r\n");
        socket.getOutputStream()
                .write((request + " HTTP/1.1\r\n" + headers + "Connection: close\r\nContent-Length: "
                                + body.getBytes(StandardCharsets.UTF_8).length + "\r\n\r\n" + body)
                        .getBytes(StandardCharsets.UTF_8));
        return socket;
    }
}
