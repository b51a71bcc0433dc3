package io.highwater.replication.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.DiskHealth;
import io.highwater.replication.health.FollowerLinks.Link;
import io.highwater.replication.health.FollowerLinks.Progress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What the simulation of broken links does not reach. Broker 1 leads, and 2 and 3 are in sync. */
class BrokerHealthTest {
    private static final Link FETCHES = new Link(Progress.FETCHES, true, false);
    private static final Link SILENT = new Link(Progress.SILENT, true, false);
    private static final Link LEFT = new Link(Progress.SILENT, true, true);
    private static final HealthReport COMPLAINS = new HealthReport(true, false, Set.of(1));

    private final BrokerHealth health = new BrokerHealth(1, 9_000, 0);
    private long nowMs;

    @Test
    void aLeaderHandsOverOnlyIfItsSilentFollowersComplainToo() {
        Reports oneComplains = new Reports(Map.of(2, COMPLAINS, 3, HealthReport.NO_TROUBLE));
        assertThat(after(10_000, SILENT, SILENT, true, oneComplains).isAway()).isFalse();

        Reports bothComplain = new Reports(Map.of(2, COMPLAINS, 3, COMPLAINS));
        assertThat(after(100, SILENT, SILENT, true, bothComplain).wantsFence()).isTrue();
    }

    @Test
    void aFollowerThatIsOnlyLateCountsAsSilentBesideOneThatIs() {
        Link late = new Link(Progress.LATE, true, false);

        assertThat(after(100, late, FETCHES, true, Reports.NONE).silentFollowers())
                .isEmpty();
        assertThat(after(100, late, SILENT, true, Reports.NONE).silentFollowers())
                .containsExactlyInAnyOrder(2, 3);
    }

    @Test
    void theLastBrokerGoesOnIfTheOthersHaveDied() {
        assertThat(after(20_000, LEFT, LEFT, false, Reports.NONE).isCutOff()).isFalse();
    }

    @Test
    void aBrokerThatHearsNobodyLetsClientsReadAgainAfterAMinute() {
        assertThat(after(100, SILENT, SILENT, false, Reports.NONE).sendsClientsAway())
                .isTrue();

        Verdict later = after(BrokerHealth.SEND_AWAY_MS, SILENT, SILENT, false, Reports.NONE);

        assertThat(later.sendsClientsAway()).isFalse();
        assertThat(later.isCutOff()).isTrue();
    }

    private Verdict after(long ms, Link second, Link third, boolean hasController, Reports reports) {
        Signs signs =
                new Signs(DiskHealth.State.WELL, false, Map.of(2, second, 3, third), Set.of(), hasController, reports);
        Copy copy = new Copy("orders-0", Copy.Role.LEADER, List.of(2, 3), 2, 3, true, true);
        Verdict verdict = Verdict.WELL;
        for (long passedMs = 0; passedMs < ms; passedMs += 100) {
            nowMs += 100;
            verdict = health.onTick(signs, () -> List.of(copy), true, nowMs);
        }
        return verdict;
    }
}
