package io.highwater.coordination.pattern;

import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.provider.Arguments;

/** Patterns that users write, up to the longest string of the protocol, each with a name that it matches. */
public final class LargePatterns {
    private LargePatterns() {}

    public static Stream<Arguments> all() {
        return Stream.of(
                of("a long repeat", "prod\\..{1,1000}", "prod.orders"),
                of("many long repeats", "[a-z]{0,1000}\\.?".repeat(50), "prod.orders"),
                of("nested repeats", "([a-z0-9-]{1,249}\\.){1,5}v\\d+", "prod.orders.v2"),
                of("deeply nested repeats", "(([a-z]{1,249}-?){1,10}\\.){1,20}v\\d+", "prod.orders.v2"),
                of("a choice of numbers", "tenant-(" + choice(i -> "" + (10_000 + 7 * i)) + ")\\..*", "tenant-10007.a"),
                of(
                        "a choice without common beginnings",
                        choice(i -> (char) ('a' + i % 26) + "-orders" + i % 10),
                        "b-orders1"),
                of("a choice of topics", choice(i -> "^(orders\\.eu\\.%05d)$".formatted(i)), "orders.eu.01000"),
                of("a choice with repeats", choice(i -> "tenant-%d\\.[a-z]{1,50}".formatted(i)), "tenant-1000.orders"),
                of("one long alternative", "orders" + "x?".repeat(16_000), "ordersxx"));
    }

    private static Arguments of(String kind, String pattern, String matching) {
        return Arguments.of(Named.of(kind, pattern), matching);
    }

    private static String choice(IntFunction<String> alternative) {
        StringBuilder all = new StringBuilder(alternative.apply(0));
        for (int i = 1; all.length() < Short.MAX_VALUE - 50; i++) {
            all.append('|').append(alternative.apply(i));
        }
        return all.toString();
    }
}
