package io.highwater.benchmark.network;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class PacketsTest {
    @Test
    void aPortIsCutWithItsAnswers() {
        assertThat(Packets.toPort(List.of(1, 2), List.of(3), 9093).matches())
                .containsExactly(
                        "iifname { host1, host2 } oifname { host3 } tcp dport 9093",
                        "iifname { host3 } oifname { host1, host2 } tcp sport 9093");
    }

    @Test
    void openConnectionsAreNamedInBothDirections() {
        Packets link = Packets.oneWay(List.of(1), List.of(2));
        List<String> lines = List.of(
                "0      0      [::ffff:198.18.1.2]:40000 [::ffff:198.18.2.2]:9093",
                "0      12     198.18.1.2:9094    198.18.2.2:50000");

        assertThat(link.ofConnections(lines).matches())
                .singleElement()
                .asString()
                .endsWith("{ 198.18.1.2 . 40000 . 198.18.2.2 . 9093, 198.18.2.2 . 9093 . 198.18.1.2 . 40000,"
                        + " 198.18.1.2 . 9094 . 198.18.2.2 . 50000, 198.18.2.2 . 50000 . 198.18.1.2 . 9094 }");
        assertThatThrownBy(() -> link.ofConnections(List.of())).hasMessageContaining("no connection");
    }
}
