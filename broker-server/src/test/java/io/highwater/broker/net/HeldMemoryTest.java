package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.Client;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeldMemoryTest {
    private final HeldMemory responses = new HeldMemory(100);
    private final List<String> closed = new ArrayList<>();

    @Test
    void aClientThatReadsNothingLosesItsOwnConnectionsAndNotAnOlderOneOfAnother() {
        add("slow", 1, 30);

        for (int connection = 1; connection <= 5; connection++) {
            add("greedy", connection, 20);
        }

        assertThat(closed).containsExactly("greedy 1", "greedy 2");
    }

    @Test
    void theLastConnectionStaysWithAResponseOfAnySize() {
        add("one", 1, 500);
        add("one", 2, 500);

        assertThat(closed).containsExactly("one 1");
    }

    private void add(String user, int connection, long sizeBytes) {
        var owner = new Client.Owner(user, InetAddress.getLoopbackAddress());
        responses.add(owner, () -> closed.add(user + " " + connection), sizeBytes);
    }
}
