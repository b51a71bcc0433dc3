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

/** Collects what is wrong with files, so that their author learns all of it at once. */
public final class Mistakes {
    static final int MAX_LISTED = 100;

    /** Aliases can repeat a mistake in very many places. */
    private static final int MAX_KEPT = 100_000;

    private record Mistake(FileLine line, String cause) {}

    /** A set, because each alias repeats the mistakes of its anchor. */
    private final Set<Mistake> found = new LinkedHashSet<>();

    public void add(FileLine line, String cause) {
        found.add(new Mistake(line, cause));
        if (found.size() == MAX_KEPT) {
            throw refusal();
        }
    }

    /** Throws a {@link StartRefusedException} with a line for each mistake, if there are any. */
    public void throwIfAny() {
        if (!found.isEmpty()) {
            throw refusal();
        }
    }

    /** For a mistake after which nothing more can be checked. */
    public static StartRefusedException only(FileLine line, String cause) {
        return new StartRefusedException(Phrases.printable(line + ": " + cause));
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
                .sorted(Comparator.comparing(
                        Mistake::line, Comparator.comparing(FileLine::file).thenComparingInt(FileLine::number)))
                .limit(MAX_LISTED)
                .map(each -> Phrases.printable(each.line + ": " + each.cause))
                .toList();
    }

    private StartRefusedException refusal() {
        StringJoiner lines = new StringJoiner(System.lineSeparator());
        List<String> files =
                found.stream().map(each -> each.line.file()).distinct().toList();
        if (found.size() > 1) {
            lines.add((files.size() == 1 ? Phrases.printable(files.getFirst()) + " has " : "the files have ")
                    + found.size() + " mistakes"
                    + (found.size() > MAX_LISTED ? "; the first " + MAX_LISTED + " are:" : ":"));
        }
        lines().forEach(lines::add);
        return new StartRefusedException(lines.toString());
    }
}
