package io.highwater.broker.limits.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FairQueueTest {
    private final FairQueue<String> queues = new FairQueue<>();

    private void add(String... items) {
        for (String item : items) {
            queues.add(item.charAt(0), item);
        }
    }

    @Test
    void clientsTakeTurns() {
        add("a1", "a2", "a3", "b1", "c1", "b2");

        assertThat(Stream.generate(queues::poll).takeWhile(Objects::nonNull))
                .containsExactly("a1", "b1", "c1", "a2", "b2", "a3");
    }

    @Test
    void theClientWithMostLosesItsOldest() {
        add("a1", "b1", "b2", "c1");

        assertThat(queues.removeFromLongest()).isEqualTo("b1");
        assertThat(queues.size()).isEqualTo(3);
    }
}
