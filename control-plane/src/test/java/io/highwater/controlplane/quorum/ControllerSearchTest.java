package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ControllerSearchTest {
    @ParameterizedTest
    @CsvSource({"1, false, 1 1 1", "3, false, 3 3 3", "1, true, 2 3 2", "3, true, 3 3 2"})
    void aStuckNodeTriesTheOthersAndNeverItself(int leader, boolean isStuck, String asked) {
        var search = new ControllerSearch(1, () -> Optional.of(node(leader)), () -> isStuck, List.of(node(2), node(3)));

        for (String expected : asked.split(" ", -1)) {
            assertThat(search.get().orElseThrow().idString()).isEqualTo(expected);
            search.onMiss();
        }
    }

    @Test
    void theOnlyVoterAsksItself() {
        assertThat(new ControllerSearch(1, () -> Optional.of(node(1)), () -> true, List.of()).get())
                .contains(node(1));
    }

    private static Node node(int id) {
        return new Node(id, "localhost", id);
    }
}
