package io.highwater.broker.interleaving.judge;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.LoggerFactory;

/** What has gone wrong in the current run. Judges do not throw, because the product may catch what a callback throws. */
public final class Faults {
    private static final Set<String> FOUND = new LinkedHashSet<>();

    private static final Set<String> EXPECTED = new HashSet<>();

    /** Anything that may throw. */
    public interface Step {
        void run() throws Exception;
    }

    private Faults() {}

    public static void check(boolean holds, String otherwise) {
        if (!holds) {
            add(otherwise);
        }
    }

    public static void add(String fault) {
        if (EXPECTED.stream().noneMatch(fault::contains)) {
            FOUND.add(fault);
        }
    }

    /** In this run, what has that text is the product's intent. */
    public static void expect(String text) {
        EXPECTED.add(text);
    }

    public static void add(Throwable thrown) {
        LoggerFactory.getLogger(Faults.class).warn("A fault", thrown);
        add(thrown.toString());
    }

    public static void guard(Step step) {
        try {
            step.run();
        } catch (Exception | AssertionError | InternalError e) {
            add(e);
        }
    }

    public static boolean isEmpty() {
        return FOUND.isEmpty();
    }

    public static List<String> take() {
        List<String> all = List.copyOf(FOUND);
        FOUND.clear();
        EXPECTED.clear();
        return all;
    }
}
