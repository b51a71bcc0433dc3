package io.highwater.cli.apply;

import io.highwater.cli.apply.YamlTree.Node;
import io.highwater.text.Phrases;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Reads YAML as mappings, lists and text, so that {@code 007} and {@code no} stay what they are. What has the wrong
 * shape is noted as a mistake, and read as empty.
 */
final class YamlNodes {
    /** What Kafka's protocol and metadata records can hold. */
    private static final int MAX_TEXT_BYTES = Short.MAX_VALUE;

    /** Of all texts that are read. Aliases can repeat each other, so the size of a file does not limit the work. */
    private static final long MAX_CHARS = 4L * ClusterFiles.MAX_BYTES;

    /** A value with the key that it has, or that its list has. */
    record Field(String key, FileLine line, Node value) {
        /** The same value under the name that a message gives it. */
        Field named(String name) {
            return new Field(name, line, value);
        }

        private Field inner(String name, Node at, Node inner) {
            return new Field(name, at.line() == line.number() ? line : new FileLine(line.file(), at.line()), inner);
        }
    }

    private final Mistakes mistakes;
    private int values;
    private long chars;

    YamlNodes(Mistakes mistakes) {
        this.mistakes = mistakes;
    }

    /** The fields of a mapping, and those that it merges with {@code <<}. None for null. */
    Map<String, Field> mapping(@Nullable Field field) {
        Map<String, Field> fields = new LinkedHashMap<>();
        var mapping = field == null ? null : as(YamlTree.Mapping.class, field, "keys with values, or {} for none");
        if (field == null || mapping == null) {
            return fields;
        }
        for (int at = 0; at < mapping.items().size(); at += 2) {
            Node name = mapping.items().get(at);
            // A topic can have the name null.
            String key = text(field.inner(
                    "a key",
                    name,
                    name instanceof YamlTree.Scalar plain && !plain.text().isEmpty()
                            ? new YamlTree.Scalar(plain.line(), plain.text(), false)
                            : name));
            Field inner =
                    key == null ? null : field.inner(key, name, mapping.items().get(at + 1));
            Field first = inner == null ? null : fields.putIfAbsent(inner.key, inner);
            if (inner != null && first != null) {
                mistakes.add(inner.line, Phrases.quoted(first.key) + " is already in line " + first.line.number());
            }
        }
        oneOrMore(fields.remove("<<")).forEach(other -> mapping(other).forEach(fields::putIfAbsent));
        return fields;
    }

    /** The same if only these keys are allowed, and those with {@code x-} that hold anchors. */
    Map<String, Field> mapping(@Nullable Field field, Collection<String> known) {
        Map<String, Field> fields = mapping(field);
        for (Field each : fields.values()) {
            if (!known.contains(each.key) && !each.key.startsWith("x-")) {
                mistakes.add(each.line, Mistakes.unknown("key", each.key, known));
            }
        }
        return fields;
    }

    List<Field> list(@Nullable Field field) {
        var list = field == null ? null : as(YamlTree.Sequence.class, field, "a list, or [] for none");
        return field == null || list == null
                ? List.of()
                : list.items().stream()
                        .map(item -> field.inner(field.key, item, item))
                        .toList();
    }

    /** A list of one item needs no brackets. */
    List<Field> oneOrMore(@Nullable Field field) {
        return field == null || field.value instanceof YamlTree.Sequence ? list(field) : List.of(field);
    }

    /** The items with commas between them, as Kafka takes a list. */
    String joined(Field field) {
        return checked(
                field,
                oneOrMore(field).stream()
                        .map(this::text)
                        .filter(Objects::nonNull)
                        .collect(Collectors.joining(",")));
    }

    @Nullable
    String text(@Nullable Field field) {
        var scalar = field == null ? null : as(YamlTree.Scalar.class, field, "a single value");
        return field == null || scalar == null ? null : checked(field, scalar.text());
    }

    private String checked(Field field, String text) {
        chars += text.length();
        if (chars > MAX_CHARS) {
            throw Mistakes.only(field.line, "the text has more than " + Phrases.size(MAX_CHARS) + ", with its aliases");
        } else if (Utils.utf8Length(text) > MAX_TEXT_BYTES) {
            mistakes.add(field.line, Phrases.cut(field.key) + " has more than " + MAX_TEXT_BYTES + " bytes");
        }
        return text;
    }

    private <T extends Node> @Nullable T as(Class<T> shape, Field field, String expected) {
        if (++values > YamlTree.MAX_VALUES) {
            throw Mistakes.only(
                    field.line, "the text has more than " + YamlTree.MAX_VALUES + " values, with its aliases");
        }
        if (field.value instanceof YamlTree.Unusable unusable) {
            mistakes.add(field.line, unusable.cause());
        } else if (field.value instanceof YamlTree.Scalar scalar && scalar.isNull()) {
            mistakes.add(
                    field.line,
                    Phrases.cut(field.key) + " has no value"
                            + (scalar.text().isEmpty()
                                    ? ""
                                    : ", which is what " + scalar.text() + " means without quotes")
                            + "; it needs " + expected);
        } else if (!shape.isInstance(field.value)) {
            mistakes.add(field.line, Phrases.cut(field.key) + " needs " + expected);
        } else {
            return shape.cast(field.value);
        }
        return null;
    }
}
