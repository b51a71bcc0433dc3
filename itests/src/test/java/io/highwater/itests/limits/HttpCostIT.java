package io.highwater.itests.limits;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.net.Loopback;
import io.highwater.itests.limits.HttpCrowd.Head;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every route that the node lists, against a heap of 256 MiB: the longest requests, answers that stay unread, requests
 * sent ahead, and clients that hang up.
 */
@Tag("measure")
class HttpCostIT {
    private static final String TOPIC = "t".repeat(249);
    private static final String ADMIN = "admin";
    private static final String NOBODY = "nobody";
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final long MIB = 1 << 20;

    /** Far more than may work on one route. */
    private static final int CROWD = 150;

    /** Also far more. Each answer of {@code why} is small, but looks at all offsets, which takes up to a second. */
    private static final int CROWD_OF_WHY = 30;

    /** A crowd asks for no more than this. It is more than {@link #MOST_HELD_BYTES}. */
    private static final long UNREAD_BYTES = 150 * MIB;

    /** HTTP has two pools of 32 MiB on this heap. The rest is for work under way, and for the pools of buffers. */
    private static final long MOST_HELD_BYTES = 110 * MIB;

    /** The authorizer has a line for each request that it denies. */
    private static final int LOG_BYTES_OF_DENIAL = 500;

    private String servers;
    private int http;
    private long pid;
    private int sent;
    private long idleBytes;
    private Admin admin;
    private JvmMemory memory;

    @Test
    void noClientOfAnyRouteEndsTheNodeOrKeepsOthersOut(@TempDir Path directory) throws Exception {
        try (NodeProcess node = start(directory);
                Admin bystander = Admin.create(clientSettings());
                JvmMemory measured = new JvmMemory(node.pid())) {
            admin = bystander;
            memory = measured;
            commitOffsetsOfManyGroups();
            writeLargeRecord();
            List<String> routes = routes();
            assertThat(routes).contains("GET /metrics", "GET /api/transactions", "POST /api/local", "GET /live/FILE");
            long idleHeapBytes = memory.heapBytes();
            idleBytes = idleHeapBytes + memory.directBytes();

            for (String user : List.of(NOBODY, ADMIN)) {
                int logged = node.console().length();
                sent = 0;
                for (String route : routes) {
                    walk(route, user);
                }
                holdLongRequests(routes, user);
                String log = node.console().substring(logged);
                assertThat(log).doesNotContain("ERROR", "OutOfMemoryError", "Exception");
                assertThat(log.length()).isLessThan(20_000 + (user.equals(NOBODY) ? sent * LOG_BYTES_OF_DENIAL : 0));
            }

            flood();
            holdAllStreams();

            await().atMost(TIMEOUT).until(() -> memory.heapBytes() < idleHeapBytes + 20 * MIB);
            for (String path : List.of("/api/groups", "/api/why?topic=" + TOPIC, "/api/live", "/metrics")) {
                awaitServed(path);
            }
        }
    }

    private void walk(String route, String user) throws Exception {
        List<HttpAsk> all = HttpAsk.allFor(route, TOPIC);
        List<HttpAsk> served = new ArrayList<>();
        long largestBytes = 1;
        for (HttpAsk ask : all) {
            Head head = askAlone(ask, user);
            if (user.equals(NOBODY) && !route.matches("GET /(healthz|readyz[?]verbose=|readyz/in-sync)")) {
                assertThat(head.status()).as("%s", ask).isIn(403, 503);
            } else {
                assertThat(head.status()).as("%s", ask).isIn(200, 400, 404, 409, 413, 503);
            }
            if (head.status() == 200 && !ask.isLong()) {
                served.add(ask);
                largestBytes = Math.max(largestBytes, head.bytes());
            }
        }
        List<HttpAsk> asks = served.isEmpty() ? all.subList(0, 1) : served;
        int size = served.isEmpty() ? CROWD / 10 : route.startsWith("GET /api/why") ? CROWD_OF_WHY : CROWD;
        leaveUnread(asks, user, (int) Math.min(size, UNREAD_BYTES / largestBytes));
        try (HttpCrowd hangsUp = new HttpCrowd(http)) {
            send(hangsUp, asks, user, size);
        }
        assertBystanderIsServed();
    }

    private void leaveUnread(List<HttpAsk> asks, String user, int size) throws Exception {
        try (HttpCrowd crowd = new HttpCrowd(http)) {
            send(crowd, asks, user, size);
            int ahead = user.equals(NOBODY) ? 10 : 200;
            sent += ahead;
            crowd.send(new String(asks.get(0).bytes(user), ISO_8859_1)
                    .repeat(ahead)
                    .getBytes(ISO_8859_1));

            await().atMost(TIMEOUT).pollInSameThread().pollDelay(Duration.ZERO).until(() -> {
                // A scrape is costly, and would further slow down a node that is still answering.
                CpuWatch cpu = new CpuWatch(pid);
                return crowd.isAnswered(500) || (cpu.hasBeenIdle() && answersFillTheirPool());
            });
            if (user.equals(ADMIN)) {
                assertLittleIsHeld(asks.get(0));
            }
            assertBystanderIsServed();
            assertThat(crowd.headsInTurn()).as("%s", asks).noneMatch(head -> head.status() == 500);
        }
    }

    /** Then the rest of a crowd waits. */
    private boolean answersFillTheirPool() throws IOException {
        String metrics = wholeAnswer("/metrics");
        return ofAnswers(metrics, "highwater_memory_pool_bytes")
                >= ofAnswers(metrics, "highwater_memory_pool_max_bytes");
    }

    private static double ofAnswers(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + "{pool=\"http\"}"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.indexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    /** Nearly as many connections as there may be, each with a long request that does not end. */
    private void holdLongRequests(List<String> routes, String user) throws Exception {
        List<byte[]> unfinished = routes.stream()
                .flatMap(route -> HttpAsk.allFor(route, TOPIC).stream())
                .filter(HttpAsk::isLong)
                .map(ask -> ask.bytes(user))
                .map(bytes -> Arrays.copyOf(bytes, Math.min(bytes.length - 1, 1 << 20)))
                .toList();
        try (HttpCrowd crowd = new HttpCrowd(http)) {
            for (int i = 0; i < 500; i++) {
                crowd.send(unfinished.get(i % unfinished.size()));
                sent++;
            }
            assertBystanderIsServed();
            assertLittleIsHeld("unfinished requests");
        }
    }

    /** Ever new connections, each with thousands of requests that need no login. */
    private void flood() throws Exception {
        byte[] requests =
                "GET /healthz HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(3_000).getBytes(ISO_8859_1);
        for (int round = 0; round < 3; round++) {
            try (HttpCrowd crowd = new HttpCrowd(http, Loopback.assume("127.0.0.3"))) {
                for (int i = 0; i < CROWD; i++) {
                    crowd.send(requests);
                }
                assertBystanderIsServed();
                assertLittleIsHeld("a flood");
            }
        }
    }

    private void holdAllStreams() throws IOException {
        byte[] stream = new HttpAsk("GET", "/api/live", "").bytes(ADMIN);
        try (HttpCrowd crowd = new HttpCrowd(http, Loopback.assume("127.0.0.4"))) {
            await().atMost(TIMEOUT)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> HttpCrowd.head(crowd.send(stream)).status() == 503);
            awaitServed("/api/live");
        }
    }

    private void send(HttpCrowd crowd, List<HttpAsk> asks, String user, int size) throws IOException {
        for (int i = 0; i < size; i++) {
            crowd.send(asks.get(i % asks.size()).bytes(user));
            sent++;
        }
    }

    private void assertLittleIsHeld(Object during) {
        assertThat(memory.heapBytes() + memory.directBytes() - idleBytes)
                .as("bytes held for %s", during)
                .isLessThan(MOST_HELD_BYTES);
    }

    private void assertBystanderIsServed() throws Exception {
        assertThat(askAlone(new HttpAsk("GET", "/readyz", ""), "").status()).isEqualTo(200);
        assertThat(admin.listTopics().names().get()).contains(TOPIC);
        awaitServed("/api/cluster");
    }

    /** The crowd may fill the queue of a route for a moment. */
    private void awaitServed(String path) {
        await().atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .until(() -> askAlone(new HttpAsk("GET", path, ""), ADMIN).status() == 200);
    }

    private Head askAlone(HttpAsk ask, String user) throws IOException {
        sent++;
        try (HttpCrowd one = new HttpCrowd(http, Loopback.assume("127.0.0.2"))) {
            return HttpCrowd.head(one.send(ask.bytes(user)));
        }
    }

    /** The router lists them in its answer to an unknown path. */
    private List<String> routes() throws IOException {
        String answer = wholeAnswer("/unknown");
        String list = new JsonObject(answer.substring(answer.indexOf('{'))).getString("error");
        assertThat(list).startsWith("there are ").doesNotContain("...");
        return List.of(list.substring("there are ".length()).split(", ", -1));
    }

    private String wholeAnswer(String path) throws IOException {
        String request = new String(new HttpAsk("GET", path, "").bytes(ADMIN), ISO_8859_1);
        try (Socket socket = new Socket("127.0.0.1", http, Loopback.assume("127.0.0.2"), 0)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream()
                    .write(request.replace("HTTP/1.1", "HTTP/1.0").getBytes(ISO_8859_1));
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    /** As many as a broker shows: they make answers of several megabytes. */
    private void commitOffsetsOfManyGroups() throws Exception {
        admin.createTopics(List.of(new NewTopic(TOPIC, 100, (short) 1))).all().get();
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        IntStream.range(0, 100)
                .forEach(index -> offsets.put(new TopicPartition(TOPIC, index), new OffsetAndMetadata(0)));
        admin.alterConsumerGroupOffsets("group-0", offsets).all().get();
        KafkaFuture.allOf(IntStream.range(1, 200)
                        .mapToObj(group -> admin.alterConsumerGroupOffsets("group-" + group, offsets)
                                .all())
                        .toArray(KafkaFuture<?>[]::new))
                .get();
    }

    /** For the routes that search and download records. */
    private void writeLargeRecord() throws Exception {
        ByteArraySerializer bytes = new ByteArraySerializer();
        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(clientSettings(), bytes, bytes)) {
            producer.send(new ProducerRecord<>(TOPIC, 0, null, new byte[1_000_000]))
                    .get();
        }
    }

    private Map<String, Object> clientSettings() {
        return Map.of(
                "bootstrap.servers",
                servers,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                login(""));
    }

    private static String login(String users) {
        return "org.apache.kafka.common.security.plain.PlainLoginModule required username=admin password=admin" + users
                + ";";
    }

    private NodeProcess start(Path directory) {
        String login = login(" user_admin=admin user_nobody=nobody");
        NodeProcess node = ProcessCluster.in(directory)
                .listeners("CLIENTS")
                .http()
                .javaOptions("-Xmx256m", "-XX:+ExitOnOutOfMemoryError", "-Djava.rmi.server.hostname=127.0.0.1")
                .settings(
                        "listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                        "inter.broker.listener.name=CLIENTS",
                        "sasl.enabled.mechanisms=PLAIN",
                        "sasl.mechanism.inter.broker.protocol=PLAIN",
                        "sasl.mechanism.controller.protocol=PLAIN",
                        "listener.name.clients.plain.sasl.jaas.config=" + login,
                        "listener.name.controller.plain.sasl.jaas.config=" + login,
                        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users=User:admin",
                        "offsets.topic.replication.factor=1",
                        "offsets.topic.num.partitions=2",
                        "highwater.metrics.dialects=j",
                        "highwater.step.enabled=true")
                .build()
                .node(1);
        servers = node.address();
        http = node.port(ProcessCluster.HTTP);
        node.start();
        node.awaitServing();
        pid = node.pid();
        return node;
    }
}
