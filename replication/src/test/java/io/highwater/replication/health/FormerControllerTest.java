package io.highwater.replication.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.health.FencingEffect.Fence;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Node 1 takes over from the controller on node 2, which last responded at time 0. */
class FormerControllerTest {
    private static final Map<Integer, Long> UNFENCED = Map.of(2, 20L, 3, 30L);

    private final FailureDetector detector = new FailureDetector(new FencingSettings(1, 200, 700, 9_000));

    @BeforeEach
    void learnOfTheBrokers() {
        detector.onCheck(false, UNFENCED, id -> true, -700_000);
    }

    @ParameterizedTest
    @CsvSource({"100, 3501", "2100, 3501", "2900, 3601", "60000, 60701"})
    void itsSilenceCountsFromItsLastResponseButItHasTimeForAHeartbeat(long takeoverMs, long fencedMs) {
        assertThat(fencedAt(takeoverMs)).isEmpty();
        assertThat(detector.nextFencingMs()).isEqualTo(fencedMs);
        assertThat(fencedAt(fencedMs - 1)).isEmpty();
        assertThat(fencedAt(fencedMs)).containsExactly(2);
    }

    @Test
    void aHeartbeatEndsItsSilence() {
        fencedAt(2_100);

        detector.onHeartbeat(2, 20, "connection", 2_200);

        assertThat(fencedAt(5_100)).isEmpty();
    }

    @Test
    void soDoesOneThatComesBeforeThisNodeKnowsThatItIsActive() {
        detector.onLeaderContact(2, 0, false);
        detector.onHeartbeat(2, 20, "connection", 2_050);

        assertThat(fencedAt(2_100)).isEmpty();
        assertThat(fencedAt(5_050)).isEmpty();
    }

    @Test
    void ifItsResponsesWereLateItMayBeSilentForLonger() {
        detector.onCheck(false, UNFENCED, id -> true, -1_500);
        detector.onLeaderContact(2, -1_500, false);

        fencedAt(2_100);

        assertThat(fencedAt(6_000)).doesNotContain(2);
        assertThat(fencedAt(6_001)).containsExactly(2);
    }

    @Test
    void aLateHeartbeatOfLongAgoIsForgotten() {
        detector.onCheck(true, UNFENCED, id -> true, -600_000);
        detector.onHeartbeat(2, 20, "connection", -598_000);
        detector.onCheck(false, UNFENCED, id -> true, -597_900);

        fencedAt(2_100);

        assertThat(fencedAt(3_501)).containsExactly(2);
    }

    @Test
    void aPauseOfThisNodeDoesNotCount() {
        detector.onOwnPause(2_000, 2_100);

        assertThat(fencedAt(2_100)).isEmpty();
        assertThat(fencedAt(5_100)).isEmpty();
    }

    @Test
    void anEarlierTermOfThisNodeDoesNotCount() {
        fencedAt(2_100);

        detector.onCheck(false, UNFENCED, id -> true, 60_000);

        assertThat(fencedAt(60_100)).isEmpty();
        assertThat(fencedAt(63_000)).isEmpty();
    }

    private List<Integer> fencedAt(long nowMs) {
        detector.onLeaderContact(2, 0, false);
        detector.onReport(2, HealthReport.NO_TROUBLE);
        return detector.onCheck(true, UNFENCED, id -> true, nowMs).stream()
                .filter(Fence.class::isInstance)
                .map(effect -> ((Fence) effect).brokerId())
                .toList();
    }
}
