package io.highwater.coordination.pattern;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class PatternLimitsTest {
    /** Every program begins with one that fails, and ends with one that matches. An empty one has a third. */
    private static final int FIXED_INSTRUCTIONS = 3;

    private static final int MAX_CHARACTERS = Short.MAX_VALUE;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "orders-.*",
                "(?i)^prod\\.(eu|us)-[a-z0-9_]{1,200}\\.v\\d+$",
                "(?P<team>[[:alpha:]]+)\\.\\Qa{1000}){1000}\\E",
                "(a{10}){100}",
                "(.{1,249}\\.){1,400}",
                "[(a{1000}){1000}]",
                "(?i)größe-\\pL+"
            })
    void usualPatternsPass(String pattern) {
        assertThat(PatternLimits.excessWithBacktracking(pattern)).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "((a{1000}){1000}){1000}",
                "((a?){1000}){100}",
                "a{1000}(?i){1000}",
                "a{1000}\\Q\\E{1000}",
                "[]](a{1000}){1000}]",
                "[+-[:alpha:](a{1000}){1000}]",
                "\\\\(a{1000}){1000}",
                "(?i)\u1c80",
                "(?i:[a-\\x{001c88}])"
            })
    void hiddenCostsAreFound(String pattern) {
        assertThat(PatternLimits.excess(pattern)).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"(a?|b?){50}x", "(|){50}(?!)", "(^|$|\\b){20}x", "((?!a)|(?!b)){50}x"})
    void backtrackingThatReadsNothingIsFound(String pattern) {
        assertThat(PatternLimits.excess(pattern)).isNull();
        assertThat(PatternLimits.excessWithBacktracking(pattern)).contains("ways to match the empty text");
    }

    static Stream<Named<IntFunction<String>>> growingPatterns() {
        return Stream.of(
                Named.of("brackets", n -> "(".repeat(n) + "a" + ")".repeat(n)),
                Named.of("empty brackets", n -> "()".repeat(n)),
                Named.of("alternatives", n -> list(n, i -> (char) ('a' + i % 26) + "x")),
                Named.of("alternatives in a loop", n -> "(" + list(n, i -> (char) ('a' + i % 26) + "x") + "|)*"),
                Named.of("two long branches in a loop", n -> "(a" + "()".repeat(n) + "|" + "()".repeat(n) + "b)*"),
                Named.of("optional parts", n -> "(a?){50}".repeat(n)),
                Named.of("nested optional parts", n -> "(?:(?:a{0,1000}){0," + Math.min(n, 1_000) + "})"),
                Named.of("repeats of repeats", n -> "a" + "*(?s)+?(?s)".repeat(n)),
                Named.of("a common beginning", n -> ".".repeat(n) + "ax|" + ".".repeat(n) + "by"),
                Named.of("anchors", n -> "^{1000}".repeat(n)),
                Named.of("the longest walk", n -> "(?:|a){1000}".repeat(n)),
                Named.of("written-out repeats", n -> "a{1000}".repeat(n)),
                Named.of("Unicode classes", n -> "\\pL".repeat(n)),
                Named.of("folded ranges", n -> "(?i)" + "[B-\\x{fff}]".repeat(n)));
    }

    @ParameterizedTest
    @MethodSource("growingPatterns")
    @Tag("long")
    @Tag("portable")
    void theLargestThatPassesFitsTheStack(IntFunction<String> ofSize) {
        int passes = 1;
        int refused = MAX_CHARACTERS;
        while (refused - passes > 1) {
            int middle = (passes + refused) / 2;
            String pattern = ofSize.apply(middle);
            if (pattern.length() <= MAX_CHARACTERS && PatternLimits.excess(pattern) == null) {
                passes = middle;
            } else {
                refused = middle;
            }
        }
        String largest = ofSize.apply(passes);

        int size = PatternThreads.call(() -> {
            Pattern compiled = Pattern.compile(largest);
            var unused = Stream.of("", "ax", "ab", "\u1c80")
                    .filter(compiled::matches)
                    .toList();
            return compiled.programSize();
        });

        assertThat(size).isLessThanOrEqualTo(PatternLimits.size(largest) + FIXED_INSTRUCTIONS);
    }

    @Test
    void noRandomPatternIsLargerThanItsEstimate() {
        List<String> tokens = List.of(
                "a",
                "bc",
                ".",
                "(",
                ")",
                ")",
                "(?:",
                "(?i)",
                "(?P<n>",
                "|",
                "*",
                "+",
                "?",
                "{9}",
                "{2,7}",
                "{5,}",
                "{0}",
                "{07}",
                "{",
                "}",
                "[",
                "]",
                "[^",
                "-",
                "[:alpha:]",
                "\\",
                "\\Q",
                "\\E",
                "\\d",
                "\\pL",
                "\\x{5d}",
                "^");
        Random random = new Random(1);
        int valid = 0;
        for (int i = 0; i < 50_000; i++) {
            String pattern = random.ints(1 + random.nextInt(10), 0, tokens.size())
                    .mapToObj(tokens::get)
                    .collect(Collectors.joining());
            int estimate = PatternLimits.size(pattern);
            int size = programSize(pattern);
            valid += size > 0 ? 1 : 0;
            assertThat(size).as(pattern).isLessThanOrEqualTo(estimate + FIXED_INSTRUCTIONS);
        }
        assertThat(valid).isGreaterThan(5_000);
    }

    /** 0 for an invalid one. */
    private static int programSize(String pattern) {
        try {
            return Pattern.compile(pattern).programSize();
        } catch (PatternSyntaxException e) {
            return 0;
        }
    }

    private static String list(int count, IntFunction<String> alternative) {
        return IntStream.range(0, count).mapToObj(alternative).collect(Collectors.joining("|"));
    }
}
