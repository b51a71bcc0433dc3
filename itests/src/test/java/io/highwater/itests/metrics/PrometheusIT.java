package io.highwater.itests.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.metrics.PrometheusServer.Job;
import io.highwater.itests.rig.LaunchedCluster;
import io.highwater.itests.rig.Scrape;
import io.vertx.core.json.JsonObject;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dashboards and alerts with a real Prometheus. Fails unless {@code prometheus} and {@code promtool} are on the PATH. */
@Tag("long")
class PrometheusIT {
    private static final List<Panel> PANELS = Panel.all();

    /** Those of the demo's topics, of the groups' offsets, and of the transactions' state. */
    private static final int PARTITIONS = 15 + 3 + 3;

    private static final int SCRAPE_SECONDS = 5;
    private static final String DEMO = "demo";
    private static final String SINGLE = "single";
    private static final String TROUBLES = "cluster: Troubles, now and in the last hour";

    /** Alerts that outlast a failure by minutes. */
    private static final Set<String> OF_THE_PAST = Set.of("IsrChurn", "RefusedIsrChanges", "PreferredReplicaImbalance");

    @TempDir
    Path directory;

    private LaunchedCluster cluster;
    private PrometheusServer prometheus;

    /** The cluster that is selected on the dashboards. */
    private String job = SINGLE;

    @Test
    void alertsAreValidAndPassTheirUnitTests() throws Exception {
        assertThat(PrometheusServer.promtool("check", "rules", Dashboards.RULES.toString()))
                .contains("SUCCESS: " + Dashboards.alertNames().size());
        List<String> command = new ArrayList<>(List.of("test", "rules"));
        for (Path tests : Dashboards.RULES_TESTS) {
            List<Path> parts = RuleTests.split(tests, directory);
            assertThat(parts).isNotEmpty();
            parts.forEach(part -> command.add(part.toString()));
        }
        assertThat(PrometheusServer.promtool(command.toArray(String[]::new))).contains("SUCCESS");
    }

    /** Follower 2 has not fetched partition 0, and lags in more partitions than a table lists. */
    @ParameterizedTest
    @CsvSource({"records, Lag in records, Followers furthest behind", "seconds, Lag in time, Followers longest behind"})
    void aFollowerWithoutALagIsNotHiddenByOthers(String unit, String graph, String table) throws Exception {
        Map<String, Integer> series = new TreeMap<>(Map.of("up{job='j',instance='a'}", 1));
        IntStream.range(0, 30)
                .forEach(partition -> series.put(
                        "highwater_follower_lag_%s{job='j',instance='a',topic='t',partition='%d',follower='2'}"
                                .formatted(unit, partition),
                        partition == 0 ? -1 : partition));
        List<String> lines = Panel.named("replication: " + graph).queries();

        assertSum(series, lines.get(0), 29);
        assertSum(series, lines.get(lines.size() - 1), 1);
        assertSum(series, "(" + Panel.named("replication: " + table).queries().get(0) + ") < 0", -1);
    }

    /** While a group moves, two coordinators may report it. */
    @Test
    void theTileOfGroupsCountsEachGroupOnce() throws Exception {
        String query = Panel.named("groups: Groups").queries().get(0);

        assertSum(
                Map.of(
                        "kafka_server_kafkaserver_brokerstate{job='j'}", 3,
                        "kafka_controller_kafkacontroller_activecontrollercount{job='j'}", 1,
                        "kafka_controller_kafkacontroller_activebrokercount{job='j'}", 1),
                query,
                0);
        assertSum(
                Map.of(
                        "kafka_consumergroup_members{job='j',instance='a',consumergroup='moving'}", 5,
                        "kafka_consumergroup_members{job='j',instance='b',consumergroup='moving'}", 5,
                        "kafka_consumergroup_members{job='j',instance='b',consumergroup='empty'}", 0),
                query,
                2);
    }

    /** Lets promtool evaluate a panel's query on these series of the job {@code j}. */
    private void assertSum(Map<String, Integer> series, String query, int sum) throws Exception {
        List<JsonObject> input = series.entrySet().stream()
                .map(each -> JsonObject.of(
                        "series", each.getKey(), "values", each.getValue().toString()))
                .toList();
        JsonObject expected = JsonObject.of(
                "expr",
                "sum(" + query.replace("$job", "j").replace("$topic", ".*") + ")",
                "exp_samples",
                List.of(JsonObject.of("labels", "{}", "value", sum)));
        JsonObject test = JsonObject.of("interval", "1m", "input_series", input, "promql_expr_test", List.of(expected));
        Path file = Files.writeString(
                directory.resolve("panel.yml"),
                JsonObject.of("tests", List.of(test)).encode());

        assertThat(PrometheusServer.promtool("test", "rules", file.toString())).contains("SUCCESS");
    }

    @Test
    void theDemoFillsAllPanelsWhichThenFollowItsFailures() throws Exception {
        try (LaunchedCluster launched = new LaunchedCluster(directory.resolve("highwater"), 3, "-XX:+UseSerialGC");
                SingleTlsNode single = new SingleTlsNode(directory.resolve(SINGLE));
                PrometheusServer server = new PrometheusServer(directory, jobs(launched, single))) {
            cluster = launched;
            prometheus = server;
            Process demo = cluster.demo();
            onASingleNode(single);
            job = DEMO;
            Stream.of(60, 15, SCRAPE_SECONDS).forEach(this::withAScrapeEvery);
            underTraffic();
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1)))) {
                createFragileTopics(admin);
                withOneDead();
                assertNoLineOfTheDeadNodeGoesOn();
                assertHistoryAgrees();
                awaitProgressOfAllGroups(admin);
                withTwoDead();
                healed(admin);
                assertHistoryAgrees();
                awaitProgressOfAllGroups(admin);
            }
            eventually(() -> assertThat(shown(TROUBLES)).containsEntry("broker 3", "was dead"));
            assertNoNodeHasChangedItsName();
            demo.destroy();
            assertThat(demo.waitFor()).isZero();
        }
    }

    /** The second job stands for another cluster, which no panel may mix with the selected one. */
    private static List<Job> jobs(LaunchedCluster demo, SingleTlsNode single) {
        List<String> targets = Stream.of(1, 2, 3).map(demo::httpAddress).toList();
        return List.of(
                new Job(DEMO, SCRAPE_SECONDS, targets, List.of()),
                new Job("other", 30, targets, List.of()),
                single.job(SINGLE));
    }

    private void onASingleNode(SingleTlsNode single) throws Exception {
        single.startWithATopic();
        eventually(() -> {
            assertThat(shown("cluster: Certificates by time left"))
                    .containsOnlyKeys("1 HTTP CN=node", "1 SECURE CN=node");
            assertThat(firing()).contains("CertificateExpiresSoon");
        });

        single.useCertificateEndingIn(90);

        eventually(() -> {
            assertThat(partitionsLed()).isEqualTo(Map.of("1", 1.0));
            assertAllIsGreen();
        });
        single.stop();
    }

    /** A scrape every 5 s is one every minute on a clock that runs twelve times as fast. */
    private void withAScrapeEvery(int seconds) {
        List<Panel> empty = new ArrayList<>(
                PANELS.stream().filter(panel -> !panel.isFolded()).toList());
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    empty.removeIf(panel -> prometheus.fills(job, panel, seconds / SCRAPE_SECONDS));
                    assertThat(empty)
                            .as("empty with a scrape every %d s", seconds)
                            .isEmpty();
                });
    }

    private void underTraffic() {
        eventually(() -> {
            assertHealthy();
            assertThat(shown("groups: Groups")).containsValue("3");
            assertThat(shown("cluster: Bytes in")).containsOnlyKeys("1", "2", "3");
            assertThat(shown("broker: Requests"))
                    .containsKeys("FetchConsumer", "FetchFollower", "EndTxn")
                    .doesNotContainKey("Fetch");
            assertThat(prometheus.query(
                            job, Panel.named("groups: Lag in time").queries().get(0) + " > 60"))
                    .containsOnlyKeys("analytics orders");
        });
        Dashboards.everyQuery().forEach(query -> prometheus.query(job, query)); // fails if one is refused
        // A misspelt name in an alert, or in a list of faults, would only give an empty result.
        ScrapedSeries scraped = new ScrapedSeries(
                Stream.of(1, 2, 3).map(cluster::httpPort).map(Scrape::at).toList());
        assertThat(Dashboards.everyQuery().stream()
                        .filter(query -> !Dashboards.needsFeature(query))
                        .flatMap(query -> PromQuery.parse(query).missingFrom(scraped).stream())
                        .filter(missing -> !missing.startsWith("highwater_partition_offline does not exist")))
                .isEmpty();
    }

    private static void awaitProgressOfAllGroups(Admin admin) throws Exception {
        for (String group : List.of("billing", "shipping", "analytics")) {
            Callable<Object> offsets = () -> admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get();
            Object before = offsets.call();
            Awaitility.await(group)
                    .atMost(Duration.ofMinutes(3))
                    .pollInterval(Duration.ofMillis(500))
                    .until(offsets, now -> !now.equals(before));
        }
    }

    private void createFragileTopics(Admin admin) throws Exception {
        admin.createTopics(List.of(
                        new NewTopic("strict", Map.of(0, List.of(1, 2, 3))).configs(Map.of("min.insync.replicas", "3")),
                        new NewTopic("single", Map.of(0, List.of(3))),
                        new NewTopic("second", Map.of(0, List.of(2, 1, 3)))))
                .all()
                .get();
        eventually(() -> {
            assertIsrTiles(0, 1, 0);
            assertThat(tile("cluster: Durability lint")).isEqualTo("orange 2");
        });
    }

    private void withOneDead() {
        double removedBefore = removedFromIsrs();

        cluster.kill(3);

        eventually(() -> {
            assertStates("running", "running", "dead");
            assertThat(partitionsLed()).containsOnlyKeys("1", "2");
            assertThat(shown(TROUBLES)).containsEntry("broker 3", "dead");
            assertThat(shown("replication: Leader and followers").values())
                    .containsExactlyInAnyOrder("leader", "follower", "dead");
            assertThat(lines("replication: In-sync replicas against their minimum"))
                    .containsExactly(2.0, 2.0);
            assertThat(shown("kraft: Role").values()).containsExactlyInAnyOrder("leader", "following", "dead");
            assertThat(shown("kraft: Brokers by state").values()).containsExactly("active", "active", "fenced");
            assertThat(tile("cluster: Brokers serving")).isEqualTo("red 0.67");
            assertIsrTiles(PARTITIONS + 3, PARTITIONS + 1, 2);
            assertPartitionsInTrouble(PARTITIONS + 3, PARTITIONS + 3, 2, 1);
            assertThat(shown("replication: Under-replicated partitions by name"))
                    .hasSize(PARTITIONS + 3);
            assertThat(shown("replication: Partitions at min ISR by name")).hasSize(PARTITIONS + 1);
            assertThat(shown("replication: Partitions under min ISR by name"))
                    .isEqualTo(Map.of("0 strict", "2", "0 single", "offline"));
            assertThat(tile("cluster: Offline partitions")).isEqualTo("red 1");
            assertThat(shown("cluster: Offline partitions by name")).isEqualTo(Map.of("0 single", "offline"));
            assertThat(shown("topics: Partitions")).containsEntry("0 single", "offline");
            assertThat(shown("topics: Topics")).containsEntry("single", "1");
            assertThat(shown("replication: ISR churn by cause")).containsKey("shrink fenced");
            assertThat(removedFromIsrs() - removedBefore).isGreaterThanOrEqualTo(PARTITIONS + 3);
            assertThat(firing())
                    .contains(
                            "BrokerDown",
                            "FencedBroker",
                            "OfflinePartitions",
                            "UnderReplicatedPartitions",
                            "AtMinIsr",
                            "UnderMinIsr")
                    .doesNotContain("NoActiveController", "UncleanLeaderElection");
        });
    }

    /** Without a quorum no ISR changes, and the partitions of the second dead leader are reported by nobody. */
    private void withTwoDead() {
        int led = partitionsLed().get("1").intValue();
        int offline = PARTITIONS + 3 - led;

        cluster.kill(2);

        eventually(() -> {
            assertStates("running", "dead", "dead");
            assertThat(tile("cluster: Brokers serving")).isEqualTo("red 0.33");
            assertThat(tile("cluster: Active controllers")).isEqualTo("red 0");
            assertThat(tile("kraft: Nodes disagree")).isEqualTo("orange unknown");
            assertThat(tile("kraft: Leader of the quorum")).isEqualTo("red none");
            assertIsrTiles(PARTITIONS + 3, led - 1, offline + 1);
            assertPartitionsInTrouble(PARTITIONS + 3, PARTITIONS + 3, offline + 1, offline);
            assertThat(tile("cluster: Offline partitions")).isEqualTo("red " + offline);
            assertThat(shown("cluster: Offline partitions by name"))
                    .containsEntry("0 single", "offline")
                    .containsEntry("0 second", "leader is dead");
            assertThat(shown("topics: Partitions")).hasSize(PARTITIONS + 3);
            assertThat(firing()).contains("BrokerDown", "NoActiveController", "OfflinePartitions", "UnderMinIsr");
        });
    }

    private void healed(Admin admin) throws Exception {
        cluster.up();

        eventually(() -> {
            assertIsrTiles(0, 1, 0);
            assertThat(shown("replication: ISR churn by cause")).containsKey("expand caught_up");
            assertThat(shown("cluster: Offline partitions by name")).containsOnlyKeys("(none)");
        });
        admin.deleteTopics(List.of("strict", "single")).all().get();
        // Kafka counts the return of the only replica of single as an unclean election, which must not raise an alarm.
        eventually(this::assertHealthy);
    }

    /** A rate outlives its node. What a leader knows of a dead follower is no value of that node. */
    private void assertNoLineOfTheDeadNodeGoesOn() {
        assertThat(PANELS)
                .filteredOn(panel -> panel.is("timeseries"))
                .allSatisfy(panel -> assertThat(queriesByNode(panel))
                        .filteredOn(query -> query.contains("group_left (broker)") && !query.contains("follower_lag"))
                        .allSatisfy(query -> assertThat(prometheus
                                        .query(job, "group by (broker) (" + query + ")")
                                        .keySet())
                                .as("%s", panel)
                                .isSubsetOf("1", "2")));
    }

    private void assertNoNodeHasChangedItsName() {
        assertThat(PANELS)
                .allSatisfy(panel -> assertThat(queriesByNode(panel))
                        .allSatisfy(query -> assertThat(prometheus.labelValues(job, query, "broker"))
                                .as("%s", panel)
                                .isSubsetOf("1", "2", "3")));
    }

    private static List<String> queriesByNode(Panel panel) {
        return IntStream.range(0, panel.queries().size())
                .filter(index -> panel.legends().get(index).contains("{{broker}}"))
                .mapToObj(panel.queries()::get)
                .toList();
    }

    /** Each count includes those after it. */
    private void assertPartitionsInTrouble(
            double underReplicated, double atMinIsr, double underMinIsr, double offline) {
        for (String dashboard : List.of("cluster: ", "replication: ")) {
            assertThat(lines(dashboard + "Partitions in trouble"))
                    .startsWith(underReplicated, atMinIsr, underMinIsr, offline);
        }
    }

    private Map<String, Double> partitionsLed() {
        return prometheus.query(job, Panel.named("cluster: Brokers").queries().get(1));
    }

    /** The present value of each query of a graph. */
    private List<Double> lines(String name) {
        return Panel.named(name).queries().stream()
                .map(query -> prometheus.query(job, query).getOrDefault("", Double.NaN))
                .toList();
    }

    /** The newest point of the live view's charts. */
    private void assertHistoryAgrees() {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + cluster.httpAddress(1) + "/api/history"))
                .build();
        eventually(() -> {
            List<JsonObject> points = Dashboards.objects(
                    new JsonObject(client.send(request, HttpResponse.BodyHandlers.ofString())
                            .body()),
                    "points");
            assertThat(points).isNotEmpty();
            JsonObject values = points.get(points.size() - 1).getJsonObject("values");
            int offline = values.getInteger("offline", -1);
            assertThat(tile("cluster: Offline partitions")).endsWith(" " + offline);
            // The page counts an offline partition as under-replicated, but not as under min ISR.
            assertIsrTiles(
                    values.getInteger("underReplicated"),
                    values.getInteger("atMinIsr"),
                    values.getInteger("underMinIsr") + offline);
        });
    }

    private void assertHealthy() {
        assertStates("running", "running", "running");
        assertAllIsGreen();
    }

    private void assertAllIsGreen() {
        assertIsrTiles(0, 0, 0);
        assertThat(PANELS.stream()
                        .filter(Panel::showsHealth)
                        .map(Panel::toString)
                        .filter(name -> !tile(name).startsWith("green")))
                .isEmpty();
        assertThat(tile("cluster: Last backup")).isEqualTo("text no store or no data");
        assertThat(firing()).isEmpty();
    }

    private void assertStates(String... byNode) {
        assertThat(shown("broker: Nodes").values()).containsExactly(byNode);
        assertThat(shown("cluster: Brokers").values()).containsExactly(byNode);
    }

    private void assertIsrTiles(int underReplicated, int atMinIsr, int underMinIsr) {
        List<String> expected = List.of(
                (underReplicated == 0 ? "green " : "orange ") + underReplicated,
                (atMinIsr == 0 ? "green " : "orange ") + atMinIsr,
                (underMinIsr == 0 ? "green " : "red ") + underMinIsr);
        for (String dashboard : List.of("cluster: ", "replication: ")) {
            assertThat(Stream.of("Under-replicated", "At min ISR", "Under min ISR")
                            .map(title -> tile(dashboard + title)))
                    .as(dashboard)
                    .containsExactlyElementsOf(expected);
        }
    }

    /** As counted by the nodes 1 and 2. */
    private double removedFromIsrs() {
        String others = "job=\"$job\",instance!=\"" + cluster.httpAddress(3) + "\"";
        return prometheus
                .query(job, "sum(highwater_isr_changes_total{direction=\"shrink\"," + others + "})")
                .getOrDefault("", Double.NaN);
    }

    /** Colour and text of a tile with one value. */
    private String tile(String name) {
        Panel panel = Panel.named(name);
        double value = prometheus.query(job, panel.queries().get(0)).getOrDefault("", Double.NaN);
        return panel.color(value) + " " + panel.text(value);
    }

    /** The text for each series of a panel's first query. */
    private Map<String, String> shown(String name) {
        Panel panel = Panel.named(name);
        Map<String, String> shown = new TreeMap<>();
        prometheus.query(job, panel.queries().get(0)).forEach((series, value) -> shown.put(series, panel.text(value)));
        return shown;
    }

    private List<String> firing() {
        return prometheus.firing(job).stream()
                .filter(alert -> !PrometheusServer.OF_THE_MACHINE.contains(alert) && !OF_THE_PAST.contains(alert))
                .toList();
    }

    /** Also waits until Prometheus listens. */
    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .ignoreException(UncheckedIOException.class)
                .untilAsserted(assertion);
    }
}
