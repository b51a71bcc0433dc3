package io.highwater.cli.apply;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What files define, by its name. Files may repeat a definition, but must not contradict each other. */
final class Definitions<K, V> {
    private record Defined<V>(V value, FileLine line) {}

    private final Map<K, Defined<V>> all = new LinkedHashMap<>();
    private final Mistakes mistakes;
    private final Function<V, Object> meaning;

    /** @param meaning is equal for two definitions that say the same, wherever they stand */
    Definitions(Mistakes mistakes, Function<V, Object> meaning) {
        this.mistakes = mistakes;
        this.meaning = meaning;
    }

    /** @param label names it in a message */
    void add(K name, V value, FileLine line, String label) {
        Defined<V> first = all.putIfAbsent(name, new Defined<>(value, line));
        if (first != null && !meaning.apply(first.value).equals(meaning.apply(value))) {
            mistakes.add(line, label + " contradicts " + first.line.from(line));
        }
    }

    List<V> values() {
        return all.values().stream().map(Defined::value).toList();
    }

    Map<K, V> byName() {
        Map<K, V> values = new LinkedHashMap<>();
        all.forEach((name, defined) -> values.put(name, defined.value));
        return values;
    }
}
