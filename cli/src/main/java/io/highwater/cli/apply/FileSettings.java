package io.highwater.cli.apply;

import java.util.SortedMap;
import java.util.TreeMap;

/** The settings that a file gives a topic, a group or all brokers, with the line of each. */
public record FileSettings(SortedMap<String, Value> byName, FileLine line) {
    /** The text of a setting. */
    public record Value(String text, FileLine line) {}

    SortedMap<String, String> values() {
        SortedMap<String, String> values = new TreeMap<>();
        byName.forEach((name, value) -> values.put(name, value.text));
        return values;
    }

    /** That of all settings if it has none of this name. */
    FileLine lineOf(String name) {
        Value value = byName.get(name);
        return value == null ? line : value.line;
    }
}
