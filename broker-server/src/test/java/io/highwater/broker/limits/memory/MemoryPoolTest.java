package io.highwater.broker.limits.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.limits.memory.MemoryPool.Holding;
import io.highwater.broker.time.ManualClock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MemoryPoolTest {
    private static final long MIB = 1 << 20;
    private static final long HEAP = 1024 * MIB;

    private final ManualClock clock = new ManualClock();
    private final Queue<Runnable> ticks = new ArrayDeque<>();
    private final MemoryBudget budget = new MemoryBudget(HEAP, clock, ticks::add);
    private final MemoryPool pool = budget.pool(Pool.REQUESTS);
    private final List<String> granted = new ArrayList<>();

    @ParameterizedTest
    @EnumSource
    void aFleetThatWantsTwiceThePoolGetsAllOfItAndIsServedInOrder(Pool row) {
        MemoryPool any = budget.pool(row);
        for (int parts : List.of(1, 3, 16, 1_000)) {
            Queue<Holding> holding = new ArrayDeque<>();
            List<Integer> order = new ArrayList<>();
            for (int i = 0; i < 2 * parts; i++) {
                int number = i;
                Holding each = any.open("fleet");
                Runnable begin = () -> {
                    order.add(number);
                    holding.add(each);
                };
                if (each.takeOrWait(any.maxBytes() / parts, begin)) {
                    begin.run();
                }
            }
            assertThat(holding).hasSizeBetween(parts, parts + parts / 32);

            while (!holding.isEmpty()) {
                holding.remove().releaseAll();
            }
            assertThat(order).isEqualTo(IntStream.range(0, 2 * parts).boxed().toList());
            assertThat(any.usedBytes()).isZero();
        }
    }

    @Test
    void clientsTakeTurnsAndASmallerRequestDoesNotPassTheFirst() {
        Holding all = take("a0", 256);
        List<Holding> waiting = List.of(take("a1", 200), take("a2", 200), take("b1", 100), take("c1", 20));

        all.release(100 * MIB);
        assertThat(granted).containsExactly("a0");
        all.releaseAll();
        waiting.get(0).releaseAll();
        waiting.get(2).releaseAll();

        assertThat(granted).containsExactly("a0", "a1", "b1", "c1", "a2");
    }

    @Test
    void modestClientsAndNodesHaveReserves() {
        take("a0", 256);
        for (int i = 1; i <= 9; i++) {
            take("a" + i, 1);
        }
        take("b1", 8);

        assertThat(granted).contains("a8", "b1").doesNotContain("a9");
        assertThat(pool.open(MemoryPool.NODES).tryTake(32 * MIB)).isTrue();
        assertThat(pool.open(MemoryPool.NODES).tryTake(1)).isFalse();
    }

    @Test
    void moreThanThePoolIsGrantedWhenNobodyElseHasAny() {
        Holding small = take("a1", 20);
        take("b1", 300);
        assertThat(granted).containsExactly("a1");

        small.releaseAll();

        assertThat(granted).containsExactly("a1", "b1");
    }

    @Test
    void theOldestThatCanEndEarlyMakeRoomForThoseWhoWait() {
        List<Integer> ended = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            int number = i;
            Holding fetch = take("a" + i, 64);
            fetch.yieldBy(() -> {
                ended.add(number);
                fetch.releaseAll();
            });
        }
        assertThat(ticks).isEmpty();

        take("a4", 100);
        ticks.remove().run();

        assertThat(ended).containsExactly(0, 1);
        assertThat(granted).endsWith("a4");
    }

    @Test
    void whatIsAddedWithoutRoomStopsOnlyItsOwnClient() {
        pool.open('a').add(300 * MIB);

        assertThat(pool.isShort()).as("nobody wants the room").isFalse();
        assertThat(pool.hasRoomFor('b')).isTrue();
        assertThat(pool.open('b').tryTake(MIB)).isTrue();
        assertThat(pool.hasRoomFor('a')).isFalse();
        assertThat(pool.open('a').tryTake(1)).isFalse();
        assertThat(pool.isShort()).isTrue();
    }

    @Test
    void anyTwoPoolsStayWithinTheParentExceptForTheirGuaranteedParts() {
        for (Pool first : Pool.values()) {
            for (Pool second : Pool.values()) {
                List<Holding> all = List.of(fill(first), fill(second));

                long usedBytes = all.stream().mapToLong(Holding::bytes).sum();
                long guaranteed = budget.pool(second).maxBytes() / (second.use == Pool.Use.LASTING ? 1 : 4);
                assertThat(usedBytes)
                        .as("%s and %s", first, second)
                        .isLessThanOrEqualTo(Math.max(HEAP / 4 * 3, all.get(0).bytes() + guaranteed));
                assertThat(all.get(1).bytes()).isGreaterThanOrEqualTo(first == second ? 0 : guaranteed);
                all.forEach(Holding::releaseAll);
            }
        }
    }

    @Test
    void roomThatAnotherPoolGivesBackIsFoundAtTheNextTick() {
        Holding state = fill(Pool.STATE);
        fill(Pool.FRAMES);
        take("a1", 64);
        take("a2", 64);
        assertThat(granted).containsExactly("a1");

        state.releaseAll();
        ticks.remove().run();

        assertThat(granted).containsExactly("a1", "a2");
    }

    @Test
    void aPoolThatMakesClientsWaitIsNamedForAWhile() {
        Holding all = take("a1", 256);
        take("a2", 100);
        ticks.remove().run();
        all.releaseAll();

        assertThat(budget.shortages()).singleElement().asString().contains("pool requests is full", "256 MiB");
        clock.advance(30_000);
        assertThat(budget.shortages()).isEmpty();
    }

    @Test
    void inAnyOrderTheLimitHoldsAndNobodyIsForgotten() {
        Random random = new Random(1);
        List<Holding> open = new ArrayList<>();
        for (int step = 0; step < 20_000; step++) {
            if (random.nextInt(200) >= open.size()) {
                Holding each = pool.open(random.nextInt(10) == 0 ? MemoryPool.NODES : random.nextInt(6));
                each.takeOrWait(1 + random.nextLong(MIB << random.nextInt(8)), () -> {});
                open.add(each);
            } else {
                open.remove(random.nextInt(open.size())).releaseAll();
            }

            assertThat(pool.usedBytes())
                    .isEqualTo(open.stream().mapToLong(Holding::bytes).sum());
            assertThat(pool.usedBytes()).isLessThanOrEqualTo(pool.maxBytes() / 4 * 5);
            assertThat(pool.waiting() > 0 && pool.usedBytes() < 128 * MIB).isFalse();
        }
    }

    private Holding fill(Pool row) {
        Holding holding = budget.pool(row).open(row);
        holding.add(Math.max(0, budget.pool(row).limitBytes() - budget.pool(row).usedBytes()));
        return holding;
    }

    /** The first letter of the name is the client. */
    private Holding take(String name, long mebibytes) {
        Holding holding = pool.open(name.charAt(0));
        if (holding.takeOrWait(mebibytes * MIB, () -> granted.add(name))) {
            granted.add(name);
        }
        return holding;
    }
}
