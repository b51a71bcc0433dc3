package io.highwater.broker.limits.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TurnQueueTest {
    private static final int PLACES = 2;

    private final Queue<Runnable> later = new ArrayDeque<>();
    private final TurnQueue queue = new TurnQueue(PLACES, later::add);
    private final List<String> begun = new ArrayList<>();
    private final Map<String, TurnQueue.Turn> turns = new HashMap<>();
    private final Set<Character> blocked = new HashSet<>();

    @Test
    void oneClientGetsAllPlacesAndOthersTakeTurnsWithItsOldestTask() {
        ask("a1", "a2", "a3", "a4", "a5", "b1", "b2");

        for (int i = 0; i < begun.size(); i++) {
            turn(begun.get(i)).end();
        }

        assertThat(begun).containsExactly("a1", "a2", "a3", "b1", "a4", "b2", "a5");
    }

    @Test
    void aClientThatMayNotBeginHoldsUpNoOtherAndIsAskedAgain() {
        blocked.add('a');
        ask("a1", "b1");
        assertThat(begun).containsExactly("b1");

        blocked.clear();
        later.remove().run();

        assertThat(begun).containsExactly("b1", "a1");
        assertThat(later).isEmpty();
    }

    @Test
    void onlyATaskThatWaitsCanBeWithdrawn() {
        ask("a1", "a2", "a3", "a4");

        assertThat(turn("a1").withdraw()).isFalse();
        assertThat(turn("a3").withdraw()).isTrue();
        turn("a3").end();
        turn("a1").end();

        assertThat(begun).containsExactly("a1", "a2", "a4");
    }

    @Test
    void inAnyOrderNoPlaceIsFreeWhileATaskWaits() {
        Random random = new Random(1);
        for (int step = 0; step < 5_000; step++) {
            if (random.nextInt(20) >= turns.size()) {
                ask((char) ('a' + random.nextInt(step % 1_000 < 500 ? 1 : 12)) + "" + step);
            } else {
                String name = turns.keySet().stream().sorted().toList().get(random.nextInt(turns.size()));
                begun.remove(name);
                TurnQueue.Turn turn = turn(name);
                turns.remove(name);
                turn.end();
                turn.end();
            }

            assertThat(begun).hasSize(Math.min(turns.size(), PLACES)).isSubsetOf(turns.keySet());
            assertThat(queue.waiting()).isEqualTo(turns.size() - begun.size());
        }
    }

    private TurnQueue.Turn turn(String name) {
        return Objects.requireNonNull(turns.get(name));
    }

    private void ask(String... names) {
        for (String name : names) {
            char client = name.charAt(0);
            turns.put(name, queue.ask(client, () -> !blocked.contains(client), turn -> begun.add(name)));
        }
    }
}
