package io.highwater.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.inspection.Sight;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.inspection.journal.RefusalCause;
import io.highwater.broker.inspection.journal.RefusalReport;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.console.why.Inquiry;
import io.highwater.console.why.WhyReport;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.QuorumState;
import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Asked at a controller. Broker 3 reports one refusal. */
class WhyRefusalsTest {
    @Test
    void everyCauseThatAClientKeepsMeetingIsNamedWithARemedy() {
        Stream<String> causes = Stream.concat(Stream.of(Errors.values()), Stream.of(RefusalCause.values()))
                .map(Enum::name)
                .filter(cause -> !cause.equals("NONE"));

        Stream.concat(causes, Stream.of("OF_A_NEWER_RELEASE")).forEach(cause -> {
            Inquiry why = why(refused(cause, "Produce", "orders", 20, 0));
            for (WhyReport report : List.of(cluster(why), Objects.requireNonNull(topic(why, "orders")))) {
                assertThat(report.summary()).as(cause).doesNotContain("o check finds", "No trouble", "Nothing was");
                assertThat(report.findings()).as(cause).singleElement().satisfies(finding -> {
                    assertThat(finding.cause()).isEqualTo(cause);
                    assertThat(finding.text())
                            .matches("Broker 3 \\w+ 20 Produce requests of client \"a\\\\u000a!\" on 10.0.0.1 for topic"
                                    + " \"orders\" with " + cause
                                    + " in the last 19 s, the latest 0 ms ago. \\S.{20,}\\.");
                });
            }
        });
    }

    @ParameterizedTest
    @CsvSource({
        "NOT_LEADER_OR_FOLLOWER, Produce, orders, 9, 0, hidden",
        "NOT_LEADER_OR_FOLLOWER, Produce, orders, 20, 0, trouble",
        "NOT_LEADER_OR_FOLLOWER, Produce, orders, 20, 6000, hidden",
        "REBALANCE_IN_PROGRESS, Heartbeat, '', 3, 0, hidden",
        "UNKNOWN_TOPIC_OR_PARTITION, Metadata, orders, 3, 0, hidden",
        "UNKNOWN_TOPIC_OR_PARTITION, Metadata, missing, 2, 0, hidden",
        "UNKNOWN_TOPIC_OR_PARTITION, Metadata, missing, 3, 0, trouble",
        "UNKNOWN_TOPIC_OR_PARTITION, Metadata, missing, 1, 2000, note",
        "OFFSET_OUT_OF_RANGE, Fetch, orders, 1, 0, note",
        "OFFSET_OUT_OF_RANGE, Fetch, orders, 20, 0, trouble",
        "QUOTA_THROTTLED, Fetch, orders, 20, 0, note",
        "SECURITY_DISABLED, DescribeAcls, '', 20, 0, note",
        "MESSAGE_TOO_LARGE, Produce, orders, 1, 0, trouble",
        "MESSAGE_TOO_LARGE, Produce, orders, 20, 15000, trouble",
        "MESSAGE_TOO_LARGE, Produce, orders, 20, 15001, note",
        "MESSAGE_TOO_LARGE, Produce, orders, 1, 15001, note"
    })
    void theWeightDependsOnCauseDurationAndAge(
            String cause, String api, String topic, int count, long agoMs, String weight) {
        WhyReport report = cluster(why(refused(cause, api, topic, count, agoMs)));

        assertThat(report.findings().stream()
                        .map(finding -> finding.trouble() ? "trouble" : "note")
                        .findFirst()
                        .orElse("hidden"))
                .isEqualTo(weight);
        assertThat(report.summary().contains("No trouble was found")).isEqualTo(weight.equals("hidden"));
        assertThat(report.severity()).isEqualTo(weight.equals("trouble") ? "warning" : "ok");
    }

    @Test
    void anApplyThatAsksForRoomIsNoRefusedClient() {
        var sender = new RefusalReport.Sender("10.0.0.1", "SSL", "highwater-apply", "");
        var subject = new RefusalReport.Subject("__cluster_metadata", "", "", "");
        var refusal = new RefusalReport("INVALID_REQUEST", "CreateTopics", sender, subject, "", 1, 0, 0, 0);

        assertThat(cluster(why(new NodeFacts.RefusedClients(List.of(refusal), List.of())))
                        .findings())
                .isEmpty();
    }

    @Test
    void aCopyThatAsksForItsRightsIsNoTrouble() {
        var sender = new RefusalReport.Sender("10.0.0.1", "SSL", "highwater-copy", "User:bob");
        var subject = new RefusalReport.Subject("__highwater_positions", "", "", "");
        var refusal = new RefusalReport("TOPIC_AUTHORIZATION_FAILED", "Metadata", sender, subject, "", 3, 9_000, 0, 0);

        WhyReport report = cluster(why(new NodeFacts.RefusedClients(List.of(refusal), List.of())));

        assertThat(report.severity()).isEqualTo("ok");
    }

    @Test
    void aMissingTopicHasAnAnswerOnlyIfAClientMayHaveMeantIt() {
        Inquiry why = why(refused("UNKNOWN_TOPIC_OR_PARTITION", "Metadata", "missing", 1, 0));

        assertThat(topic(why, "missing")).isNotNull();
        assertThat(topic(why, "other")).isNull();
        assertThat(topic(why(refused("LOGIN_FAILED", "", "", 1, 0)), "other")).isNotNull();
    }

    @ParameterizedTest
    @CsvSource({
        "MESSAGE_TOO_LARGE, Produce, '', false",
        "NOT_LEADER_OR_FOLLOWER, Fetch, '', false",
        "GROUP_AUTHORIZATION_FAILED, FindCoordinator, '', false",
        "TOPIC_AUTHORIZATION_FAILED, Metadata, 10.0.0.1, false",
        "LOGIN_FAILED, '', '', true"
    })
    void aRefusalThatHasLostItsSubjectIsTroubleOnlyForTheCluster(
            String cause, String api, String host, boolean concernsAll) {
        RefusalReport.Sender sender = new RefusalReport.Sender(host, "", "", "");
        Inquiry why = why(new NodeFacts.RefusedClients(
                List.of(new RefusalReport(cause, api, sender, RefusalReport.Subject.NONE, "", 900, 20_000, 0, 20_000)),
                List.of()));

        assertThat(cluster(why).findings()).singleElement().returns(true, WhyReport.Finding::trouble);
        assertThat(Objects.requireNonNull(topic(why, "orders")).findings())
                .singleElement()
                .returns(concernsAll, WhyReport.Finding::trouble);
        if (!api.equals("Produce")) {
            WhyReport group = why.group("billing", () -> false)
                    .toCompletableFuture()
                    .join()
                    .seenBy(Sight.whole());
            assertThat(Objects.requireNonNull(group).findings())
                    .filteredOn(finding -> finding.cause().equals(cause))
                    .singleElement()
                    .returns(concernsAll, WhyReport.Finding::trouble);
        }
    }

    /** One each second. */
    private static NodeFacts.RefusedClients refused(String cause, String api, String topic, int count, long agoMs) {
        long steadyMs = (count - 1) * 1_000L;
        return new NodeFacts.RefusedClients(
                List.of(new RefusalReport(
                        cause,
                        api,
                        new RefusalReport.Sender("10.0.0.1", "PLAINTEXT", "a\n!", ""),
                        new RefusalReport.Subject(topic, "", "", ""),
                        "",
                        count,
                        agoMs + steadyMs,
                        agoMs,
                        steadyMs)),
                List.of());
    }

    private static WhyReport cluster(Inquiry why) {
        return why.cluster().toCompletableFuture().join().seenBy(Sight.whole());
    }

    private static @Nullable WhyReport topic(Inquiry why, String name) {
        return why.topic(name, () -> false).toCompletableFuture().join().seenBy(Sight.whole());
    }

    private static Inquiry why(NodeFacts.RefusedClients refused) {
        NodeFacts facts = new NodeFacts(
                List.of(),
                0,
                List.of(),
                List.of(),
                false,
                List.of(),
                new NodeHealth("WELL", false, true, List.of(), List.of(), List.of()),
                refused,
                List.of());
        InspectionResponse answer = new InspectionResponse(
                        List.of(), List.of(), null, List.of(), List.of(), List.of(), List.of(), null, List.of(),
                        List.of(), null)
                .with(GroupFacts.none(true))
                .withNode(facts);
        ClusterImage image = new ImageBuilder()
                .offset(1)
                .broker(TestImages.brokerWithHttp(3))
                .topic(TestImages.topic("orders", 1, 3))
                .build();
        return new Inquiry(
                new BrokerStatus(9, "cluster", new Journal(() -> 5), new IsrHistory(() -> 5), Clock.SYSTEM),
                (broker, request) -> CompletableFuture.completedFuture(answer),
                () -> image,
                new TopicSettings(setting -> null),
                () -> CompletableFuture.completedFuture(new QuorumState(9, List.of())),
                () -> 5,
                Runnable::run,
                listener -> false);
    }
}
