package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.net.MemoryBudget.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {
    private static final int LIMIT = 10_000_000;

    private final MemoryBudget budget = new MemoryBudget(LIMIT);
    private final List<String> woken = new ArrayList<>();

    /** Fills the memory up to the limit of a use, and uses the exemption for one connection. */
    private Object exhaust(Use use, double partOfLimit) {
        take(use, (int) (LIMIT * partOfLimit - budget.usedBytes()));
        Object exempt = new Object();
        assertThat(budget.tryReserve(exempt, "client", use, LIMIT, 1)).isTrue();
        return exempt;
    }

    private void take(Use use, int sizeBytes) {
        assertThat(budget.tryReserve("somebody", "client", use, LIMIT, sizeBytes))
                .isTrue();
    }

    private boolean mayTake(Use use) {
        return budget.tryReserve("newcomer", "client", use, LIMIT, 1_000);
    }

    @Test
    void eachUseLeavesRoomForMoreImportantOnes() {
        exhaust(Use.LARGE, 0.5);
        assertThat(mayTake(Use.LARGE)).isFalse();
        assertThat(mayTake(Use.ORDINARY)).isTrue();

        exhaust(Use.ORDINARY, 1);
        assertThat(mayTake(Use.ORDINARY)).isFalse();
        assertThat(mayTake(Use.SMALL)).isTrue();

        exhaust(Use.SMALL, 1.25);
        assertThat(mayTake(Use.SMALL)).isFalse();
        assertThat(mayTake(Use.REPLICATION)).isTrue();
    }

    @Test
    void aHeartbeatNeverWaits() {
        exhaust(Use.SMALL, 1.25);

        assertThat(budget.tryReserve("member", "client", Use.SMALL, 0, MemoryBudget.ALWAYS_BYTES))
                .isTrue();
        assertThat(budget.tryReserve("member", "client", Use.SMALL, 1, MemoryBudget.ALWAYS_BYTES))
                .isFalse();
    }

    @Test
    void oneConnectionAtATimeMayExceedTheLimit() {
        assertThat(budget.tryReserve("a", "client", Use.LARGE, 0, LIMIT)).isTrue();
        assertThat(budget.tryReserve("a", "client", Use.LARGE, LIMIT, LIMIT)).isTrue();
        assertThat(budget.tryReserve("b", "client", Use.LARGE, 0, LIMIT)).isFalse();

        budget.release(2L * LIMIT);
        budget.endExemption("a");

        assertThat(budget.tryReserve("b", "client", Use.LARGE, 0, LIMIT)).isTrue();
    }

    @Test
    void waitingConnectionsAreWokenInOrder() {
        exhaust(Use.ORDINARY, 1);
        budget.onRoom("a", "client", Use.ORDINARY, 1_000_000, () -> woken.add("a"));
        budget.onRoom("b", "client", Use.ORDINARY, 1_000_000, () -> woken.add("b"));
        budget.onRoom("c", "client", Use.ORDINARY, 1_000_000, () -> woken.add("c"));
        budget.release(1_000_000);
        assertThat(woken).isEmpty();

        budget.release(1_000_001);

        assertThat(woken).containsExactly("a", "b");
        assertThat(budget.isShort()).isTrue();
    }

    @Test
    void aWaitingConnectionThatEndsWakesTheNext() {
        exhaust(Use.ORDINARY, 1);
        budget.onRoom("a", "client", Use.ORDINARY, LIMIT, () -> woken.add("a"));
        budget.onRoom("b", "client", Use.ORDINARY, 1_000, () -> woken.add("b"));
        budget.release(2_000);

        budget.forget("a");

        assertThat(woken).containsExactly("b");
        assertThat(budget.isShort()).isFalse();
    }

    @Test
    void theEndOfAnExemptionWakesTheNext() {
        Object exempt = exhaust(Use.LARGE, 0.5);
        budget.onRoom("a", "client", Use.LARGE, LIMIT, () -> woken.add("a"));

        budget.endExemption(exempt);

        assertThat(woken).containsExactly("a");
    }

    @Test
    void anotherClientGetsAnExemptionPastTheWaitingOnes() {
        exhaust(Use.ORDINARY, 1);
        budget.onRoom("a", "client", Use.ORDINARY, 1_000, () -> woken.add("a"));

        budget.onRoom("b", "other", Use.ORDINARY, 1_000, () -> woken.add("b"));

        assertThat(woken).containsExactly("b");
    }

    @Test
    void aReleaseDoesNotLookAtEachWaitingConnection() {
        AtomicInteger looks = new AtomicInteger();
        Object client = new Object() {
            @Override
            public int hashCode() {
                looks.incrementAndGet();
                return 0;
            }

            @Override
            public boolean equals(Object other) {
                return other == this;
            }
        };
        assertThat(budget.tryReserve("exempt", client, Use.ORDINARY, 0, 2 * LIMIT))
                .isTrue();
        for (int i = 0; i < 1_000; i++) {
            budget.onRoom(new Object(), client, Use.ORDINARY, 1_000, () -> woken.add("one"));
        }
        looks.set(0);

        budget.release(1);

        assertThat(woken).isEmpty();
        assertThat(looks).hasValueLessThan(10);
    }

    @Test
    void aConnectionIsWokenAtOnceIfThereIsRoom() {
        budget.onRoom("a", "client", Use.SMALL, LIMIT, () -> woken.add("a"));

        assertThat(woken).containsExactly("a");
    }

    @Test
    void releasingTooMuchIsAnError() {
        assertThatThrownBy(() -> budget.release(1)).isInstanceOf(IllegalStateException.class);
    }
}
