package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.observe.http.HttpMemory.Holding;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpMemoryTest {
    private static final int UNIT = 100 << 10;

    private final List<String> evicted = new ArrayList<>();
    private long nowMs;
    private final HttpMemory memory = new HttpMemory(2 * UNIT, 10 * UNIT, () -> nowMs);

    @Test
    void whatDoesNotFitBesideItsEqualsIsRefused() {
        holding("first", 5);
        holding("second", 5);

        assertThat(holding("third", 0).take(5 * UNIT)).isFalse();
        assertThat(evicted).isEmpty();
    }

    @Test
    void aLargerHoldingMakesRoomForASmallerOne() {
        holding("small", 3);
        Holding large = holding("large", 7);

        holding("new", 2);
        large.give(7 * UNIT);

        assertThat(evicted).containsExactly("large");
        assertThat(large.take(1)).isFalse();
        assertThat(memory.usedBytes()).isEqualTo(5 * UNIT);
    }

    @Test
    void stalledHoldingsGoFirstAndOnlyAsManyAsNeeded() {
        Holding reading = holding("reading", 6);
        holding("stalled", 3);
        holding("stalled and small", 1);
        nowMs += HttpMemory.STALLED_MS;
        reading.give(1);

        holding("new", 3);

        assertThat(evicted).containsExactly("stalled");
    }

    @Test
    void nobodyIsEvictedInVain() {
        holding("stalled", 3);
        nowMs += HttpMemory.STALLED_MS;

        assertThat(holding("new", 0).take(11 * UNIT)).isFalse();
        assertThat(evicted).isEmpty();
    }

    @Test
    void anOrdinaryRequestFitsIntoAFullPoolAndStays() {
        holding("large", 10);
        assertThat(holding("ordinary", 0).take(HttpMemory.FREE_BYTES)).isTrue();
        nowMs += HttpMemory.STALLED_MS;

        holding("new", 9);

        assertThat(evicted).containsExactly("large");
    }

    @Test
    void aClientWithoutRightsTakesNoRoomFromOthers() {
        holding("stalled", 10);
        nowMs += HttpMemory.STALLED_MS;
        Holding stranger = memory.open(evicted::add);

        assertThat(stranger.take(2 * UNIT)).isTrue();
        assertThat(stranger.take(1)).isFalse();
        assertThat(evicted).isEmpty();
        assertThat(stranger.limit()).contains("200 KiB", "rights are not known");
    }

    private Holding holding(String name, int units) {
        Holding holding = memory.open(reason -> evicted.add(name));
        assertThat(holding.admit()).isTrue();
        assertThat(holding.take((long) units * UNIT)).isTrue();
        return holding;
    }
}
