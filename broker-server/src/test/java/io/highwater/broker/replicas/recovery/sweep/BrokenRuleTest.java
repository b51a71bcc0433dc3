package io.highwater.broker.replicas.recovery.sweep;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.nio.file.Path;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The sweep notices each {@link BrokenRule}. The search begins at the case that noticed it first;
 * {@code -Dhighwater.sweep.from=0} repeats the whole search.
 */
@Tag("mutation")
class BrokenRuleTest {
    private static final long MAX_NUMBERS = 30_000;

    @ParameterizedTest
    @EnumSource
    @SuppressWarnings("unchecked")
    void theSweepNotices(BrokenRule rule, @TempDir Path scratch) throws Exception {
        long from = Long.getLong("highwater.sweep.from", rule.noticedBy);
        long number = from;
        String result = "";
        Object broken = rule.load(scratch)
                .loadClass(Sweep.class.getName())
                .getConstructor()
                .newInstance();
        try (Closeable closing = (Closeable) broken) {
            for (; number < from + MAX_NUMBERS && (result.isEmpty() || result.equals(Sweep.SKIPPED)); number++) {
                result = ((LongFunction<String>) closing).apply(number);
            }
        }
        System.out.println(rule + ": " + result.lines().limit(2).collect(Collectors.joining(": ")));

        assertThat(result).startsWith("case ");
        try (Sweep right = new Sweep()) {
            assertThat(right.apply(number - 1))
                    .as("the same case with the rule")
                    .isEmpty();
        }
    }
}
