package io.highwater.cli.apply;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.SimilarName;
import io.highwater.text.Phrases;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;

/** Collects what is wrong with a file, so that its author learns all of it at once. */
public final class Mistakes {
    static final int MAX_LISTED = 100;

    private record Mistake(int line, String cause) {}

    private final String file;
    /** A set, because each alias repeats the mistakes of its anchor. */
    private final Set<Mistake> found = new LinkedHashSet<>();

    /** For the file of this name. */
    public Mistakes(String file) {
        this.file = file;
    }

    /** Lines count from 1. */
    public void add(int line, String cause) {
        found.add(new Mistake(line, cause));
    }

    /** Throws a {@link StartRefusedException} with a line for each mistake, if there are any. */
    public void throwIfAny() {
        if (!found.isEmpty()) {
            throw refusal();
        }
    }

    /** For a mistake after which nothing more can be checked. */
    StartRefusedException only(int line, String cause) {
        found.clear();
        add(line, cause);
        return refusal();
    }

    /** Such as {@code unknown key "topic"; did you mean topics?}. */
    static String unknown(String kind, String word, Collection<String> known) {
        return "unknown " + kind + " " + Phrases.quoted(word)
                + SimilarName.among(known.stream(), word)
                        .map(near -> "; did you mean " + near + "?")
                        .orElse("; use " + String.join(", ", known));
    }

    /** The first {@link #MAX_LISTED}, each after its place. */
    List<String> lines() {
        return found.stream()
                .sorted(Comparator.comparingInt(Mistake::line))
                .limit(MAX_LISTED)
                .map(each -> Phrases.printable(file + ":" + each.line + ": " + each.cause))
                .toList();
    }

    private StartRefusedException refusal() {
        StringJoiner lines = new StringJoiner(System.lineSeparator());
        if (found.size() > 1) {
            lines.add(Phrases.printable(file) + " has " + found.size() + " mistakes"
                    + (found.size() > MAX_LISTED ? "; the first " + MAX_LISTED + " are:" : ":"));
        }
        lines().forEach(lines::add);
        return new StartRefusedException(lines.toString());
    }
}
