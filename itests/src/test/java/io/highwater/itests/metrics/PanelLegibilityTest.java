package io.highwater.itests.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Rules for the layout, colours and units of all panels, on a laptop with Grafana's side menu open. */
class PanelLegibilityTest {
    private static final List<Panel> GRAPHS = ofType("timeseries");
    private static final List<Panel> TABLES = ofType("table");
    private static final Pattern OF_A_NODE = Pattern.compile("\\{\\{(broker|follower)}}");

    private static final int GRID_WIDTH_PX = 1040;
    private static final int FIRST_SCREEN_ROWS = 18;
    private static final double LETTER_PX = 7.7;

    /** The padding, the icon of the description and the menu button. */
    private static final int BESIDE_A_TITLE_PX = 95;

    /** The padding and the scroll bar. */
    private static final int BESIDE_COLUMNS_PX = 40;

    /** Room for a name of about forty letters. */
    private static final int NAME_PX = 300;

    @Test
    void titlesAreWhole() {
        assertThat(Panel.all())
                .allMatch(panel ->
                        panel.json().getString("title").length() * LETTER_PX + BESIDE_A_TITLE_PX <= widthPx(panel));
    }

    /** The letters of a tile shrink with each further value. */
    @Test
    void aTileHasOneValue() {
        assertThat(ofType("stat")).allMatch(panel -> panel.legends().equals(List.of("__auto")));
    }

    @Test
    void aTileWithoutDataSaysSo() {
        assertThat(ofType("stat")).noneMatch(panel -> panel.text(Double.NaN).equals("NaN"));
    }

    @Test
    void allColumnsFitIntoTheirTable() {
        assertThat(TABLES)
                .allMatch(table ->
                        columns(table).mapToInt(name -> widthPx(table, name)).sum() + BESIDE_COLUMNS_PX
                                <= widthPx(table));
    }

    @Test
    void columnsOfNamesHaveRoom() {
        assertThat(TABLES)
                .allMatch(table -> columns(table)
                        .filter(List.of("Topic", "Group", "Subject")::contains)
                        .allMatch(name -> widthPx(table, name) >= NAME_PX));
    }

    @Test
    void tablesAreSortedByTheirColumns() {
        assertThat(TABLES).allSatisfy(table -> {
            JsonArray sortBy = table.json().getJsonObject("options").getJsonArray("sortBy", new JsonArray());
            assertThat(sortBy.stream().map(key -> ((JsonObject) key).getString("displayName")))
                    .as("%s", table)
                    .isNotEmpty()
                    .isSubsetOf(columns(table).toList());
        });
    }

    /** The replicas of one partition are few. A last value would be stale for a dead node. */
    @Test
    void aLegendOfAnyLengthBeginsWithTheLineThatStandsOut() {
        assertThat(GRAPHS)
                .filteredOn(graph -> graph.legends().toString().contains("{{")
                        && !graph.queries().get(0).contains("$partition"))
                .isNotEmpty()
                .allSatisfy(graph -> {
                    JsonObject legend = graph.json().getJsonObject("options").getJsonObject("legend");
                    assertThat(Stream.of("displayMode", "calcs", "sortBy", "sortDesc")
                                    .map(legend::getValue)
                                    .toList())
                            .as("%s", graph)
                            .hasToString(
                                    legend.getBoolean("sortDesc", true)
                                            ? "[table, [\"max\"], Max, true]"
                                            : "[table, [\"min\"], Min, false]");
                });
    }

    @Test
    void aNodeHasItsOwnColourInAllGraphs() {
        Panel first = Panel.named("cluster: Bytes in");

        assertThat(IntStream.rangeClosed(1, 20).mapToObj(id -> first.lineColor("broker " + id)))
                .doesNotHaveDuplicates();
        for (int id : IntStream.concat(IntStream.rangeClosed(0, 30), IntStream.of(101, 1012))
                .toArray()) {
            Optional<String> color = first.lineColor("broker " + id);
            assertThat(color).isPresent();
            assertThat(GRAPHS)
                    .allMatch(graph -> graph.legends().stream()
                            .filter(OF_A_NODE.asPredicate())
                            .map(legend -> OF_A_NODE.matcher(legend).replaceFirst(Integer.toString(id)))
                            .allMatch(name -> graph.lineColor(name).equals(color)));
        }
    }

    @Test
    void aLineWithAFixedNameHasAFixedColour() {
        assertThat(GRAPHS)
                .allMatch(graph -> graph.legends().stream()
                        .allMatch(name ->
                                name.contains("{{") || graph.lineColor(name).isPresent()));
    }

    @ParameterizedTest
    @CsvSource({
        "Partitions in trouble, under-replicated, yellow",
        "Partitions in trouble, under min ISR, red",
        "Partitions in trouble, all in sync, green",
        "ISR churn by cause, shrink: fenced, red",
        "ISR churn by cause, expand: caught_up, green",
        "groups by state, Stable, green",
        "groups by state, PreparingRebalance, orange",
        "groups by state, NotReady, red",
        "Threads by state, BLOCKED, red",
        "Elections, unclean, red",
        "Dead letters, lost, red"
    })
    void theColourOfAStateFollowsItsMeaning(String title, String line, String color) {
        assertThat(GRAPHS)
                .filteredOn(graph -> graph.toString().endsWith(title))
                .isNotEmpty()
                .allMatch(graph -> graph.lineColor(line).equals(Optional.of(color)));
    }

    /** Grafana writes these as "c/s" and "ops/s". */
    @Test
    void noRateHasAnObscureUnit() {
        assertThat(Panel.all())
                .noneMatch(
                        panel -> List.of("cps", "ops").contains(panel.defaults().getString("unit")));
    }

    @Test
    void theFirstScreenOfClusterHasEachCountAsATileAndOverTime() {
        List<Panel> first = Panel.all().stream()
                .filter(panel ->
                        panel.dashboard().equals("cluster") && panel.grid("y") + panel.grid("h") <= FIRST_SCREEN_ROWS)
                .toList();

        for (String count : List.of("under-replicated", "at min ISR", "under min ISR", "offline")) {
            assertThat(first)
                    .anyMatch(panel -> panel.is("stat")
                            && panel.toString().toLowerCase(Locale.ROOT).contains(count.toLowerCase(Locale.ROOT)))
                    .anyMatch(panel -> panel.legends().stream().anyMatch(name -> name.startsWith(count)));
        }
        assertThat(first)
                .filteredOn(panel -> panel.is("table"))
                .anyMatch(table -> columns(table).anyMatch("Since"::equals));
    }

    private static List<Panel> ofType(String type) {
        return Panel.all().stream().filter(panel -> panel.is(type)).toList();
    }

    private static Stream<String> columns(Panel table) {
        JsonObject organize =
                Dashboards.objects(table.json(), "transformations").get(1).getJsonObject("options");
        return organize.getJsonObject("renameByName").getMap().values().stream().map(String.class::cast);
    }

    private static int widthPx(Panel panel) {
        return GRID_WIDTH_PX * panel.grid("w") / 24;
    }

    /** Grafana's default is at least 150. */
    private static int widthPx(Panel table, String column) {
        return (int) table.overridden("byName", column, "custom.width")
                .or(() -> table.overridden("byName", column, "custom.minWidth"))
                .orElse(150);
    }
}
