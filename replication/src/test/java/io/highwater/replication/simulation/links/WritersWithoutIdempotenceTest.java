package io.highwater.replication.simulation.links;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.replication.simulation.links.Scenario.Second;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Links break for less than a session, so Kafka would elect nobody, lose nothing and duplicate nothing. The build runs a
 * fixed slice of the links, and {@code -Dlinks=all} all of them.
 */
class WritersWithoutIdempotenceTest {
    /** A prime, so that the slice has all values of each dimension. */
    private static final int STRIDE = 5;

    /** The links break between 3 and 4 s, so the writers begin long before that, just before it, or after it. */
    @ParameterizedTest
    @Tag("long")
    @CsvSource({"ACKS_ONE, 0", "ACKS_ONE, 2500", "ACKS_ONE, 3200", "ACKS_ONE, 4500", "ACKS_ALL, 0"})
    void aShortOutageLosesAndDuplicatesNothing(Writer.Kind kind, long beginMs) {
        List<Scenario> all = Scenario.all().stream()
                .filter(each -> each.second() == Second.NONE && each.lastsMs() == 5_000)
                .toList();
        int stride = System.getProperty("links", "").equals("all") ? 1 : STRIDE;

        List<String> harmed = IntStream.range(0, all.size())
                .filter(number -> number % stride == 0)
                .mapToObj(number -> harm(all.get(number), kind, beginMs))
                .filter(harm -> !harm.isEmpty())
                .toList();

        assertThat(harmed).isEmpty();
    }

    /** The first is the active controller's node, and in the last the leader hands over. */
    @ParameterizedTest
    @CsvSource({"12 21 13 31", "12 21 23 32", "12 32"})
    void neitherDoTheMostCommonOutages(String links) {
        for (Writer.Kind kind : List.of(Writer.Kind.ACKS_ONE, Writer.Kind.ACKS_ALL)) {
            for (long lastsMs = 1_000; lastsMs <= 6_000; lastsMs += 1_000) {
                assertThat(harm(Scenario.of(true, links, Scenario.Loss.CONNECTIONS, lastsMs), kind, 0))
                        .isEmpty();
            }
        }
    }

    private static String harm(Scenario scenario, Writer.Kind kind, long beginMs) {
        World world = new World(scenario, true, false);
        List<Writer> writers = new ArrayList<>();
        world.time.after(beginMs, () -> writers.addAll(world.startWriters(kind)));

        Trial.run(scenario, world);

        long lost = writers.stream().mapToLong(Writer::countLost).sum();
        long duplicates = writers.stream().mapToLong(Writer::countDuplicates).sum();
        return lost + duplicates == 0 ? "" : scenario + ": " + lost + " lost, " + duplicates + " duplicates";
    }
}
