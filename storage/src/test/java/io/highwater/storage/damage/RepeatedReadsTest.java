package io.highwater.storage.damage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepeatedReadsTest {
    private final RepeatedReads reads = new RepeatedReads();

    @Test
    void aStuckReaderIsNoticedOnceAmongOthers() {
        List<Long> noticedMs = new ArrayList<>();
        for (long nowMs = 0; nowMs < 10_000; nowMs += 100) {
            assertThat(reads.onRead(1_000 + nowMs, nowMs)).isFalse();
            if (nowMs % 1_000 == 0 && reads.onRead(7, nowMs)) {
                noticedMs.add(nowMs);
            }
        }

        assertThat(noticedMs).containsExactly(2_000L);
    }

    @Test
    void aReaderThatComesBackAfterATimeoutIsNoticed() {
        assertThat(reads.onRead(7, 0)).isFalse();
        assertThat(reads.onRead(7, 20_000)).isTrue();
    }

    @Test
    void manyReadersAtTheEndOfALogAreNotStuck() {
        for (long nowMs = 0; nowMs < 10_000; nowMs += 10) {
            assertThat(reads.onRead(nowMs / 500, nowMs)).isFalse();
        }
    }
}
