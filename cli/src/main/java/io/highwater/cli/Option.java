package io.highwater.cli;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One option of a command, with the values that the command line has given it. */
final class Option<T> {
    /** Checks and converts one value. It reads no file. */
    @FunctionalInterface
    interface Reader<T> {
        T read(String text) throws WrongUsageException;
    }

    /** Such as {@code -c, --config FILE}. */
    final String usage;

    /** Empty if neither the help nor the manual lists the option. */
    final String help;

    final List<String> spellings;
    final List<String> aliases = new ArrayList<>();
    final boolean takesValue;

    private final Reader<T> reader;
    private final List<T> values = new ArrayList<>();

    Option(String usage, String help, Reader<T> reader) {
        List<String> words = List.of(usage.replace(",", "").split(" ", -1));
        this.usage = usage;
        this.help = help;
        this.reader = reader;
        this.takesValue = !words.get(words.size() - 1).startsWith("-");
        this.spellings = takesValue ? words.subList(0, words.size() - 1) : words;
    }

    /** Adds the spellings of other tools. Those of one letter also work as in {@code -n5} and {@code -eq}. */
    Option<T> alias(String... names) {
        aliases.addAll(List.of(names));
        return this;
    }

    void add(String text) throws WrongUsageException {
        values.add(reader.read(text));
    }

    boolean isGiven() {
        return !values.isEmpty();
    }

    /** The last one counts. */
    @Nullable
    T value() {
        return isGiven() ? values.get(values.size() - 1) : null;
    }

    T or(T otherwise) {
        return isGiven() ? values.get(values.size() - 1) : otherwise;
    }

    /** Of an option that can be repeated, in their order. */
    List<T> values() {
        return values;
    }

    /** The long spelling. */
    @Override
    public String toString() {
        return spellings.get(spellings.size() - 1);
    }
}
