package io.highwater.itests.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules for all panels and alerts, against the ways in which correct series can give a wrong picture. */
class PanelRulesTest {
    private static final List<Panel> PANELS = Panel.all();

    /** Series that come from one node only, and stand in queries beside those that come from all. */
    private static final String COUNTED_BY_ONE = "kafka_consumergroup_";

    /** With a range query, a dead node would keep its last value. */
    @Test
    void tilesAndTablesShowThePresent() {
        assertThat(PANELS)
                .filteredOn(panel -> panel.is("stat") || panel.is("table"))
                .allMatch(panel -> Dashboards.objects(panel.json(), "targets").stream()
                        .allMatch(target -> target.getBoolean("instant", false) && !target.getBoolean("range", true)));
    }

    @Test
    void eachRateHasTwoScrapesAlsoWithOneAMinute() {
        assertThat(using("__rate_interval")).isNotEmpty().allMatch(panel -> 4 * panel.stepSeconds() >= 2 * 60);
    }

    /** In Kubernetes, the address of a node changes at each restart. */
    @Test
    void nodesAreNamedByTheirIds() {
        assertThat(PANELS)
                .noneMatch(panel -> has(panel.json().encode(), "\\{\\{instance}}|\"instance\":\"(?!Address)"));
    }

    @Test
    void exactlyThePanelsOfFeaturesThatAreOffByDefaultAreFoldedAndSaySo() {
        assertThat(PANELS)
                .allMatch(panel -> panel.isFolded() == panel.queries().stream().anyMatch(Dashboards::needsFeature));
        assertThat(Dashboards.all().values().stream()
                        .flatMap(dashboard -> Dashboards.objects(dashboard, "panels").stream()))
                .allMatch(row -> row.getBoolean("collapsed", false)
                        == row.getString("title").contains("(empty without "));
    }

    @ParameterizedTest
    @CsvSource({"0, Under-replicated", "1, At min ISR", "2, Under min ISR"})
    void theCountsOfInSyncReplicasComeFirstAndLeadToTheirPartitions(int place, String title) {
        Panel list = of("replication").stream()
                .filter(panel -> panel.is("table") && has(panel.toString(), "(?i)" + title))
                .findFirst()
                .orElseThrow();

        for (String dashboard : List.of("cluster", "replication")) {
            Panel tile = of(dashboard).get(place);
            assertThat(tile).hasToString(dashboard + ": " + title);
            assertThat(Dashboards.objects(tile.defaults(), "links").get(0).getString("url"))
                    .startsWith(
                            "/d/highwater-replication?viewPanel=" + list.json().getInteger("id") + "&")
                    .contains("${datasource:queryparam}", "${job:queryparam}");
        }
    }

    @Test
    void aTileWithoutDataIsNotGreen() {
        assertThat(PANELS)
                .filteredOn(Panel::showsHealth)
                .isNotEmpty()
                .noneMatch(panel -> panel.color(Double.NaN).equals("green"));
    }

    @Test
    void listsOfNodesShowDeadOnesAsDead() {
        assertThat(PANELS)
                .filteredOn(panel -> !panel.is("timeseries") && has(panel.json().encode(), "max by \\(instance\\)"))
                .isNotEmpty()
                .allMatch(panel -> panel.queries().get(0).contains("max by (instance) (up{")
                        && panel.text(-1).equals("dead"));
    }

    @Test
    void listsOfPartitionsIncludeOfflineOnes() {
        assertThat(using("kafka_topic_partition"))
                .filteredOn(panel -> panel.is("table"))
                .isNotEmpty()
                .isSubsetOf(using("highwater_partition_offline"));
    }

    @Test
    void statesAreWords() {
        assertThat(
                        using(
                                "(brokerstate|registrationstate|current_state|current_leader|partition_leader)\\{[^}]*}(?! ==|\\)|\\[)"))
                .isNotEmpty()
                .allMatch(panel -> !panel.is("timeseries")
                        && panel.mappings().stream()
                                .anyMatch(mapping -> mapping.getString("type").equals("value")));
    }

    /** Kafka's counters lack the changes that the controller makes, as when a broker dies. */
    @Test
    void isrChangesIncludeThoseOfTheController() {
        assertThat(queriesWith("isrshrinks|isrexpands")).isEmpty();
    }

    @Test
    void adviceOfTheLintIsNoAlarm() {
        assertThat(queriesWith("lint_findings")).isEmpty();
    }

    @Test
    void requestsWithTwoNamesCountOnce() {
        assertThat(queriesWith("requestmetrics_requests_total"))
                .isNotEmpty()
                .allMatch(query -> has(query, "request=\"|request!~\"Fetch\\|ListClientMetricsResources\""));
    }

    @Test
    void totalsAreNotAddedToTheirParts() {
        assertThat(queriesWith("brokertopicmetrics_(?!replication|reassignment)"))
                .isNotEmpty()
                .allMatch(query -> has(query, "topic!?=\"\""));
    }

    @Test
    void whatEveryNodeReportsIsNotSummed() {
        assertThat(
                        queriesWith(
                                "uncleanleaderelections|brokercount|offlinepartitionscount|_global|imbalancecount|partition_offline"))
                .isNotEmpty()
                .noneMatch(query -> has(query, "\\bsum( by \\([^)]*\\) )?\\((?!group by|" + COUNTED_BY_ONE + ")"));
    }

    /** The default unit also holds for the columns of labels: partition 3 would be "3 s". */
    @Test
    void tablesHaveUnitsOnlyForSingleColumns() {
        assertThat(PANELS)
                .filteredOn(panel -> panel.is("table"))
                .allMatch(panel -> panel.defaults().getString("unit").equals("none"));
    }

    /** With any other unit, Grafana formats text that looks like a number: the topic 007 would be "7". */
    @Test
    void tablesShowNamesAsText() {
        assertThat(PANELS)
                .filteredOn(panel -> panel.is("table"))
                .allMatch(panel -> panel.overridden("byType", "string", "unit").equals(Optional.of("string")));
    }

    /** Without an order, the labels are sorted by name, and Partition stands before Topic. */
    @Test
    void columnsGoFromTheWholeToItsPartsAndThenToTheValues() {
        List<String> order = List.of(
                "where",
                "consumergroup",
                "topic",
                "partition",
                "broker",
                "follower",
                "instance",
                "listener",
                "subject",
                "Value");

        assertThat(PANELS).filteredOn(panel -> panel.is("table")).allSatisfy(panel -> {
            JsonObject organize =
                    Dashboards.objects(panel.json(), "transformations").get(1).getJsonObject("options");
            JsonObject places = organize.getJsonObject("indexByName");
            assertThat(places.fieldNames())
                    .isEqualTo(organize.getJsonObject("renameByName").fieldNames());
            assertThat(places.fieldNames().stream()
                            .sorted(Comparator.comparing(places::getInteger))
                            .map(column -> order.indexOf(column.replaceFirst(" #.", ""))))
                    .doesNotContain(-1)
                    .isSorted();
        });
    }

    /** Kafka's coordinator renews these gauges every 60 s. */
    @Test
    void countsOfGroupsThatMayBeStaleAreOnlyInGraphsThatSaySo() {
        assertThat(using("group_count|numgroups"))
                .isNotEmpty()
                .allMatch(panel -> panel.is("timeseries")
                        && panel.json().getString("description", "").contains("once a minute"));
    }

    /** A graph draws the number and not the word, and -1 is below its axis. */
    @Test
    void graphsHaveNoWordsForValues() {
        assertThat(PANELS)
                .filteredOn(panel -> panel.is("timeseries"))
                .allMatch(panel -> panel.mappings().isEmpty());
    }

    /** Prometheus extrapolates an increase. */
    @Test
    void countsAreWholeNumbers() {
        assertThat(using("increase\\("))
                .filteredOn(panel -> panel.is("stat") || panel.is("table"))
                .isSubsetOf(using("^round\\("));
    }

    /** A plain topk chooses other series at each point of a graph. */
    @Test
    void rankingsAreMadeOnceAndWithoutZeros() {
        assertThat(using("topk"))
                .isSubsetOf(using("topk.*(>|!=) 0\\)"))
                .filteredOn(panel -> panel.is("timeseries"))
                .isSubsetOf(using("topk.*@ end\\(\\)"));
    }

    @Test
    void aPartitionHasOneLineAndNotOneForEachReplica() {
        assertThat(PANELS)
                .filteredOn(panel -> panel.json().encode().contains("{{partition}}"))
                .isSubsetOf(using("^max by \\(topic, partition\\)"));
    }

    @Test
    void mappedFilesShareNoAxisWithMemory() {
        assertThat(queriesWith("jvm_buffer_pool")).isNotEmpty().allMatch(query -> query.contains("pool=\""));
    }

    @Test
    void alertsSayDurationsAndStatesInWords() throws IOException {
        assertThat(Files.readAllLines(Dashboards.RULES))
                .noneMatch(line -> has(line, "}} m?s\\b|state \\{\\{ \\$value"));
    }

    private static List<Panel> of(String dashboard) {
        return PANELS.stream()
                .filter(panel -> panel.dashboard().equals(dashboard))
                .toList();
    }

    private static List<Panel> using(String pattern) {
        return PANELS.stream()
                .filter(panel -> panel.queries().stream().anyMatch(query -> has(query, pattern)))
                .toList();
    }

    private static List<String> queriesWith(String pattern) {
        return Dashboards.everyQuery().stream()
                .filter(query -> has(query, pattern))
                .toList();
    }

    private static boolean has(String text, String pattern) {
        return Pattern.compile(pattern).matcher(text).find();
    }
}
