package io.highwater.cli.apply;

import io.highwater.text.Phrases;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.FailsafeSchema;

/**
 * Reads YAML as mappings, lists and text, so that {@code 007} and {@code no} stay what they are. What has the wrong
 * shape is noted as a mistake, and read as empty.
 */
final class YamlNodes {
    /** Aliases can repeat each other, so the size of a file does not limit the work. */
    static final int MAX_VALUES = 2_000_000;

    /** What Kafka's protocol and metadata records can hold. */
    private static final int MAX_TEXT_BYTES = Short.MAX_VALUE;

    private static final Set<Tag> PLAIN_TAGS = Set.of(Tag.STR, Tag.NULL, Tag.MAP, Tag.SEQ);

    /** A value with the key that it has, or that its list has. */
    record Field(String key, int line, Node value) {}

    private final Mistakes mistakes;
    private int values;

    YamlNodes(Mistakes mistakes) {
        this.mistakes = mistakes;
    }

    /** The only document of a text. */
    Field document(String text) {
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new FailsafeSchema())
                .setCodePointLimit(ClusterFile.MAX_BYTES)
                .setMaxAliasesForCollections(MAX_VALUES)
                .setBufferSize(text.length() + 2) // each refill would copy the current token
                .build();
        List<Node> documents = new ArrayList<>();
        try {
            new Compose(settings).composeAllFromString(text).forEach(documents::add);
        } catch (MarkedYamlEngineException e) {
            String context = e.getContextMark()
                    .map(mark -> " (" + e.getContext() + " from line " + (mark.getLine() + 1) + ")")
                    .orElse("");
            throw mistakes.only(
                    line(e.getProblemMark()),
                    "this is not YAML: " + e.getProblem() + context + noBreakSpace(text, line(e.getProblemMark())));
        } catch (ReaderException e) {
            long breaks = text.codePoints()
                    .limit(e.getPosition())
                    .filter(each -> each == '\n')
                    .count();
            throw mistakes.only(
                    (int) breaks + 1, "YAML does not allow the character U+%04X".formatted(e.getCodePoint()));
        } catch (YamlEngineException | IllegalArgumentException e) {
            throw mistakes.only(1, "this is not YAML: " + e.getMessage());
        }
        if (documents.size() > 1) {
            throw mistakes.only(line(documents.get(1)), "a second document begins here; a file can have only one");
        }
        if (documents.isEmpty() || isEmpty(documents.get(0))) {
            throw mistakes.only(1, "the file is empty; it needs topics, acls or quotas");
        }
        return new Field("the file", line(documents.get(0)), documents.get(0));
    }

    /** The fields of a mapping, and those that it merges with {@code <<}. */
    Map<String, Field> mapping(Field field) {
        Map<String, Field> fields = new LinkedHashMap<>();
        MappingNode mapping = as(MappingNode.class, field, "keys with values, or {} for none");
        List<Field> merged = new ArrayList<>();
        for (NodeTuple tuple : mapping == null ? List.<NodeTuple>of() : mapping.getValue()) {
            int line = line(tuple.getKeyNode());
            String key = text(new Field("a key", line, tuple.getKeyNode()));
            Field first = key == null ? null : fields.putIfAbsent(key, new Field(key, line, tuple.getValueNode()));
            if (first != null) {
                mistakes.add(line, Phrases.quoted(first.key) + " is already in line " + first.line);
            }
        }
        Optional.ofNullable(fields.remove("<<")).ifPresent(merge -> merged.addAll(oneOrMore(merge)));
        merged.forEach(other -> mapping(other).forEach(fields::putIfAbsent));
        return fields;
    }

    /** The same if only these keys are allowed. */
    Map<String, Field> mapping(Field field, Collection<String> known) {
        Map<String, Field> fields = mapping(field);
        for (Field each : fields.values()) {
            if (!known.contains(each.key)) {
                mistakes.add(each.line, Mistakes.unknown("key", each.key, known));
            }
        }
        return fields;
    }

    List<Field> list(Field field) {
        SequenceNode list = as(SequenceNode.class, field, "a list, or [] for none");
        return list == null
                ? List.of()
                : list.getValue().stream()
                        .map(item -> new Field(field.key, line(item), item))
                        .toList();
    }

    /** A list of one item needs no brackets. */
    List<Field> oneOrMore(Field field) {
        return field.value instanceof SequenceNode ? list(field) : List.of(field);
    }

    @Nullable
    String text(Field field) {
        ScalarNode scalar = as(ScalarNode.class, field, "a single value");
        if (scalar != null && scalar.getValue().getBytes(StandardCharsets.UTF_8).length > MAX_TEXT_BYTES) {
            mistakes.add(field.line, Phrases.cut(field.key) + " has more than " + MAX_TEXT_BYTES + " bytes");
        }
        return scalar == null ? null : scalar.getValue();
    }

    private <T extends Node> @Nullable T as(Class<T> shape, Field field, String expected) {
        Node node = field.value;
        if (++values > MAX_VALUES) {
            throw mistakes.only(field.line, "the file has more than " + MAX_VALUES + " values, with its aliases");
        }
        if (node.isRecursive()) {
            mistakes.add(field.line, Phrases.cut(field.key) + " contains an alias of itself");
        } else if (!PLAIN_TAGS.contains(node.getTag())) {
            mistakes.add(field.line, "the tag " + Phrases.quoted(node.getTag().getValue()) + " has no meaning here");
        } else if (isEmpty(node)) {
            mistakes.add(field.line, Phrases.cut(field.key) + " has no value; it needs " + expected);
        } else if (!shape.isInstance(node)) {
            mistakes.add(field.line, Phrases.cut(field.key) + " needs " + expected);
        } else {
            return shape.cast(node);
        }
        return null;
    }

    /** Text from a web page can have this invisible character, which YAML trips over only in the next line. */
    private static String noBreakSpace(String text, int problemLine) {
        List<String> lines = text.lines().limit(problemLine).toList();
        for (int at = Math.max(0, lines.size() - 2); at < lines.size(); at++) {
            if (lines.get(at).contains("\u00a0")) {
                return "; line " + (at + 1) + " has a no-break space (U+00A0) in place of a space";
            }
        }
        return "";
    }

    private static boolean isEmpty(Node node) {
        return node instanceof ScalarNode scalar
                && scalar.isPlain()
                && scalar.getValue().isEmpty();
    }

    private static int line(Node node) {
        return line(node.getStartMark());
    }

    private static int line(Optional<Mark> mark) {
        return mark.map(at -> at.getLine() + 1).orElse(1);
    }
}
