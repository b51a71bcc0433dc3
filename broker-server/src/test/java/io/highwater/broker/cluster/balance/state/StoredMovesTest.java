package io.highwater.broker.cluster.balance.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.TestCluster;
import io.highwater.broker.cluster.balance.plan.MoveStatus;
import io.highwater.controlplane.ImageBuilder;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StoredMovesTest {
    /** As many moves and problems as a status has, with the longest names. */
    @Test
    void theLargestStatusFitsIntoItsSettingsAndIsReadAgain() {
        String topic = "t".repeat(249);
        List<Integer> ids = Collections.nCopies(5, Integer.MAX_VALUE);
        MoveStatus status = new MoveStatus(
                Collections.nCopies(
                        50, new MoveStatus.Running(topic, Integer.MAX_VALUE, ids, ids, true, Long.MAX_VALUE)),
                1,
                2,
                3,
                true,
                Collections.nCopies(
                        12, new MoveStatus.Problem("r".repeat(400), 9, Collections.nCopies(3, topic + "-99999"))));

        Map<String, String> stored = new HashMap<>();
        StoredMoves.changes(status).forEach((name, value) -> stored.put(name, Objects.requireNonNull(value)));

        assertThat(stored.values()).allMatch(value -> value.length() <= Short.MAX_VALUE);
        assertThat(read(stored).status()).isEqualTo(status);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "7", "{", "\"text\"", "[{\"partition\":\"x\"}]"})
    void anUnreadableSettingIsNamedAndCountsAsAbsent(String value) {
        for (String name : List.of("highwater.moves.status", "highwater.moves.running", "highwater.moves.drain.1")) {
            StoredMoves stored = read(Map.of(name, value, "highwater.moves.drain.2", "{\"ofALaterRelease\":1}"));

            assertThat(stored.unreadable()).containsExactly(name);
            assertThat(stored.status()).isEqualTo(MoveStatus.IDLE);
            assertThat(stored.drains()).containsOnlyKeys(2);
        }
    }

    @Test
    void aRequestForAFactorEndsWithItsTopicAndNotInPlaceOfAnother() {
        var topic = TestCluster.topic("t", 1, 1);
        FactorRequest two = new FactorRequest(topic.id(), 2);
        FactorRequest three = new FactorRequest(topic.id(), 3);
        FactorRequest ofDeleted = new FactorRequest(Uuid.randomUuid(), 5);
        Map<String, String> settings = new HashMap<>();
        List.of(two.name(), three.name(), ofDeleted.name(), "highwater.moves.factor.x", "highwater.moves.factor.x.0")
                .forEach(name -> settings.put(name, StoredMoves.ASKED));
        var image = new ImageBuilder()
                .topic(topic)
                .config(StoredMoves.RESOURCE, settings)
                .build();

        StoredMoves stored = StoredMoves.of(image);

        assertThat(stored.factors()).isEqualTo(Map.of("t", 3));
        assertThat(stored.unreadable()).hasSize(2);
        assertThat(stored.endedFactorRequests(Set.of(), image)).containsExactly(ofDeleted);
        assertThat(stored.endedFactorRequests(Set.of("t"), image)).containsExactlyInAnyOrder(three, ofDeleted);
    }

    private static StoredMoves read(Map<String, String> settings) {
        return StoredMoves.of(
                new ImageBuilder().config(StoredMoves.RESOURCE, settings).build());
    }
}
