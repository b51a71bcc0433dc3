package io.highwater.replication.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.health.FollowerLinks.Link;
import io.highwater.replication.health.FollowerLinks.Progress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class FollowerLinksTest {
    private static final long WAIT_MS = 500;
    private static final long SILENT_AFTER_MS = WAIT_MS + FollowerLinks.SILENT_MS;

    private final FollowerLinks links = new FollowerLinks();
    private long nowMs = 100_000;

    FollowerLinksTest() {
        look();
        fetch("first");
    }

    @Test
    void aFollowerOnASlowLinkIsNeverLateWhileItsResponsesArrive() {
        for (long transferMs : List.of(8_000, 20_000, 60_000, 60_000)) {
            links.onResponse(2, "first", 1 << 20, nowMs);
            nowMs += transferMs;

            assertThat(look().progress()).isEqualTo(Progress.FETCHES);
            fetch("first");
        }
    }

    @Test
    void aLargeResponseGetsNoExtraTimeOnALinkThatWasFast() {
        links.onResponse(2, "first", 1 << 20, nowMs);
        nowMs += 10;
        fetch("first");

        links.onResponse(2, "first", 1 << 20, nowMs);
        nowMs += SILENT_AFTER_MS;

        assertThat(look().progress()).isEqualTo(Progress.SILENT);
    }

    @Test
    void fetchingAgainOnNewConnectionsIsNoProgressUntilASecondFetchComes() {
        for (String connection : List.of("second", "third")) {
            nowMs += 2_000;
            fetch(connection);
            links.onResponse(2, connection, 1 << 20, nowMs);
        }

        assertThat(look().progress()).isEqualTo(Progress.SILENT);
        fetch("third");
        assertThat(look().progress()).isEqualTo(Progress.FETCHES);
    }

    @Test
    void aFollowerThatGivesUpOnASlowLeaderIsNotToBlame() {
        for (String connection : List.of("first", "second", "third", "fourth")) {
            links.onFetch(2, 22, connection, 0, nowMs);
            nowMs += 2_000;

            assertThat(look().progress()).isEqualTo(Progress.FETCHES);
            assertThat(links.hasWaitedLong(2, nowMs)).isTrue();
            links.onClosed(2, connection, nowMs);
        }
    }

    @Test
    void aPauseOfTheLeaderDoesNotCount() {
        nowMs += 20_000;
        links.onOwnPause(20_000);

        assertThat(look().progress()).isEqualTo(Progress.FETCHES);
        nowMs += SILENT_AFTER_MS;
        assertThat(look().progress()).isEqualTo(Progress.SILENT);
    }

    @Test
    void aFollowerHasLeftOnlyIfItMakesNoNewConnection() {
        links.onClosed(2, "first", nowMs);
        assertThat(look().hasLeft()).isFalse();

        nowMs += 1_000;
        assertThat(look().hasLeft()).isTrue();

        fetch("second");
        assertThat(look().hasLeft()).isFalse();
    }

    @Test
    void aFollowerThatGivesUpASilentConnectionHasNotLeft() {
        nowMs += WAIT_MS + 1_500;
        links.onClosed(2, "first", nowMs);
        nowMs += SILENT_AFTER_MS;

        assertThat(look()).isEqualTo(new Link(Progress.SILENT, true, false, false));
    }

    private void fetch(String connection) {
        links.onFetch(2, 22, connection, WAIT_MS, nowMs);
        links.onResponse(2, connection, 0, nowMs);
    }

    private Link look() {
        return Objects.requireNonNull(links.look(Set.of(2), nowMs).get(2));
    }
}
