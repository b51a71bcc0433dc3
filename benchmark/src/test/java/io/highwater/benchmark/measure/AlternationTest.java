package io.highwater.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AlternationTest {
    @Test
    void theWarmUpIsLeftOutAndTheOrderChangesWithEachRound() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        Callable<Turn> numbered = () -> new Turn().value("x", calls.incrementAndGet());

        Alternation.Rounds rounds = new Alternation(1, 0, 3, 0).run(numbered, numbered, (phase, percent) -> {});

        assertThat(rounds.baseline())
                .extracting(turn -> turn.reading("x").value())
                .containsExactly(3.0, 6.0, 7.0);
        assertThat(rounds.highwater())
                .extracting(turn -> turn.reading("x").value())
                .containsExactly(4.0, 5.0, 8.0);
    }

    @Test
    void aMeasurementWithBusyCompilersIsRepeated() throws Exception {
        AtomicInteger calls = new AtomicInteger();
        Callable<Turn> warming = () -> {
            int call = calls.incrementAndGet();
            return Turn.warm(new Stopwatch.Cost(1, 1, call <= 5 ? 1 : 0, 0)).value("x", call);
        };

        List<Turn> turns = new Alternation(1, 1e-12, 2, 0).alone(warming, (phase, percent) -> {});

        assertThat(turns).extracting(turn -> turn.reading("x").value()).containsExactly(6.0, 7.0);
    }
}
