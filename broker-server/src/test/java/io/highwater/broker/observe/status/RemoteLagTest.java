package io.highwater.broker.observe.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.TestCluster;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.Unread;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RemoteLagTest {
    private static final long PATIENCE_MS = 10_000;
    private static final Position OF_TWO = new Position("second", 0, 7);
    private static final Position OF_THREE = new Position("third", 0, 4);

    private final ImageBuilder image = new ImageBuilder();
    private final List<InspectionRequest> asked = new ArrayList<>();
    private final Map<Integer, CompletableFuture<@Nullable InspectionResponse>> answers = new HashMap<>();
    private long nowMs = 1_000;

    private RemoteLag here() {
        for (int id = 1; id <= 3; id++) {
            image.broker(TestCluster.broker(id, false, "PLAINTEXT"));
        }
        image.topic(TestCluster.topic("second", 1, 2));
        image.topic(TestCluster.topic("third", 1, 3));
        return new RemoteLag(1, image::build, this::ask, () -> nowMs);
    }

    private CompletionStage<@Nullable InspectionResponse> ask(BrokerView broker, InspectionRequest question) {
        asked.add(question);
        return answers.getOrDefault(broker.id(), CompletableFuture.completedFuture(null));
    }

    private void answers(int broker, Unread... unread) {
        answers.put(broker, CompletableFuture.completedFuture(answer(unread)));
    }

    private static InspectionResponse answer(Unread... unread) {
        return new InspectionResponse(
                List.of(),
                List.of(unread),
                null,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                null,
                List.of(),
                List.of(),
                null);
    }

    @Test
    void eachLeaderIsAskedAboutWhatItLeads() {
        RemoteLag elsewhere = here();
        Unread ofTwo = new Unread("second", 0, 7, 2, 9, 500);
        Unread ofThree = new Unread("third", 0, 4, 2, 4, -1);
        answers(2, ofTwo);
        answers(3, ofThree);

        assertThat(elsewhere.of(Set.of(OF_TWO, OF_THREE, new Position("gone", 0, 1)), PATIENCE_MS))
                .containsOnly(Map.entry(OF_TWO, ofTwo), Map.entry(OF_THREE, ofThree));
        assertThat(asked)
                .containsExactlyInAnyOrder(
                        InspectionRequest.positions(List.of(OF_TWO)), InspectionRequest.positions(List.of(OF_THREE)));
    }

    @Test
    void whatASilentLeaderHasSaidIsToldForAWhileAlsoToAGroupThatHasMovedOn() {
        RemoteLag elsewhere = here();
        answers(2, new Unread("second", 0, 7, 2, 9, 500));
        elsewhere.of(Set.of(OF_TWO), PATIENCE_MS);
        answers.remove(2);

        Position further = new Position("second", 0, 8);
        nowMs += RemoteLag.KEPT_MS;

        assertThat(elsewhere.of(Set.of(OF_TWO, further), PATIENCE_MS))
                .containsOnly(
                        Map.entry(OF_TWO, new Unread("second", 0, 7, 2, 9, 500)),
                        Map.entry(further, new Unread("second", 0, 8, 2, 9, -1)));
        nowMs++;
        assertThat(elsewhere.of(Set.of(OF_TWO, further), PATIENCE_MS)).isEmpty();
    }

    @Test
    void whatASilentLeaderHasSaidDoesNotHoldForANewTopicOfTheSameName() {
        RemoteLag elsewhere = here();
        answers(2, new Unread("second", 0, 7, 2, 9, 500));
        assertThat(elsewhere.of(Set.of(OF_TWO), PATIENCE_MS)).isNotEmpty();
        answers.remove(2);

        Uuid id = new Uuid(8, 1);
        image.topic(new TopicView("second", id, List.of(TestCluster.partition("second", id, 0, 2, List.of(2)))));

        assertThat(elsewhere.of(Set.of(OF_TWO), PATIENCE_MS)).isEmpty();
    }

    @Test
    void aTimestampThatTheLeaderHadNoTimeToReadAgainHoldsWhileTheRecordIsTheSame() {
        RemoteLag elsewhere = here();
        Unread dated = new Unread("second", 0, 7, 2, 9, 500);
        answers(2, dated);
        elsewhere.of(Set.of(OF_TWO), PATIENCE_MS);

        answers(2, new Unread("second", 0, 7, 2, 9, -1));
        assertThat(elsewhere.of(Set.of(OF_TWO), PATIENCE_MS)).containsOnly(Map.entry(OF_TWO, dated));

        Unread afterRetention = new Unread("second", 0, 7, 8, 9, -1);
        answers(2, afterRetention);
        assertThat(elsewhere.of(Set.of(OF_TWO), PATIENCE_MS)).containsOnly(Map.entry(OF_TWO, afterRetention));
    }

    @Test
    void aLeaderThatHasTimeForOnlyOneReadDatesAllPositionsInTheEnd() {
        here();
        RemoteLag elsewhere = new RemoteLag(
                1,
                image::build,
                (broker, question) -> CompletableFuture.completedFuture(answer(question.positions().stream()
                        .map(each -> new Unread(
                                "second",
                                0,
                                each.offset(),
                                0,
                                9,
                                each.equals(question.positions().get(0)) ? 500 : -1))
                        .toArray(Unread[]::new))),
                () -> nowMs);
        Set<Position> three = Set.of(new Position("second", 0, 1), new Position("second", 0, 2), OF_TWO);

        elsewhere.of(three, PATIENCE_MS);
        elsewhere.of(three, PATIENCE_MS);

        assertThat(elsewhere.of(three, PATIENCE_MS).values())
                .extracting(Unread::timestampMs)
                .containsExactly(500L, 500L, 500L);
    }

    @Test
    void anAnswerThatComesTooLateIsForTheNextTime() {
        RemoteLag elsewhere = here();
        CompletableFuture<@Nullable InspectionResponse> late = new CompletableFuture<>();
        Unread ofTwo = new Unread("second", 0, 7, 2, 9, 500);
        answers.put(2, late);

        assertThat(elsewhere.of(Set.of(OF_TWO), 1)).isEmpty();
        late.complete(answer(ofTwo));
        answers.remove(2);

        assertThat(elsewhere.of(Set.of(OF_TWO), PATIENCE_MS)).containsOnly(Map.entry(OF_TWO, ofTwo));
    }

    /** As after a start. Without that answer, the sums of lags would be too low. */
    @Test
    void onlyTheFirstAnswerAboutAPartitionIsAwaitedPatiently() {
        Unread first = new Unread("second", 0, 7, 2, 9, 500);
        List<InspectionRequest> patient = new ArrayList<>();
        here();
        Peers slow = new Peers() {
            @Override
            public CompletionStage<@Nullable InspectionResponse> ask(BrokerView broker, InspectionRequest question) {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public CompletionStage<@Nullable InspectionResponse> askPatiently(
                    BrokerView broker, InspectionRequest question) {
                patient.add(question);
                return CompletableFuture.supplyAsync(
                        () -> answer(first),
                        CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS, Runnable::run));
            }

            @Override
            public @Nullable Silence whySilent(BrokerView broker) {
                return broker.id() == 3 ? new Silence("no answer came", true) : null;
            }
        };
        RemoteLag elsewhere = new RemoteLag(1, image::build, slow, () -> nowMs);

        for (int scrape = 0; scrape < 2; scrape++) {
            assertThat(elsewhere.of(Set.of(OF_TWO, OF_THREE), 0)).containsOnly(Map.entry(OF_TWO, first));
        }

        assertThat(patient).containsExactly(InspectionRequest.positions(List.of(OF_TWO)));
    }

    @Test
    void thereIsABoundToQuestionsAndToWhatOneAsks() {
        RemoteLag elsewhere = here();
        Set<Position> many = new HashSet<>();
        for (int i = 0; i <= InspectionRequest.MOST_POSITIONS * RemoteLag.MOST_QUESTIONS; i++) {
            many.add(new Position("second", 0, i));
        }

        elsewhere.of(many, PATIENCE_MS);

        assertThat(asked)
                .hasSize(RemoteLag.MOST_QUESTIONS)
                .allSatisfy(question ->
                        assertThat(question.positions()).hasSizeLessThanOrEqualTo(InspectionRequest.MOST_POSITIONS));
    }

    @Test
    void aReplicaThatIsOutOfSyncIsNotBelieved() {
        RemoteLag elsewhere = here();

        assertThat(elsewhere.isBehindHere("second", 0)).isTrue();
        assertThat(elsewhere.isBehindHere("gone", 0)).isFalse();
    }
}
