package io.highwater.itests.console;

import static io.highwater.itests.rig.InJvmQuorum.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each HTTP path tells each set of rights only what Kafka's protocol tells the same user. */
@NullUnmarked
@Tag("long")
class SightIT {
    private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required";
    private static final TopicPartition PAYROLL = new TopicPartition("payroll", 0);
    private static final ConfigResource SETTINGS = new ConfigResource(ConfigResource.Type.TOPIC, "payroll");

    /** The user uN has those whose bits N has, and may describe the cluster. */
    private static final List<AclBinding> RIGHTS = List.of(
            allow("", AclOperation.DESCRIBE, ResourceType.TOPIC, "payroll"),
            allow("", AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, "payroll"),
            allow("", AclOperation.READ, ResourceType.TOPIC, "payroll"),
            allow("", AclOperation.DESCRIBE, ResourceType.GROUP, "salaries"),
            allow("", AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, "hidden-transaction"));

    private static final int USERS = 1 << RIGHTS.size();

    /** The requests for each route of a node. A new route fails the test until it is here. */
    private static final Map<String, List<String>> REQUESTS = Map.ofEntries(
            route("GET /"),
            Map.entry("GET /live/FILE", List.of("/live/live.js")),
            route("GET /metrics"),
            route("GET /healthz"),
            route("GET /readyz", "?verbose"),
            route("GET /readyz/in-sync"),
            route("GET /api/cluster", "?topic=payroll", "?sort=size"),
            Map.entry("GET /api/topics/NAME", List.of("/api/topics/payroll")),
            Map.entry("GET /api/partitions/TOPIC/NUMBER", List.of("/api/partitions/payroll/0")),
            route("GET /api/events", "?partition=payroll-0"),
            route("GET /api/isr-changes", "?partition=payroll-0"),
            route("GET /api/groups", "?group=salaries", "?topic=payroll", "?filter=sal"),
            route("GET /api/usage", "?topic=payroll"),
            route("GET /api/transactions"),
            route("GET /api/lint"),
            route("GET /api/history", "?group=salaries", "?topic=payroll"),
            route("GET /api/why", "?group=salaries", "?topic=payroll"),
            Map.entry("GET /api/settings/TOPIC", List.of("/api/settings/payroll")),
            Map.entry("GET /api/records/TOPIC", List.of("/api/records/payroll?limit=1")),
            Map.entry("GET /api/records/TOPIC/NUMBER", List.of("/api/records/payroll/0")),
            Map.entry("GET /api/records/TOPIC/NUMBER/OFFSET", List.of("/api/records/payroll/0/0")),
            Map.entry(
                    "GET /api/live",
                    List.of("/api/live?cluster=1&groups=1&events=1", "/api/live?partitions=payroll-0")),
            route("GET /api/step"),
            route("POST /api/step/hold"),
            route("POST /api/step/release"),
            route("POST /api/step/expire"),
            route("POST /api/step/end"),
            route("POST /api/step/local"),
            route("POST /api/local"));

    private static final List<Fact> FACTS = List.of(
            new Fact(
                    "payroll",
                    admin -> admin.describeTopics(List.of("payroll"))
                                    .allTopicNames()
                                    .get()
                            != null),
            new Fact(
                    "(Watermark|End|records)\":4712\\b|topic=.*\\} 4712\\n|4,712",
                    admin -> admin.describeTopics(List.of("payroll"))
                                    .allTopicNames()
                                    .get()
                            != null),
            new Fact(
                    "13 days|1123200000|\"minInsyncReplicas\":7|partition_min_isr\\{",
                    admin -> admin.describeConfigs(List.of(SETTINGS)).all().get() != null),
            new Fact(
                    "salaries|hidden-member",
                    admin -> admin.describeConsumerGroups(List.of("salaries"))
                                    .all()
                                    .get()
                            != null),
            new Fact(
                    "\"committed\":4242|group.*\\} (4242|470)\\n|offset 4242|\"lag\":470|470 records",
                    admin -> admin.listConsumerGroupOffsets("salaries")
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .containsKey(PAYROLL)),
            new Fact(
                    "hidden-transaction",
                    admin -> admin.describeTransactions(List.of("hidden-transaction"))
                                    .all()
                                    .get()
                            != null),
            new Fact(
                    "\"openTransaction\":\\{\"producerId\":\\d",
                    admin -> admin.describeProducers(List.of(PAYROLL)).all().get() != null),
            new Fact(
                    "refused-client",
                    admin -> admin.describeTopics(List.of("payroll"))
                                    .allTopicNames()
                                    .get()
                            != null));

    private final HttpClient http = HttpClient.newHttpClient();

    private interface Question {
        boolean isAnswered(Admin admin) throws Exception;
    }

    /** How it looks in an answer, and how Kafka's protocol gives it. */
    private record Fact(String regex, Question question) {
        boolean isIn(String answer) {
            return Pattern.compile(regex).matcher(answer).find();
        }

        boolean isGivenTo(Admin admin) throws Exception {
            try {
                return question.isAnswered(admin);
            } catch (ExecutionException e) {
                assertThat(e).hasCauseInstanceOf(AuthorizationException.class);
                return false;
            }
        }
    }

    @Test
    @Tag("gate")
    void noAnswerHasWhatKafkasProtocolRefusesAndEachRightShowsItsFact() throws Exception {
        try (http;
                var cluster = secured().start();
                Admin admin = Admin.create(login(cluster, "broker"));
                var member = Clients.consumer(
                        cluster.bootstrapServers(),
                        login(
                                cluster,
                                "broker",
                                "group.id",
                                "salaries",
                                "client.id",
                                "hidden-member",
                                "enable.auto.commit",
                                "false"));
                var job = Clients.producer(
                        cluster.bootstrapServers(),
                        login(
                                cluster,
                                "broker",
                                "transactional.id",
                                "hidden-transaction",
                                "transaction.timeout.ms",
                                "600000"))) {
            admin.createTopics(List.of(new NewTopic("payroll", 1, (short) 1)
                            .configs(Map.of(
                                    "retention.ms",
                                    "1123200000",
                                    "min.insync.replicas",
                                    "7",
                                    "max.message.bytes",
                                    "100000"))))
                    .all()
                    .get();
            admin.createAcls(IntStream.range(0, USERS)
                            .boxed()
                            .flatMap(SightIT::rightsOf)
                            .toList())
                    .all()
                    .get();
            job.initTransactions();
            job.beginTransaction();
            for (int each = 0; each < 4712; each++) {
                var unused = job.send(new ProducerRecord<>("payroll", "pay"));
            }
            job.flush();
            try (var refused = Clients.producer(
                    cluster.bootstrapServers(), login(cluster, "broker", "client.id", "refused-client"))) {
                assertThat(refused.send(new ProducerRecord<>("payroll", "x".repeat(200_000))))
                        .failsWithin(Duration.ofMinutes(1));
            }
            member.subscribe(List.of("payroll"));
            eventually()
                    .pollInSameThread()
                    .until(() -> member.poll(Duration.ofMillis(100)) != null
                            && !member.assignment().isEmpty());
            member.commitSync(Map.of(PAYROLL, new OffsetAndMetadata(4242)));

            assertThat(routesOf(cluster)).containsExactlyInAnyOrderElementsOf(REQUESTS.keySet());
            eventually()
                    .until(() -> answer(cluster, "broker", "GET", "/api/groups").contains("4242"));
            for (int bits = USERS - 1; bits >= 0; bits--) {
                check(cluster, "u" + bits);
            }
            assertThat(answer(cluster, "u0", "GET", "/metrics")).contains("highwater_scrape_filtered 1");
            assertAStreamEndsWithItsRight(cluster, admin);
            assertThat(answer(cluster, "broker", "GET", "/metrics")).contains("highwater_scrape_filtered 0");
            assertThat(new JsonObject(answer(cluster, "u0", "GET", "/api/why")).getString("severity"))
                    .isEqualTo(new JsonObject(answer(cluster, "broker", "GET", "/api/why")).getString("severity"));
        }
    }

    @Test
    void aHeldFetchNamesOnlyTheTopicsThatAUserMayDescribe() throws Exception {
        try (http;
                var cluster = secured()
                        .brokers(2)
                        .config("highwater.step.enabled", "true")
                        .start();
                Admin admin = Admin.create(login(cluster, "broker"))) {
            admin.createTopics(List.of(new NewTopic("payroll", Map.of(0, List.of(1, 2)))))
                    .all()
                    .get();
            admin.createAcls(Stream.of(0, 1).flatMap(SightIT::rightsOf).toList())
                    .all()
                    .get();
            try (var producer = Clients.producer(cluster.bootstrapServers(), login(cluster, "broker"))) {
                producer.send(new ProducerRecord<>("payroll", "before")).get();
                assertThat(answer(cluster, "broker", "POST", "/api/step/hold?broker=1&follower=2"))
                        .isNotEmpty();
                eventually().until(() -> {
                    boolean isNamed = answer(cluster, "u1", "GET", "/api/step").contains("payroll");
                    if (!isNamed) { // a fetch names only the partitions whose offsets have changed
                        var unused = producer.send(new ProducerRecord<>("payroll", "more"));
                        answer(cluster, "broker", "POST", "/api/step/release?broker=1&follower=2");
                    }
                    return isNamed;
                });

                for (String path : List.of("/api/step", "/api/why")) {
                    assertThat(answer(cluster, "u0", "GET", path))
                            .contains("hold")
                            .doesNotContain("payroll");
                }
                answer(cluster, "broker", "POST", "/api/step/end");
            }
        }
    }

    private void assertAStreamEndsWithItsRight(HighwaterTestCluster cluster, Admin admin) throws Exception {
        try (Stream<String> lines =
                send(cluster, "u1", "GET", "/api/live?cluster=1").body()) {
            admin.deleteAcls(List.of(rightsOf(1).findFirst().orElseThrow().toFilter()))
                    .all()
                    .get();

            assertThatThrownBy(() -> lines.limit(100).forEach(line -> {})).isInstanceOf(UncheckedIOException.class);
        }
    }

    private void check(HighwaterTestCluster cluster, String user) throws Exception {
        Map<String, String> answers = new TreeMap<>();
        for (var route : REQUESTS.entrySet()) {
            for (String path : route.getValue()) {
                String answer = answer(cluster, user, route.getKey().split(" ", -1)[0], path);
                // An answer may repeat the name that was asked for.
                answers.put(path, path.contains("payroll") ? answer.replace("payroll", "") : answer);
            }
        }
        try (Admin admin = Admin.create(login(cluster, user))) {
            for (Fact fact : FACTS) {
                List<String> paths = answers.keySet().stream()
                        .filter(path -> fact.isIn(answers.get(path)))
                        .toList();
                assertThat(!paths.isEmpty())
                        .as("%s gets %s from %s", user, fact.regex, paths)
                        .isEqualTo(fact.isGivenTo(admin));
            }
        }
    }

    /** Empty for a refusal. Of a stream, it has the first event of each kind. */
    private String answer(HighwaterTestCluster cluster, String user, String method, String path) throws Exception {
        var response = send(cluster, user, method, path);
        try (Stream<String> lines = response.body()) {
            assertThat(response.statusCode()).as(path).isIn(200, 403);
            if (path.startsWith("/api/live")) {
                Set<String> awaited = new HashSet<>(
                        path.contains("partitions") ? Set.of("partitions") : Set.of("cluster", "groups", "events"));
                StringBuilder text = new StringBuilder();
                for (Iterator<String> each = lines.iterator(); !awaited.isEmpty(); ) {
                    String line = each.next();
                    if (awaited.remove(line.replaceFirst("^event: ?", ""))) {
                        text.append(each.next());
                    }
                }
                return text.toString();
            }
            return response.statusCode() == 200 ? lines.collect(Collectors.joining("\n", "", "\n")) : "";
        }
    }

    private HttpResponse<Stream<String>> send(HighwaterTestCluster cluster, String user, String method, String path)
            throws Exception {
        return http.send(
                HttpRequest.newBuilder(Http.uri(cluster.broker(1), path))
                        .timeout(Duration.ofMinutes(1))
                        .header(
                                "Authorization",
                                "Basic " + Base64.getEncoder().encodeToString((user + ":" + user).getBytes(UTF_8)))
                        .method(
                                method,
                                method.equals("GET")
                                        ? HttpRequest.BodyPublishers.noBody()
                                        : HttpRequest.BodyPublishers.ofString(
                                                "{\"groups\":true,\"transactions\":true}"))
                        .build(),
                HttpResponse.BodyHandlers.ofLines());
    }

    private List<String> routesOf(HighwaterTestCluster cluster) throws Exception {
        String error = send(cluster, "broker", "GET", "/api/nothing").body().collect(Collectors.joining());
        assertThat(error).doesNotContain("...");
        return Pattern.compile("(GET|POST) /[^?,\"]*")
                .matcher(error)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    private static Map.Entry<String, List<String>> route(String route, String... queries) {
        return Map.entry(
                route,
                Stream.concat(Stream.of(""), Stream.of(queries))
                        .map(query -> route.split(" ", -1)[1] + query)
                        .toList());
    }

    private static Stream<AclBinding> rightsOf(int bits) {
        return Stream.concat(
                        Stream.of(allow("", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster")),
                        IntStream.range(0, RIGHTS.size())
                                .filter(bit -> (bits >> bit & 1) == 1)
                                .mapToObj(RIGHTS::get))
                .map(each -> allow(
                        "u" + bits,
                        each.entry().operation(),
                        each.pattern().resourceType(),
                        each.pattern().name()));
    }

    private static AclBinding allow(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    @SuppressWarnings("unchecked") // the clients differ in the type of their values
    private static <V> Map<String, V> login(HighwaterTestCluster cluster, String user, String... more) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                cluster.bootstrapServers(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                PLAIN + " username=" + user + " password=" + user + ";"));
        for (int at = 0; at < more.length; at += 2) {
            settings.put(more[at], more[at + 1]);
        }
        return (Map<String, V>) settings;
    }

    private static HighwaterTestCluster.Builder secured() {
        return HighwaterTestCluster.builder()
                .config("highwater.http.port", "0")
                .config("listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT")
                .config("sasl.enabled.mechanisms", "PLAIN")
                .config("sasl.mechanism.inter.broker.protocol", "PLAIN")
                .config("offsets.topic.num.partitions", "1")
                .config("transaction.state.log.num.partitions", "1")
                .config(
                        "listener.name.plaintext.plain.sasl.jaas.config",
                        IntStream.range(0, USERS)
                                .mapToObj(bits -> " user_u" + bits + "=u" + bits)
                                .collect(Collectors.joining(
                                        "", PLAIN + " username=broker password=broker user_broker=broker", ";")))
                .config("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
                .config("super.users", "User:ANONYMOUS;User:broker");
    }
}
