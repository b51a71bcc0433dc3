package io.highwater.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.CommitProgress;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.journal.RefusalReport;
import io.highwater.broker.inspection.journal.UnwrittenDeadLetters.Loss;
import io.highwater.broker.observe.http.Json;
import io.highwater.console.why.WhyReport;
import io.highwater.console.why.WhyReport.Finding;
import io.highwater.text.Phrases;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers stay short however many brokers, partitions or groups share a trouble, and say only what was checked. */
class WhyAtScaleTest {
    private static final List<Integer> SIZES = List.of(3, 4, 6, 9, 12, 30, 100);
    private static final List<String> RACKS = List.of("c", "a", "b");

    private enum Failure {
        DEAD,
        /** The brokers answer, but have lost the controller. */
        FENCED,
        /** Not fenced yet. */
        UNREACHABLE,
        /** Only the first broker is fenced yet. */
        BEING_FENCED,
        WITHOUT_HTTP
    }

    @ParameterizedTest
    @EnumSource(Failure.class)
    @Tag("long")
    @Tag("portable")
    void aLostRackIsNamedFirstAndBriefly(Failure failure) {
        for (int size : SIZES) {
            for (String name : List.of("rack3", "", "%s.$1\\", "a\"\n\u001b[2J", "\u6771\u4eac")) {
                AskedCluster cluster = failed(size, failure, id -> id % 3 == 0);
                cluster.racks = id -> id % 3 == 0 ? name : RACKS.get(id % 3);
                cluster.silentVoters.add(103);

                for (WhyReport report : answers(cluster)) {
                    String printed = AskedCluster.printed(report);
                    assertThat(List.of(
                                    report.findings().get(0),
                                    report.shown().findings().get(0)))
                            .as(printed)
                            .allSatisfy(first -> {
                                assertThat(first.text())
                                        .contains("rack " + Phrases.quoted(name))
                                        .doesNotContain("\n", "\u001b");
                                assertThat(first.brokers()).hasSize(size / 3);
                                assertThat(first.trouble()).isEqualTo(failure != Failure.WITHOUT_HTTP);
                            });
                    assertOneEntryForEachBroker(cluster, report);
                }
                assertAtMost(150, cluster.why());
                answers(cluster).forEach(report -> assertAtMost(200, report));
            }
        }
    }

    @Test
    void theOutagesAfterALostRackAreNamedWithoutTheirErrors() {
        for (int size : SIZES) {
            AskedCluster cluster = failed(size, Failure.DEAD, id -> id % 3 == 0);
            cluster.racks = id -> RACKS.get(id % 3);
            cluster.silentVoters.add(103);
            cluster.replicas = index -> List.of(3, 2, 1, 3, 3).get(index % 5);
            cluster.refused = id -> new NodeFacts.RefusedClients(
                    Stream.of("NOT_ENOUGH_REPLICAS", "LEADER_NOT_AVAILABLE")
                            .map(cause -> new RefusalReport(
                                    cause,
                                    "Produce",
                                    new RefusalReport.Sender("h", "L", "c", ""),
                                    RefusalReport.Subject.NONE.withTopic("orders", ""),
                                    "",
                                    100,
                                    20_000,
                                    0,
                                    20_000))
                            .toList(),
                    List.of());

            assertThat(AskedCluster.printed(cluster.why()))
                    .contains("cannot be read or written", "acks=all are refused");
            assertAtMost(150, cluster.why());
            assertThat(cluster.why().findings()).extracting(Finding::cause).contains("NOT_ENOUGH_REPLICAS");
            assertThat(AskedCluster.printed(cluster.whyTopic("orders"))).contains("NOT_ENOUGH_REPLICAS");
        }
    }

    /** Without a quorum, nothing is fenced. */
    @ParameterizedTest
    @CsvSource({"DEAD, true", "FENCED, true", "UNREACHABLE, true", "UNREACHABLE, false", "BEING_FENCED, false"})
    void twoLostRacksShareASentence(Failure failure, boolean hasQuorum) {
        for (int size : SIZES) {
            AskedCluster cluster = failed(size, failure, id -> id % 3 != 1);
            cluster.racks = id -> RACKS.get(id % 3);
            cluster.silentVoters.addAll(hasQuorum ? List.of() : List.of(102, 103));

            for (WhyReport report : answers(cluster)) {
                assertThat(AskedCluster.printed(report)).startsWith("! ").contains("\"b\"", "\"c\"");
                assertOneEntryForEachBroker(cluster, report);
                assertAtMost(300, report);
            }
            assertAtMost(200, cluster.why());
        }
    }

    @ParameterizedTest
    @EnumSource(Failure.class)
    void manyBrokersShareASentenceAlsoIfNoRackIsLost(Failure failure) {
        for (int size : SIZES.subList(2, SIZES.size())) {
            for (boolean hasRacks : List.of(true, false)) {
                AskedCluster cluster = failed(size, failure, id -> id % 3 == 0 && !(hasRacks && id == 6));
                cluster.racks = id -> hasRacks ? RACKS.get(id % 3) : null;

                for (WhyReport report : answers(cluster)) {
                    assertThat(report.findings()).noneMatch(each -> each.cause().startsWith("RACK"));
                    assertThat(AskedCluster.withCause(report.shown().findings(), "BROKER_FENCED"))
                            .hasSizeLessThan(2);
                    assertThat(report.shown().gaps()).hasSizeLessThan(2);
                    assertOneEntryForEachBroker(cluster, report);
                    assertAtMost(250, report);
                }
                assertAtMost(150, cluster.why());
            }
        }
    }

    /** The HTTP ports of the other machines are closed by default. */
    @ParameterizedTest
    @EnumSource(names = {"DEAD", "UNREACHABLE", "BEING_FENCED"})
    void oneFailedBrokerIsNoLostRackIfItsNeighboursOnlyLackHttp(Failure failure) {
        for (int size : SIZES.subList(2, SIZES.size())) {
            AskedCluster cluster = failed(size, failure, id -> id == 6);
            cluster.racks = id -> RACKS.get(id % 3);
            cluster.brokers().stream().filter(id -> id % 3 != 1).forEach(cluster.silent::add);

            for (WhyReport report : List.of(cluster.why(), cluster.whyTopic("orders"))) {
                String printed = AskedCluster.printed(report);
                assertThat(report.shown().findings().get(0).brokers())
                        .as(printed)
                        .containsExactly(6);
                assertThat(report.findings())
                        .as(printed)
                        .noneMatch(each -> each.trouble() && each.cause().startsWith("RACK"));
                assertThat(printed).contains("could not be asked at");
            }
        }
    }

    @Test
    void aRetiredRackComesAfterTheTrouble() {
        AskedCluster cluster = failed(6, Failure.DEAD, id -> id == 1 || id == 6);
        cluster.racks = id -> id == 6 ? "retired" : "used";
        cluster.replicas = index -> 1;

        assertThat(cluster.whyTopic("__consumer_offsets").shown().findings())
                .extracting(Finding::cause)
                .startsWith("BROKER_FENCED", "RACK_FENCED");
    }

    /** It may have lost records since its last fetch. */
    @Test
    void aReplicaThatDoesNotFetchIsNotSaidToLackNothing() {
        AskedCluster cluster = new AskedCluster(3);
        cluster.lagging.add(3);
        cluster.unreachable.add(3);
        cluster.laggingOffset = AskedCluster.RECORDS;

        assertThat(AskedCluster.printed(cluster.why()))
                .contains("Broker 3 is out of sync.", "is not known until it fetches")
                .doesNotContain("lacks 0");
    }

    @ParameterizedTest
    @CsvSource({"classic, true", "consumer, true", "share, false"})
    void clientsOfAShareGroupCannotAssignThemselvesPartitions(String type, boolean canAssign) {
        AskedCluster cluster = new AskedCluster(3);
        cluster.addGroup("workers", type, 6, 0);
        String printed = AskedCluster.printed(cluster.whyGroup("workers"));

        assertThat(printed).contains("nothing reads for it");
        assertThat(printed.contains("assigns itself")).isEqualTo(canAssign);
    }

    @Test
    void aPartOfARackIsNamedAsSuch() {
        AskedCluster cluster = failed(30, Failure.DEAD, id -> id == 3 || id == 9);
        cluster.racks = id -> RACKS.get(id % 3);

        assertThat(cluster.why().shown().findings().get(0).text())
                .isEqualTo(
                        "Brokers 3 and 9 do not answer, and the controller has fenced them. They are 2 of the 10 brokers of rack \"c\".");
    }

    @Test
    void theJsonHasTheFindingOfRelease08ForEachDeadBroker() {
        AskedCluster cluster = failed(6, Failure.DEAD, id -> id % 3 == 0);
        cluster.racks = id -> RACKS.get(id % 3);

        assertThat(new JsonObject(Json.write(cluster.why()))
                        .getJsonArray("findings")
                        .getJsonObject(2)
                        .encode())
                .isEqualTo(
                        "{\"cause\":\"BROKER_FENCED\",\"trouble\":true,\"member\":null,\"text\":\"Broker 6 does not answer, and"
                                + " the controller has fenced it.\",\"cluster\":true,\"brokers\":[6]}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DISK_FULL", "DISK_STALLED", "MEMORY_SHORT", "NODE_LOGIN_REFUSED", "OF_A_NEWER_RELEASE"})
    void aConditionOfAllBrokersHasOneSentence(String cause) {
        AskedCluster cluster = new AskedCluster(100);
        cluster.conditions =
                id -> List.of(new Condition(cause, "disk " + id, "TROUBLE", "disk " + id + " is odd", "Look."));
        WhyReport report = cluster.why();

        assertThat(AskedCluster.withCause(report.findings(), cause)).hasSize(100);
        assertThat(report.shown().findings())
                .singleElement()
                .returns(cluster.brokers(), Finding::brokers)
                .returns(cause, Finding::cause);
        assertThat(report.severity()).isEqualTo(WhyReport.CRITICAL);
        assertAtMost(50, report);
    }

    @Test
    void aRackThatCatchesUpHasOneSentenceAboutItsLag() {
        AskedCluster cluster = new AskedCluster(30);
        cluster.brokers().stream().filter(id -> id % 3 == 0).forEach(cluster.lagging::add);

        assertThat(AskedCluster.withCause(cluster.why().findings(), "REPLICA_BEHIND"))
                .hasSize(10);
        assertAtMost(150, cluster.why());
    }

    /** Three brokers lead two of the six partitions of the topic each. Broker 1 also leads that of the groups. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3     | 3     | true  |
            2 3   | 2 3   | true  | Clients cannot write with acks=all to any of the 7 partitions or commit offsets.
            1 2 3 | 1 2 3 | true  | Clients cannot write to any of the 7 partitions, read from any of them, or commit offsets.
            2 3   |       | false | Clients cannot write with acks=all to any of the 7 partitions, read from 4 of them, or commit offsets, as far as node 101 can see.
            2 3   | 3     | false | Clients cannot write with acks=all to any of the 7 partitions, read from 2 of them, or commit offsets, as far as node 101 can see.
                  |       | false | Clients cannot create or change topics, as far as node 101 can see.
            """)
    void theFirstSentenceSaysWhatClientsCannotDo(
            @Nullable String dead, @Nullable String fenced, boolean hasQuorum, @Nullable String sentence) {
        AskedCluster cluster = new AskedCluster(3);
        cluster.silent.addAll(ids(dead));
        cluster.unreachable.addAll(hasQuorum ? List.of() : ids(dead));
        cluster.fenced.addAll(ids(fenced));
        cluster.silentVoters.addAll(hasQuorum ? List.of() : List.of(102, 103));

        WhyReport report = cluster.why();

        assertThat(report.impact()).isEqualTo(sentence);
        assertThat(report.summary()).startsWith(sentence == null ? "The cluster has" : sentence);
    }

    @ParameterizedTest
    @CsvSource({"2 3, 4", "3, 2", "1 2 3, all"})
    void brokersThatAreSilentOnlyOverHttpLeaveTheirPartitionsUnknown(String silent, String part) {
        AskedCluster cluster = new AskedCluster(3);
        cluster.silent.addAll(ids(silent));
        cluster.silentVoters.addAll(List.of(102, 103));

        assertThat(cluster.why().impact())
                .isEqualTo("It is not known whether clients can use " + part + " of the 7 partitions.");
    }

    @Test
    void onlyAFollowerThatDoesNotFetchStopsWrites() {
        AskedCluster cluster = new AskedCluster(3);
        cluster.behind.add(3);
        assertThat(cluster.why().impact()).isNull();
        assertThat(cluster.why().findings()).anyMatch(each -> each.cause().equals("WRITES_WAIT"));

        cluster.behind.clear();
        cluster.unreachable.add(3);
        assertThat(cluster.why().impact()).startsWith("Clients cannot write with acks=all to 4 of the 7 partitions");
    }

    @Test
    void aShareGroupAcknowledgesThroughItsOwnTopic() {
        AskedCluster cluster = new AskedCluster(3);
        cluster.addGroup("workers", "share", 1, 5);
        cluster.shareStateBroker = 3;
        cluster.fenced.add(3);
        assertThat(cluster.whyGroup("workers").impact()).isEqualTo("The group cannot acknowledge records.");
        assertThat(cluster.why().impact()).endsWith("or acknowledge records in share groups.");

        cluster.shareStateBroker = 1;
        cluster.fenced.add(2);
        assertThat(cluster.whyGroup("workers").impact()).isEqualTo("The group cannot rebalance.");
    }

    private static List<Integer> ids(@Nullable String words) {
        return words == null
                ? List.of()
                : Stream.of(words.split(" ")).map(Integer::valueOf).toList();
    }

    @Test
    void theCountCoversPartitionsThatNoLeaderHasReported() {
        AskedCluster cluster = new AskedCluster(3, 2_500);
        cluster.lagging.addAll(List.of(2, 3));

        assertThat(cluster.why().impact())
                .isEqualTo("Clients cannot write with acks=all to any of the 2,501 partitions or commit offsets.");
        assertThat(cluster.whyTopic("orders").impact())
                .startsWith("Clients cannot write with acks=all to any of its 2,500 partitions");
        assertThat(cluster.why().coverage().complete()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"3000, true", "3003, true", "10500, true", "30003, false"})
    void aTopicAndAGroupAreCheckedInAllTheirPartitionsUpToALimit(int partitions, boolean isComplete) {
        AskedCluster cluster = new AskedCluster(3, partitions);
        cluster.addGroup("wide", partitions, AskedCluster.RECORDS - 1);

        assertThat(cluster.whyTopic("orders").coverage().complete()).isEqualTo(isComplete);
        assertThat(cluster.whyGroup("wide").coverage().complete()).isEqualTo(isComplete);
        assertThat(cluster.whyGroup("wide")
                        .summary()
                        .contains(String.format(Locale.ROOT, "and %,d records behind", partitions)))
                .isEqualTo(isComplete);
    }

    /** The commit has stood for a minute. */
    @ParameterizedTest
    @CsvSource({"5, 1000, true", "5, 30000, true", "5, 50000, false", "5, 70000, false", "4, 1000, false"})
    void aJobThatGoesOnCommittingTheSameOffsetIsStuck(long offset, long agoMs, boolean isTrouble) {
        AskedCluster cluster = new AskedCluster(3);
        cluster.addGroup("job", 1, 5);
        var waiting = new CommitProgress.Mark(60_000, 5, 10);
        var progress =
                new CommitProgress(new PartitionName("orders", 0), waiting, waiting, null, null).after(offset, agoMs);
        cluster.groups.replaceAll(each -> new GroupFacts.GroupDetails(
                each.group(), List.of(), List.of(), null, List.of(), null, false, List.of(progress)));

        for (WhyReport report : List.of(cluster.whyGroup("job"), cluster.why())) {
            assertThat(report.findings().stream().anyMatch(WhyReport.Finding::trouble))
                    .isEqualTo(isTrouble);
        }
    }

    @Test
    void groupsWithTheSameTroubleShareASentence() {
        AskedCluster cluster = new AskedCluster(3);
        IntStream.range(10, 60).forEach(each -> cluster.addGroup("g" + each, 1, AskedCluster.RECORDS + 1));
        WhyReport report = cluster.why();

        assertThat(report.findings()).hasSize(10);
        assertThat(report.summary()).endsWith("50 groups are in trouble.");
        assertThat(report.shown().findings())
                .singleElement()
                .extracting(Finding::text)
                .asString()
                .startsWith("Group \"g10\"")
                .endsWith("in groups \"g11\", \"g12\", \"g13\" and 46 more.");
    }

    @Test
    void leadersOfPartitionsWithoutACommitAreAskedToo() {
        AskedCluster cluster = new AskedCluster(3);
        cluster.addGroup("billing", 1, AskedCluster.RECORDS);

        assertThat(AskedCluster.printed(cluster.whyGroup("billing")))
                .contains(
                        "has no lag where it has committed.",
                        "holds 120 records (600 B).",
                        "leaves out the 100 records");

        cluster.silent.add(2);

        assertThat(AskedCluster.printed(cluster.whyGroup("billing")))
                .contains("holds 80 records (400 B) in 4 of its 6 partitions");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 20})
    void aRefusedReplicationFactorIsExplainedByTheCordonedBrokers(int count) {
        AskedCluster cluster = new AskedCluster(21);
        cluster.cordoned.addAll(cluster.brokers().subList(1, 1 + count));
        var refusal = new RefusalReport(
                "INVALID_REPLICATION_FACTOR",
                "CreateTopics",
                new RefusalReport.Sender("h", "L", "c", ""),
                RefusalReport.Subject.NONE.withTopic("new", ""),
                "",
                1,
                0,
                0,
                0);
        cluster.refused = id -> new NodeFacts.RefusedClients(List.of(refusal), List.of());

        for (WhyReport report : List.of(cluster.why(), cluster.whyTopic("new"))) {
            assertThat(AskedCluster.withCause(report.findings(), "BROKER_CORDONED"))
                    .hasSize(count)
                    .noneMatch(Finding::trouble);
            String remedy = AskedCluster.withCause(report.findings(), refusal.cause())
                    .get(0)
                    .text();
            assertThat(remedy).contains("has 21 brokers now");
            assertThat(remedy.matches(".*Brokers? 2\\b.* cordoned.*")).isEqualTo(count > 0);
            assertAtMost(150, report);
        }
    }

    @Test
    void aTopicThatWasMissingMayHaveBeenCreatedSince() {
        AskedCluster cluster = new AskedCluster(3);
        var refusal = new RefusalReport(
                "UNKNOWN_TOPIC_OR_PARTITION",
                "Produce",
                new RefusalReport.Sender("h", "L", "c", ""),
                RefusalReport.Subject.NONE.withTopic("orders", ""),
                "",
                100,
                60_000,
                0,
                60_000);
        cluster.refused = id -> new NodeFacts.RefusedClients(List.of(refusal), List.of());

        assertThat(AskedCluster.printed(cluster.whyTopic("orders"))).contains("exists now", "was created later");
    }

    @ParameterizedTest
    @CsvSource({"300000, true", "300001, false"})
    void lostDeadLettersAreInEachAnswerThatTheyConcern(long agoMs, boolean isTrouble) {
        AskedCluster cluster = new AskedCluster(3);
        cluster.addGroup("workers", 6, 0);
        cluster.addGroup("others", 6, 0);
        cluster.refused = id -> new NodeFacts.RefusedClients(
                List.of(),
                List.of(),
                List.of(new Loss("workers", "orders", "dlq.missing", 5, agoMs + id - 1, "it does not exist")),
                List.of());

        for (WhyReport report : List.of(
                cluster.why(),
                cluster.whyGroup("workers"),
                cluster.whyTopic("orders"),
                cluster.whyTopic("dlq.missing"))) {
            assertThat(AskedCluster.withCause(report.shown().findings(), Cause.DEAD_LETTERS_LOST.name()))
                    .singleElement()
                    .returns(isTrouble, Finding::trouble)
                    .extracting(Finding::text)
                    .asString()
                    .contains("\"workers\"", "15 records of \"orders\"", "\"dlq.missing\"", "it does not exist");
            assertThat(report.summary()).doesNotContain("o check finds", "No trouble", "Nothing was", "refused");
        }
        assertThat(AskedCluster.printed(cluster.whyGroup("others"))).doesNotContain("dead");
    }

    private static AskedCluster failed(int size, Failure failure, IntPredicate isHit) {
        AskedCluster cluster = new AskedCluster(size);
        cluster.addGroup("billing", 2 * size, 10);
        List<Integer> hit = cluster.brokers().stream().filter(isHit::test).toList();
        if (failure != Failure.FENCED) {
            cluster.silent.addAll(hit);
        }
        if (failure == Failure.UNREACHABLE || failure == Failure.BEING_FENCED) {
            cluster.unreachable.addAll(hit);
        }
        cluster.fenced.addAll(
                switch (failure) {
                    case DEAD, FENCED -> hit;
                    case BEING_FENCED -> hit.subList(0, 1);
                    case UNREACHABLE, WITHOUT_HTTP -> List.of();
                });
        return cluster;
    }

    private static List<WhyReport> answers(AskedCluster cluster) {
        return List.of(cluster.why(), cluster.whyTopic("orders"), cluster.whyGroup("billing"));
    }

    private static void assertOneEntryForEachBroker(AskedCluster cluster, WhyReport report) {
        assertThat(AskedCluster.withCause(report.findings(), "BROKER_FENCED"))
                .flatExtracting(Finding::brokers)
                .containsExactlyInAnyOrderElementsOf(cluster.fenced);
        assertThat(report.gaps()).hasSize((int) cluster.silent.stream()
                .filter(id -> !cluster.fenced.contains(id))
                .count());
        assertThat(AskedCluster.withCause(report.findings(), "REPLICA_BEHIND")).isEmpty();
    }

    private static void assertAtMost(int words, WhyReport report) {
        assertThat(AskedCluster.words(report)).as(AskedCluster.printed(report)).isLessThanOrEqualTo(words);
    }
}
