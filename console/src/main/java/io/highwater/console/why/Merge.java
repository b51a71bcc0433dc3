package io.highwater.console.why;

import io.highwater.console.why.WhyReport.Finding;
import java.util.List;
import java.util.function.Function;

/**
 * How a finding shares a sentence with others.
 *
 * @param kind equal for the findings that belong together
 * @param fewest fewer findings keep their own sentences
 * @param sentence about all of them, in their order
 */
public record Merge(Object kind, int fewest, Function<List<Finding>, String> sentence) {
    /** Findings that differ in their details are all shown up to this number. */
    static final int MAX_DETAILED = 3;

    /** For findings that differ only in their brokers. */
    static Merge ofEqual(Object kind, Function<List<Integer>, String> sentence) {
        return new Merge(kind, 2, all -> sentence.apply(brokersOf(all)));
    }

    /** For findings that differ in their details. The first one is the example, and a sentence names the others. */
    static Merge byExample(Object kind, Function<List<Finding>, String> others) {
        return new Merge(
                kind, MAX_DETAILED + 1, all -> all.get(0).text() + " " + others.apply(all.subList(1, all.size())));
    }

    /** The same for findings about brokers. One broker can have several. */
    static Merge byExampleOfBrokers(Object kind) {
        return byExample(
                kind,
                others -> "The same cause has " + Sentences.count(others.size(), "more finding") + ", on "
                        + Sentences.brokers(brokersOf(others)) + ".");
    }

    /** Ascending. */
    static List<Integer> brokersOf(List<Finding> findings) {
        return findings.stream()
                .flatMap(each -> each.brokers().stream())
                .distinct()
                .sorted()
                .toList();
    }
}
