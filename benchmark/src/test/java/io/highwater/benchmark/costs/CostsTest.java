package io.highwater.benchmark.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.api.ListenerRole;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class CostsTest {
    @Test
    void eachApiThatANodeServesHasEitherARowOrAReason() {
        List<ApiKeys> served = Stream.of(ListenerRole.values())
                .flatMap(role -> ApiSupport.known(role).stream())
                .distinct()
                .toList();
        Stream<ApiKeys> measured =
                Costs.ALL.stream().flatMap(row -> row.apis().stream()).distinct();
        Stream<ApiKeys> excused = Costs.WITHOUT_ROW.values().stream().flatMap(List::stream);

        assertThat(Stream.concat(measured, excused)).containsExactlyInAnyOrderElementsOf(served);
    }

    @Test
    void eachRowHasANameOfItsOwnAndShowsItsInputs() {
        assertThat(Costs.ALL).extracting(Cost::name).doesNotHaveDuplicates();
        assertThat(Costs.ALL).extracting(Cost::title).allMatch(title -> title.contains("%s"));
    }
}
