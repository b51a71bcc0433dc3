package io.highwater.itests.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.LaunchedCluster;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Dashboards and alerts with a real Prometheus. Fails unless {@code prometheus} and {@code promtool} are on the PATH. */
@Tag("long")
class PrometheusIT {
    private static final List<Panel> PANELS = Panel.all();

    /** Three of orders, and those of the groups' offsets. */
    private static final int PARTITIONS = 3 + 50;

    /** Alerts that depend on the machine's speed and disk. */
    private static final Set<String> OF_THE_MACHINE = Set.of(
            "AckWaitSlow",
            "ProduceSlow",
            "EventLoopsBusy",
            "CoordinatorSlow",
            "FlushSlow",
            "DiskSpaceLow",
            "DiskWillFill");

    /** Alerts that outlast a failure by minutes. */
    private static final Set<String> OF_THE_PAST = Set.of("IsrChurn", "RefusedIsrChanges", "PreferredReplicaImbalance");

    /** Queries that list only what is wrong or has changed. */
    private static final Pattern MAY_BE_EMPTY =
            Pattern.compile("topk|@ end|^\\(max by [^{]*partition_offline|group_rebalances_total.*> 0");

    @TempDir
    Path directory;

    private LaunchedCluster cluster;
    private PrometheusServer prometheus;

    @Test
    void alertsAreValidAndPassTheirUnitTests() throws Exception {
        assertThat(PrometheusServer.promtool("check", "rules", Dashboards.RULES.toString()))
                .contains("SUCCESS: " + Dashboards.alertNames().size());
        assertThat(PrometheusServer.promtool(
                        "test", "rules", Dashboards.RULES_TEST.toString(), Dashboards.RULES_TEST_OF_DAYS.toString()))
                .contains("SUCCESS");
    }

    @Test
    void panelsAndAlertsFollowAClusterThatLosesTwoNodesAndHeals() throws Exception {
        try (LaunchedCluster launched = new LaunchedCluster(directory.resolve("highwater"), 3, "");
                PrometheusServer server = new PrometheusServer(
                        directory, Stream.of(1, 2, 3).map(launched::httpAddress).toList())) {
            cluster = launched;
            prometheus = server;
            cluster.up();
            eventually(this::assertHealthy);
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.address(1)))) {
                underTraffic(admin);
                createFragileTopics(admin);
                withOneDead();
                withTwoDead();
                healed(admin);
            }
        }
    }

    private void underTraffic(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("orders", Optional.of(3), Optional.empty())))
                .all()
                .get();
        try (Traffic traffic = new Traffic(cluster.address(1), admin, "orders")) {
            traffic.awaitReading();
            eventually(() -> assertThat(PANELS.stream()
                            .flatMap(panel -> panel.queries().stream())
                            .filter(query -> prometheus.query(query).isEmpty()))
                    .allMatch(MAY_BE_EMPTY
                            .asPredicate()
                            .or(Dashboards::needsTiering)
                            .or(Dashboards::needsBackupStore)));
            eventually(this::assertHealthy);
            assertThat(shown("broker: Requests"))
                    .containsKeys("FetchConsumer", "FetchFollower")
                    .doesNotContainKey("Fetch");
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
            assertIsrTiles(0, 2, 0);
            assertThat(tile("cluster: Durability lint")).isEqualTo("red 2");
        });
    }

    private void withOneDead() {
        double removedBefore = removedFromIsrs();

        cluster.kill(3);

        eventually(() -> {
            assertStates("running", "running", "dead");
            assertThat(shown("broker: Partitions led")).containsEntry(cluster.httpAddress(3), "dead");
            assertThat(shown("kraft: Role").values()).containsExactlyInAnyOrder("leader", "following", "dead");
            assertThat(shown("kraft: Brokers by state").values()).containsExactly("active", "active", "fenced");
            assertThat(tile("cluster: Brokers serving")).isEqualTo("red 0.67");
            assertIsrTiles(PARTITIONS + 2, PARTITIONS + 1, 1);
            assertThat(shown("replication: Under-replicated partitions by name"))
                    .hasSize(PARTITIONS + 2);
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

    /** Without a quorum no ISR changes, and only the partitions of the surviving leader are counted. */
    private void withTwoDead() {
        int led = Integer.parseInt(shown("broker: Partitions led").get(cluster.httpAddress(1)));

        cluster.kill(2);

        eventually(() -> {
            assertStates("running", "dead", "dead");
            assertThat(tile("cluster: Brokers serving")).isEqualTo("red 0.33");
            assertThat(tile("cluster: Active controllers")).isEqualTo("red 0");
            assertThat(tile("kraft: Nodes disagree")).isEqualTo("orange unknown");
            assertIsrTiles(led, led - 1, 1);
            assertThat(tile("cluster: Offline partitions")).isEqualTo("red " + (PARTITIONS + 3 - led));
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
            assertIsrTiles(0, 2, 0);
            assertThat(shown("replication: ISR churn by cause")).containsKey("expand caught_up");
            assertThat(shown("cluster: Offline partitions by name")).isEmpty();
        });
        admin.deleteTopics(List.of("strict", "single")).all().get();
        // Kafka counts the return of the only replica of single as an unclean election, which must not raise an alarm.
        eventually(this::assertHealthy);
    }

    private void assertHealthy() {
        assertStates("running", "running", "running");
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
        assertThat(shown("broker: State").values()).containsExactly(byNode);
        assertThat(shown("cluster: Brokers").values()).containsExactly(byNode);
    }

    private void assertIsrTiles(int underReplicated, int atMinIsr, int underMinIsr) {
        List<String> expected = Stream.of(underReplicated, atMinIsr, underMinIsr)
                .map(count -> (count == 0 ? "green " : "red ") + count)
                .toList();
        for (String dashboard : List.of("cluster: ", "replication: ")) {
            assertThat(Stream.of("Under-replicated", "At min ISR", "Under min ISR")
                            .map(title -> tile(dashboard + title)))
                    .as(dashboard)
                    .containsExactlyElementsOf(expected);
        }
    }

    /** As counted by the nodes 1 and 2. */
    private double removedFromIsrs() {
        String others = "instance!=\"" + cluster.httpAddress(3) + "\"";
        return prometheus
                .query("sum(highwater_isr_changes_total{direction=\"shrink\"," + others + "})")
                .getOrDefault("", Double.NaN);
    }

    /** Colour and text of a tile with one value. */
    private String tile(String name) {
        Panel panel = panel(name);
        double value = prometheus.query(panel.queries().get(0)).getOrDefault("", Double.NaN);
        return panel.color(value) + " " + panel.text(value);
    }

    /** The text for each series of a panel's first query. */
    private Map<String, String> shown(String name) {
        Panel panel = panel(name);
        Map<String, String> shown = new TreeMap<>();
        prometheus.query(panel.queries().get(0)).forEach((series, value) -> shown.put(series, panel.text(value)));
        return shown;
    }

    private static Panel panel(String name) {
        return PANELS.stream()
                .filter(panel -> panel.toString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private List<String> firing() {
        return prometheus.firing().stream()
                .filter(alert -> !OF_THE_MACHINE.contains(alert) && !OF_THE_PAST.contains(alert))
                .toList();
    }

    /** Also waits until Prometheus listens. */
    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(500))
                .ignoreException(UncheckedIOException.class)
                .untilAsserted(assertion);
    }
}
