package io.highwater.itests.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The first screen of Cluster, evaluated by {@code promtool} on made-up series of five brokers and two separate
 * controllers. The cluster is healthy except from second 600 to 890. {@link PrometheusIT} has a real cluster.
 */
@Tag("long")
class FirstScreenIT {
    private static final String TROUBLES = "cluster: Troubles, now and in the last hour";
    private static final String TROUBLES_NOW = "cluster: Troubles now";
    private static final String CONTROLLER = "kafka_controller_kafkacontroller_";
    private static final String REGISTRATION_OF_12 = CONTROLLER + "brokerregistrationstate{broker='12'}";
    private static final int FENCED = 10;
    private static final int ACTIVE = 30;
    private static final String ABSENT = "stale";
    private static final List<Integer> BROKERS = List.of(1, 2, 3, 12, 30);
    private static final int STEP_SECONDS = 10;
    private static final int FIRST_SECOND = 600;
    private static final int LAST_SECOND = 890;
    private static final int END_SECOND = 1200;

    @TempDir
    Path directory;

    /** The value of each series, by the second. */
    private final Map<String, IntFunction<Object>> series = new TreeMap<>();

    private final List<JsonObject> expectations = new ArrayList<>();

    /** Controller 101 is active. One partition is led by broker 1 and followed by 12, and the other is on 2 alone. */
    @BeforeEach
    void healthy() {
        Stream.concat(BROKERS.stream(), Stream.of(101, 102)).forEach(id -> {
            put(id, "up", 1);
            put(id, "highwater_network_bytes_in_total{broker='" + id + "'}", 1);
            if (BROKERS.contains(id)) {
                put(id, "kafka_server_kafkaserver_brokerstate", 3);
                put(101, CONTROLLER + "brokerregistrationstate{broker='" + id + "'}", ACTIVE);
            } else {
                put(id, CONTROLLER + "activecontrollercount", id == 101 ? 1 : 0);
                put(id, CONTROLLER + "activebrokercount", BROKERS.size());
                put(id, CONTROLLER + "globalpartitioncount", 2);
            }
        });
        put(1, "kafka_cluster_partition_replicascount{topic='t',partition='0'}", 2);
        put(12, "kafka_cluster_partition_replicascount{topic='t',partition='0'}", 0);
        put(2, "kafka_cluster_partition_replicascount{topic='t',partition='1'}", 1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            12  | kafka_log_logmanager_offlinelogdirectorycount | 0 | 1 | log directory failed | had a failed log directory
            12  | highwater_log_directory_stalled | 0 | 1 | disk hangs or crawls | disk hung or crawled
            12  | highwater_broker_well | 1 | 0 | cut off, or disk is full | was cut off, or disk was full
            12  | highwater_damaged_replicas | 0 | 1 | replicas offline or corrupt | had offline or corrupt replicas
            12  | kafka_server_kafkaserver_brokerstate | 3 | 2 | starting or stopping | was starting or stopping
            101 | kafka_controller_kafkacontroller_brokerregistrationstate{broker='12'} | 30 | 10 | fenced | was fenced
            1   | highwater_follower_max_lag_seconds{follower='12'} | 0 | 11 | follower falls behind | follower fell behind
            """)
    void aTroubleOfABrokerIsListed(int reporter, String name, int healthy, int troubled, String now, String afterwards)
            throws Exception {
        put(reporter, name, healthy);
        change(reporter, name, troubled);

        assertListed("broker 12", now, afterwards);
    }

    @ParameterizedTest
    @CsvSource({"12, broker 12", "102, controller 102"})
    void aDeadNodeIsListed(int id, String where) throws Exception {
        kill(id);
        change(101, REGISTRATION_OF_12, id == 12 ? FENCED : ACTIVE);

        assertListed(where, "dead", "was dead");
    }

    @Test
    void aBrokerThatOnlyPrometheusCannotReachIsNotDead() throws Exception {
        kill(12);

        assertListed("broker 12", "does not answer", "did not answer");
    }

    /** In Kubernetes, the target of a deleted pod is removed. */
    @Test
    void aBrokerWhoseTargetIsGoneIsDead() throws Exception {
        kill(12);
        change(12, "up", ABSENT);
        change(101, REGISTRATION_OF_12, FENCED);

        assertListed("broker 12", "dead", "was dead");
    }

    @Test
    void aFollowerThatHasNeverCaughtUpIsListedWhilePartitionsAreUnderReplicated() throws Exception {
        put(1, "highwater_follower_never_caught_up{follower='12'}", 1);
        put(1, "kafka_server_replicamanager_underreplicatedpartitions", 0);
        change(1, "kafka_server_replicamanager_underreplicatedpartitions", 1);

        assertListed("broker 12", "follower falls behind", "follower fell behind");
    }

    @Test
    void aQuorumWithoutALeaderIsListed() throws Exception {
        change(101, CONTROLLER + "activecontrollercount", 0);

        assertListed("quorum", "no active controller", "had no active controller");
    }

    /** A lag is listed once it is 35 s old, so it began that much earlier. */
    @Test
    void aGrowingLagIsListedAndASteadyOneIsNot() throws Exception {
        series.put(
                key(1, "highwater_consumergroup_total_lag_records{consumergroup='g'}"),
                second -> isTrouble(second) ? second : 0);
        series.put(
                key(1, "highwater_consumergroup_total_lag_records{consumergroup='steady'}"),
                second -> 450 + second % 70 / 10);
        put(1, "highwater_consumergroup_max_lag_seconds{consumergroup='g'}", 0);
        change(1, "highwater_consumergroup_max_lag_seconds{consumergroup='g'}", 60);
        put(1, "highwater_consumergroup_max_lag_seconds{consumergroup='steady'}", 150);

        assertListed("group g", FIRST_SECOND - 35, "lag is growing", "lag grew");
    }

    /** For one scrape, the old coordinator's last sample stands beside the new one's first. */
    @Test
    void aLagCountsOnceWhenItsCoordinatorMoves() throws Exception {
        for (String lag : List.of(
                "kafka_consumergroup_lag_sum{consumergroup='g',topic='t'}",
                "highwater_consumergroup_total_lag_records{consumergroup='g'}")) {
            series.put(key(1, lag), second -> second <= FIRST_SECOND ? 450 : ABSENT);
            series.put(key(2, lag), second -> second >= FIRST_SECOND ? 450 : ABSENT);
        }
        put(2, "highwater_consumergroup_max_lag_seconds{consumergroup='g'}", 150);

        expect("cluster: Consumer lag by group, in records", 0, FIRST_SECOND, Map.of("{consumergroup='g'}", 450));
        assertNothingListed();
    }

    @ParameterizedTest
    @CsvSource({"60, 0", "601, 1"})
    void aFewRecordsAreATroubleOnlyAfterTenMinutes(int lagSeconds, int troubles) throws Exception {
        series.put(key(1, "highwater_consumergroup_total_lag_records{consumergroup='g'}"), second -> second / 30);
        put(1, "highwater_consumergroup_max_lag_seconds{consumergroup='g'}", lagSeconds);

        expect(TROUBLES_NOW, 0, LAST_SECOND, Map.of("{}", troubles));
        assertExpectations();
    }

    /** Broker 12 still reports one of these partitions, and no node reports the other. */
    @Test
    void withoutAControllerThePartitionsOfDeadLeadersAreOffline() throws Exception {
        put(3, "kafka_cluster_partition_replicascount{topic='other',partition='0'}", 1);
        put(102, CONTROLLER + "globalpartitioncount", 3);
        List.of(1, 2, 101).forEach(this::kill);

        for (String tile : List.of("Under-replicated", "Under min ISR", "Offline partitions")) {
            expect("cluster: " + tile, 0, LAST_SECOND, Map.of("{}", 2));
        }
        assertExpectations();
    }

    @ParameterizedTest
    @CsvSource({"101", "30"})
    void zeroIsUnknownWhileTheControllerOrABrokerThatIsNotFencedIsSilent(int id) throws Exception {
        kill(id);

        for (String tile : List.of("Under-replicated", "At min ISR", "Under min ISR", "Offline partitions")) {
            expect("cluster: " + tile, 0, LAST_SECOND, Map.of());
            expect("cluster: " + tile, 0, END_SECOND, Map.of("{}", 0));
        }
        expect("cluster: Partitions in trouble", 5, LAST_SECOND, Map.of("{}", 1));
        assertExpectations();
    }

    /** The first scrapes of broker 1 fail. */
    @Test
    void nothingIsWrongWhileTheFirstScrapesArrive() throws Exception {
        series.replaceAll((name, values) ->
                name.contains("instance='n12'") ? values : second -> second < 30 ? ABSENT : values.apply(second));
        series.put(key(1, "up"), second -> second < 30 ? 0 : 1);

        expect("cluster: Under-replicated", 0, STEP_SECONDS, Map.of());
        expect("cluster: Offline partitions", 0, STEP_SECONDS, Map.of());
        assertNothingListed();
    }

    private void assertNothingListed() throws Exception {
        expect(TROUBLES, 0, END_SECOND, Map.of("{where='cluster'}", code("no trouble recorded")));
        assertExpectations();
    }

    private void assertListed(String where, String now, String afterwards) throws Exception {
        assertListed(where, FIRST_SECOND, now, afterwards);
    }

    /** Since and Ended are the nearest steps without the trouble. */
    private void assertListed(String where, int sinceSecond, String now, String afterwards) throws Exception {
        String row = "{where='" + where + "'}";
        expect(TROUBLES, 0, LAST_SECOND, Map.of(row, code(now)));
        expect(TROUBLES, 1, LAST_SECOND, Map.of(row, (sinceSecond - STEP_SECONDS) * 1000));
        expect(TROUBLES, 2, LAST_SECOND, Map.of(row, 0));
        expect(TROUBLES, 0, END_SECOND, Map.of(row, code(afterwards)));
        expect(TROUBLES, 2, END_SECOND, Map.of(row, (LAST_SECOND + STEP_SECONDS) * 1000));
        expect(TROUBLES_NOW, 0, LAST_SECOND, Map.of("{}", 1));
        expect(TROUBLES_NOW, 0, END_SECOND, Map.of("{}", 0));
        assertExpectations();
    }

    private static int code(String words) {
        Panel table = Panel.named(TROUBLES);
        return IntStream.range(0, 200)
                .filter(code -> table.text(code).equals(words))
                .findFirst()
                .orElseThrow();
    }

    private void put(int node, String name, int value) {
        series.put(key(node, name), second -> value);
    }

    private void change(int node, String name, Object value) {
        series.compute(key(node, name), (key, usual) -> second -> isTrouble(second) ? value : usual.apply(second));
    }

    private void kill(int node) {
        series.replaceAll((name, usual) -> name.contains("instance='n" + node + "'")
                ? second -> isTrouble(second) ? ABSENT : usual.apply(second)
                : usual);
        change(node, "up", 0);
    }

    private static boolean isTrouble(int second) {
        return second >= FIRST_SECOND && second <= LAST_SECOND;
    }

    private static String key(int node, String name) {
        String target = "{job='j',instance='n" + node + "'";
        return name.contains("{") ? name.replace("{", target + ",") : name + target + "}";
    }

    private void expect(String panel, int query, int second, Map<String, Number> byLabels) {
        expectations.add(JsonObject.of(
                "expr",
                Panel.named(panel).queries().get(query).replace("$job", "j"),
                "eval_time",
                second + "s",
                "exp_samples",
                byLabels.entrySet().stream()
                        .map(each -> JsonObject.of("labels", each.getKey(), "value", each.getValue()))
                        .toList()));
    }

    private void assertExpectations() throws Exception {
        List<JsonObject> input = new ArrayList<>();
        series.forEach((name, values) -> input.add(JsonObject.of(
                "series",
                name,
                "values",
                IntStream.rangeClosed(0, END_SECOND / STEP_SECONDS)
                        .mapToObj(step -> values.apply(step * STEP_SECONDS).toString())
                        .collect(Collectors.joining(" ")))));
        JsonObject test =
                JsonObject.of("interval", STEP_SECONDS + "s", "input_series", input, "promql_expr_test", expectations);
        JsonObject tests = JsonObject.of("evaluation_interval", STEP_SECONDS + "s", "tests", List.of(test));
        Path file = Files.writeString(directory.resolve("first-screen.yml"), tests.encode());

        assertThat(PrometheusServer.promtool("test", "rules", file.toString())).contains("SUCCESS");
    }
}
