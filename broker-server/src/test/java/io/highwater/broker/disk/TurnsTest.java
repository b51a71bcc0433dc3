package io.highwater.broker.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class TurnsTest {
    private final Turns<String> turns = new Turns<>();

    @Test
    void aTaskWaitsForTheEarlierOnesOfItsGroupHoweverTheyEnd() {
        CompletableFuture<String> slow = new CompletableFuture<>();
        CompletableFuture<String> first = turns.run("a", () -> slow);
        CompletableFuture<String> second = turns.run("a", () -> CompletableFuture.completedFuture("second"));

        assertThat(second).isNotDone();
        assertThat(turns.run("b", () -> CompletableFuture.completedFuture("other")))
                .isCompletedWithValue("other");

        slow.completeExceptionally(new IllegalStateException());

        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedWithValue("second");
    }
}
