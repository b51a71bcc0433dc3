package io.highwater.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.Sight;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.console.why.Inquiry;
import io.highwater.console.why.WhyReport;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.QuorumState;
import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Asked at a controller. Broker 2 is a Kafka and coordinates all groups, 3 still starts, 4 is silent. */
class WhyGapsTest {
    private final ClusterImage image = new ImageBuilder()
            .broker(TestImages.broker(2, false))
            .broker(TestImages.brokerWithHttp(3))
            .broker(TestImages.brokerWithHttp(4))
            .topic(TestImages.topic("orders", 1, 3))
            .topic(TestImages.topic("__consumer_offsets", 1, 2))
            .build();
    private final Inquiry why = new Inquiry(
            new BrokerStatus(1, "cluster", new Journal(() -> 5), new IsrHistory(() -> 5), Clock.SYSTEM),
            WhyGapsTest::ask,
            () -> image,
            new TopicSettings(setting -> null),
            () -> CompletableFuture.completedFuture(new QuorumState(1, List.of())),
            () -> 5,
            Runnable::run,
            listener -> false);

    @Test
    void anAnswerNamesTheBrokersThatCannotBeAsked() throws Exception {
        WhyReport report = await(why.topic("orders", () -> false));

        assertThat(report.summary())
                .isEqualTo(
                        "Topic \"orders\" has 1 partition. The brokers that have answered know no group that reads it.");
        assertThat(report.gaps())
                .satisfiesExactly(
                        gap -> assertThat(gap).contains("Broker 2 cannot be asked: it is a Kafka broker"),
                        gap -> assertThat(gap).contains("Broker 3 is still starting"),
                        gap -> assertThat(gap).contains("Broker 4 seems to run, but could not be asked"));
    }

    @Test
    void aGroupOfSuchACoordinatorIsNotCalledMissing() throws Exception {
        assertThat(await(why.group("billing", () -> false)).summary())
                .isEqualTo("The state of group \"billing\" is not known: its coordinator is broker 2.");
    }

    @Test
    void slowBrokersDoNotHoldTheAnswerUpBeyondItsDeadline() throws Exception {
        AtomicLong clockMs = new AtomicLong();
        Inquiry slow = new Inquiry(
                new BrokerStatus(1, "cluster", new Journal(() -> 5), new IsrHistory(() -> 5), Clock.SYSTEM),
                (broker, request) -> new CompletableFuture<>(),
                () -> image,
                new TopicSettings(setting -> null),
                () -> CompletableFuture.completedFuture(new QuorumState(1, List.of())),
                () -> clockMs.addAndGet(20_000),
                Runnable::run,
                listener -> false);

        assertThat(await(slow.topic("orders", () -> false)).gaps())
                .anyMatch(gap -> gap.contains("Broker 3 seems to run"));
    }

    private static WhyReport await(CompletionStage<Inquiry.Answer> asked) throws Exception {
        var answer = asked.thenApply(each -> each.seenBy(Sight.whole()));
        return Objects.requireNonNull(answer.toCompletableFuture().get(30, TimeUnit.SECONDS));
    }

    private static CompletionStage<@Nullable InspectionResponse> ask(BrokerView broker, InspectionRequest request) {
        CompletableFuture<@Nullable InspectionResponse> answer = new CompletableFuture<>();
        answer.complete(
                broker.id() == 3
                        ? new InspectionResponse(
                                List.of(),
                                List.of(),
                                null,
                                List.of(),
                                List.of(),
                                List.of(),
                                List.of(),
                                GroupFacts.none(false),
                                List.of(),
                                List.of(),
                                null)
                        : null);
        return answer;
    }
}
