package io.highwater.controlplane.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RefusalLinesTest {
    private final AtomicLong nanos = new AtomicLong();
    private final RefusalLines lines = new RefusalLines(nanos::get);

    @Test
    void eachRefusalIsLoggedOnceInAPeriod() {
        assertThat(lines.isDue("alice", "Vote")).isTrue();
        assertThat(lines.isDue("alice", "Vote")).isFalse();
        assertThat(lines.isDue("alice", "Fetch")).isTrue();

        nanos.addAndGet(RefusalLines.PERIOD_NANOS);

        assertThat(lines.isDue("alice", "Vote")).isTrue();
    }

    @Test
    void manyUsersDoNotFloodTheLog() {
        assertThat(IntStream.range(0, 1_000).filter(lines::isDue)).hasSize(RefusalLines.MAX_PER_PERIOD);
    }
}
