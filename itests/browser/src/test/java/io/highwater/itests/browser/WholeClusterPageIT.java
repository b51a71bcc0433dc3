package io.highwater.itests.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.TimeoutError;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Each number of each view equals that of Kafka's Admin client, or is marked as partial or unknown. The slice has more
 * groups than a list holds, a stopped broker, and a frozen one that serves the page. {@code -Dhighwater.page=all} adds
 * long lists of topics, findings and transactions, and the other states.
 */
@ExtendWith(Chromium.class)
@HighwaterCluster(
        brokers = 3,
        config = {
            "highwater.http.port=0",
            "min.insync.replicas=2",
            "offsets.topic.num.partitions=3",
            "transaction.state.log.num.partitions=1",
            "auto.leader.rebalance.enable=false",
            // A frozen broker keeps its roles however long the browser takes.
            "replica.lag.time.max.ms=3600000",
            "broker.session.timeout.ms=3600000",
            "highwater.controller.disconnect.grace.ms=-1"
        })
class WholeClusterPageIT {
    private static final boolean ALL = "all".equals(System.getProperty("highwater.page"));
    private static final int FILLING_TOPICS = ALL ? 2_010 : 0;
    private static final int FILLING_GROUPS = ALL ? 1_700 : 1_010;
    private static final int TRANSACTIONS = ALL ? 510 : 2;
    private static final int LISTED_TRANSACTIONS = 500;
    private static final String ORDERS = "orders.of.all.warehouses.in.the.north.and.the.west.v12";

    private final HighwaterTestCluster cluster;

    private enum State {
        WELL,
        FROZEN,
        DEAD,
        NO_CONTROLLER;

        /** Whether each replicated partition has a leader that answers. */
        boolean isLed() {
            return this == WELL || this == DEAD;
        }
    }

    WholeClusterPageIT(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void eachNumberIsRightOrMarked(Browser browser) throws Exception {
        try (Admin admin = Admin.create(
                Map.of("bootstrap.servers", cluster.bootstrapServers(), "default.api.timeout.ms", 300_000))) {
            cluster.createTopic(ORDERS, List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)), Map.of());
            openTransactions();
            TestBroker victim = cluster.leaderOf("__transaction_state", 0);
            TestBroker serving = cluster.broker(victim.id() % 3 + 1);
            fill(admin, victim.id(), serving.id());
            AdminFacts facts = AdminFacts.of(admin);
            assertThat(facts.transactions()).hasSize(TRANSACTIONS);
            assertThat(facts.lags()).hasSize(FILLING_GROUPS + 2);

            try (LiveViewPage live = LiveViewPage.open(browser, serving, 1280, 900)) {
                Page page = live.page();
                if (ALL) {
                    List<TopicPartitionInfo> whole = AdminFacts.partitions(admin);
                    new Views(live, State.WELL, facts, whole).check();
                    victim.pause();
                    assertThat(page.locator("#brokers [data-broker='" + victim.id() + "']"))
                            .containsText("answers late");
                    new Views(live, State.FROZEN, facts, whole).check();
                    victim.resume();
                }
                victim.stop();
                cluster.awaitFenced(victim.id(), true);
                List<TopicPartitionInfo> reduced = partitionsAt(serving);
                new Views(live, State.DEAD, facts, reduced).check();
                if (ALL) {
                    cluster.broker(serving.id() % 3 + 1).kill();
                    new Views(live, State.NO_CONTROLLER, facts, reduced).check();
                }

                serving.pause();
                assertThat(page.locator("#connection")).hasText("Not connected");
                assertThat(page.locator("#verdict")).hasAttribute("data-level", "unknown");
                assertThat(page.locator("#sum-under")).hasText("–");
                LiveViewPage.picture(page, "whole-silent");
                serving.resume();
                assertThat(page.locator("#verdict")).hasAttribute("data-level", "trouble");
                assertThat(live.errors()).isEmpty();
            }
        }
    }

    private List<TopicPartitionInfo> partitionsAt(TestBroker broker) throws Exception {
        cluster.awaitSameMetadata();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
            return AdminFacts.partitions(admin);
        }
    }

    /** The oldest ones have the last names. */
    private void openTransactions() throws Exception {
        for (int i = TRANSACTIONS; i > 0; i--) {
            var producer = new KafkaProducer<>(
                    Map.of(
                            "bootstrap.servers",
                            cluster.bootstrapServers(),
                            "transactional.id",
                            "transfers-" + i,
                            "transaction.timeout.ms",
                            900_000,
                            "retry.backoff.ms",
                            5),
                    new StringSerializer(),
                    new StringSerializer());
            try {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(ORDERS, 2, "key", "value")).get();
            } finally {
                producer.close(Duration.ZERO); // which leaves it open
            }
        }
    }

    /** The names of all that only fills a list sort before those that matter. */
    private void fill(Admin admin, int victim, int serving) throws Exception {
        cluster.createTopic("lonely", List.of(List.of(victim)), Map.of());
        cluster.createTopic(
                "uneven",
                List.of(List.of(serving, victim), List.of(victim, serving)),
                Map.of("min.insync.replicas", "1"));
        admin.alterPartitionReassignments(Map.of(
                        new TopicPartition("uneven", 1), Optional.of(new NewPartitionReassignment(List.of(victim)))))
                .all()
                .get();
        admin.createTopics(IntStream.range(0, FILLING_TOPICS)
                        .mapToObj(i -> new NewTopic("A" + i, Map.of(0, List.of(serving))))
                        .toList())
                .all()
                .get();
        try (Writer writer = new Writer(cluster)) {
            for (int partition = 0; partition < 3; partition++) {
                Writer.await(writer.send(ORDERS, partition, 300));
            }
            Writer.await(writer.send("lonely", 0, 5));
            Writer.await(writer.send("uneven", 0, 7));
            Writer.await(writer.send("uneven", 1, 9));
        }
        commit(admin, "warehouse", 0, 0, 0).get();
        commit(admin, "partly", 290).get();
        List<KafkaFuture<Void>> commits = new ArrayList<>();
        for (int i = 0; i < FILLING_GROUPS; i++) {
            commits.add(commit(admin, "console-consumer-" + i, 300 - i % 14, 300, 300));
        }
        KafkaFuture.allOf(commits.toArray(new KafkaFuture<?>[0])).get();
    }

    private static KafkaFuture<Void> commit(Admin admin, String group, long... offsets) {
        return admin.alterConsumerGroupOffsets(
                        group,
                        IntStream.range(0, offsets.length)
                                .boxed()
                                .collect(Collectors.toMap(
                                        i -> new TopicPartition(ORDERS, i), i -> new OffsetAndMetadata(offsets[i]))))
                .all();
    }

    /** All views in one state of the cluster. */
    private record Views(LiveViewPage live, State state, AdminFacts facts, List<TopicPartitionInfo> partitions) {
        void check() {
            header();
            topics();
            topic();
            groups();
            group();
            transactions();
            durability();
            events();
        }

        private void header() {
            assertThat(at("#sum-partitions")).hasText(written(partitions.size()));
            assertThat(at("#sum-under"))
                    .hasText(count(each -> each.isr().size() < each.replicas().size()));
            assertThat(at("#sum-offline")).hasText(count(each -> each.leader() == null));
        }

        private String count(Predicate<TopicPartitionInfo> counted) {
            return state == State.NO_CONTROLLER
                    ? "not known"
                    : written(partitions.stream().filter(counted).count());
        }

        private void topics() {
            live.go("#/topics?sort=-records");
            assertThat(at("#topics tbody th").first()).hasText(ORDERS);
            awaitNumber(cell(ORDERS, "records"), facts.records(ORDERS), state.isLed());
            assertThat(at("#topics-note")).containsText(state == State.WELL ? "topics are listed" : "No answer came");
            look("topics");

            at("#filter").fill("LONELY");
            assertThat(cell("lonely", "records")).hasText(state == State.WELL ? "5" : "–");
            at("#filter").fill("uneven");
            assertThat(cell("uneven", "replicas")).hasText("1 to 2");
            assertThat(cell("uneven", "records")).hasText(state == State.WELL ? "16" : "≥ 7");
        }

        private void topic() {
            live.showTopic(ORDERS);
            for (int partition = 0; partition < 3; partition++) {
                Locator card = live.card(ORDERS, partition);
                card.scrollIntoViewIfNeeded();
                String isr = switch (state) {
                    case WELL -> "all 3 in the ISR";
                    case DEAD -> "only 2 of 3 in the ISR ·";
                    case FROZEN, NO_CONTROLLER -> "but no answer from|ISR not known";
                };
                assertThat(card.locator("[data-of=isr]")).hasText(Pattern.compile(isr));
                awaitNumber(
                        card.locator("[data-of=hw]"),
                        facts.ends().getOrDefault(new TopicPartition(ORDERS, partition), -1L),
                        state.isLed());
            }
            awaitLags("#topic-groups");
            look("topic");
            live.showTopic("lonely");
            assertThat(at("#topic-line")).containsText("1 replica · minimum ISR 1 (min.insync.replicas is 2)");
            assertThat(at("#topic-usage")).containsText(state == State.WELL ? "5 records" : "size not known");
        }

        private void groups() {
            live.go("#/groups");
            awaitLags("#groups");
            look("groups");
            at("#group-filter").fill("partly");
            if (state.isLed()) {
                assertThat(at("#groups td[data-column=lag]")).hasText(new String[] {"at least 10"});
                assertThat(at("#groups-note")).hasAttribute("data-coverage", "whole");
            }
        }

        private void awaitLags(String table) {
            assertThat(at(table + "-note"))
                    .containsText(
                            state.isLed()
                                    ? "Only 1,000 of " + written(facts.lags().size())
                                    : "Some groups may be missing");
            await(() -> {
                List<?> rows = (List<?>) at(table + " tbody tr")
                        .evaluateAll("all => all.map((row) => [row.dataset.row, row.lastChild.textContent])");
                assertThat(rows).hasSize(100);
                for (Object each : rows) {
                    List<?> row = (List<?>) each;
                    assertNumber(
                            (String) row.get(1),
                            facts.lags().getOrDefault((String) row.get(0), -1L),
                            state.isLed() && !row.get(0).equals("partly"));
                }
                assertThat(!state.isLed() || ((List<?>) rows.get(0)).get(0).equals("warehouse"))
                        .as("the largest lag is first")
                        .isTrue();
            });
        }

        private void group() {
            live.go("#/groups/warehouse");
            String lag = "lag " + written(facts.lags().getOrDefault("warehouse", -1L)) + " ·";
            assertThat(at("#group-line"))
                    .hasText(Pattern.compile(state.isLed() ? lag : "lag at least|lag –|Not known"));
            look("group");
            live.go("#/groups/nobody");
            assertThat(at("#group-line")).hasText(state.isLed() ? "There is no such group." : "Not known.");
        }

        private void transactions() {
            live.go("#/transactions");
            Locator note = at("#transactions-note");
            await(() -> {
                List<String> shown = at("#transactions tbody th").allTextContents();
                if (shown.isEmpty() && !state.isLed()) {
                    assertThat(note.textContent()).contains("Some transactions may be missing");
                    assertThat(at("#transactions").textContent()).contains("not known");
                } else {
                    assertThat(shown)
                            .containsExactlyInAnyOrderElementsOf(facts.transactions().stream()
                                    .limit(LISTED_TRANSACTIONS)
                                    .toList());
                    assertThat(note.getAttribute("data-coverage")).isEqualTo(ALL ? "partial" : "whole");
                }
            });
            look("transactions");
        }

        private void durability() {
            live.go("#/findings");
            assertThat(at("#findings-note")).containsText(ALL ? "Only 1,000 of 2," : "No answer came");
            at("#findings-filter").fill("uneven");
            assertThat(at("#findings li").first()).containsText("has one copy in 1 of its 2 partitions");
            look("findings");
        }

        private void events() {
            at("#event-kinds").selectOption("trouble");
            if (state == State.DEAD) {
                assertThat(at("#events [data-kind=OFFLINE]").first()).containsText("It has no leader");
            }
            if (state != State.WELL) {
                assertThat(at("#events-note")).containsText("events may be missing");
            }
            LiveViewPage.picture(live.page(), "whole-" + state + "-events");
            at("#event-kinds").selectOption("all");
        }

        /** Nothing scrolls sideways. */
        private void look(String view) {
            for (int width : List.of(390, 1280)) {
                live.page().setViewportSize(width, width == 390 ? 1_600 : 1_100);
                LiveViewPage.picture(live.page(), "whole-" + state + "-" + view + "-" + width);
                assertThat(at("html, .wide")
                                .evaluateAll("all => all.some((each) => each.scrollWidth > each.clientWidth)"))
                        .as("%s at %d px", view, width)
                        .isEqualTo(false);
            }
        }

        private void awaitNumber(Locator shown, long truth, boolean isExact) {
            await(() -> assertNumber(shown.textContent(), truth, isExact));
        }

        private static void assertNumber(String shown, long truth, boolean isExact) {
            if (isExact || shown.matches("[\\d,]+")) {
                assertThat(shown).isEqualTo(written(truth));
            } else if (!shown.equals("–")) {
                assertThat(shown).matches("(≥|at least).[\\d,]+");
                assertThat(Long.parseLong(shown.replaceAll("\\D", ""))).isLessThanOrEqualTo(truth);
            }
        }

        private void await(Runnable assertions) {
            try {
                live.page().waitForCondition(() -> {
                    try {
                        assertions.run();
                        return true;
                    } catch (AssertionError notYet) {
                        return false;
                    }
                });
            } catch (TimeoutError late) {
                assertions.run(); // for its message
            }
        }

        private Locator cell(String topic, String column) {
            return at("#topics [data-row='" + topic + "'] [data-column=" + column + "]");
        }

        private Locator at(String selector) {
            return live.page().locator(selector);
        }

        private static String written(long number) {
            return String.format(Locale.ROOT, "%,d", number);
        }
    }
}
