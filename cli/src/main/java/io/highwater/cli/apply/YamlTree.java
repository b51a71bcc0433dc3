package io.highwater.cli.apply;

import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/** Builds the tree of one YAML text. The library's own tree needs ten times the heap, and has no limit of size or depth. */
final class YamlTree {
    /** 10,000 topics with 30 settings each have 660,000. */
    static final int MAX_VALUES = 2_000_000;

    private static final int MAX_DEPTH = 100;
    private static final int MAX_SHARED_TEXTS = 10_000;
    private static final Pattern PLAIN_TAG = Pattern.compile("!|tag:yaml.org,2002:(str|int|float|bool|map|seq)");
    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    sealed interface Node {
        int line();
    }

    /** @param isNull whether YAML reads it as no value */
    record Scalar(int line, String text, boolean isNull) implements Node {}

    record Sequence(int line, List<Node> items) implements Node {}

    /** Each key is followed by its value. */
    record Mapping(int line, List<Node> items) implements Node {}

    /** @param cause why it cannot be read */
    record Unusable(int line, String cause) implements Node {}

    private final String file;
    private final Iterator<Event> events;
    private final Map<String, Node> anchors = new HashMap<>();
    private final Map<String, String> texts = new HashMap<>();
    private int values;

    private YamlTree(String text, String file) {
        this.file = file;
        LoadSettings settings = LoadSettings.builder()
                .setCodePointLimit(ClusterFiles.MAX_BYTES)
                .setBufferSize(text.length() + 2) // each refill would copy the current token
                .build();
        this.events = new Parse(settings).parseString(text).iterator();
    }

    /** The only document of a text that is not empty. */
    static Node of(String text, String file) {
        try {
            return new YamlTree(text, file).document();
        } catch (MarkedYamlEngineException e) {
            String context = e.getContextMark()
                    .map(mark -> " (" + e.getContext() + " from line " + (mark.getLine() + 1) + ")")
                    .orElse("");
            int line = line(e.getProblemMark());
            throw Mistakes.only(
                    new FileLine(file, line),
                    "this is not YAML: " + e.getProblem() + context + noBreakSpace(text, line));
        } catch (ReaderException e) {
            long breaks = text.codePoints()
                    .limit(e.getPosition())
                    .filter(each -> each == '\n')
                    .count();
            throw Mistakes.only(
                    new FileLine(file, (int) breaks + 1),
                    "YAML does not allow the character U+%04X".formatted(e.getCodePoint()));
        } catch (YamlEngineException | IllegalArgumentException e) {
            throw Mistakes.only(new FileLine(file, 1), "this is not YAML: " + e.getMessage());
        }
    }

    private Node document() {
        Node first = null;
        while (events.hasNext()) {
            Node node = events.next() instanceof NodeEvent start ? node(start, 0) : null;
            if (node == null || (node instanceof Scalar scalar && scalar.isNull)) {
                continue;
            } else if (first != null) {
                throw Mistakes.only(
                        new FileLine(file, node.line()), "a second document begins here; a file can have only one");
            }
            first = node;
        }
        if (first == null) {
            throw Mistakes.only(new FileLine(file, 1), "the file is empty; it needs topics, acls or quotas");
        }
        return first;
    }

    private Node node(NodeEvent event, int depth) {
        int line = line(event.getStartMark());
        if (++values > MAX_VALUES || depth > MAX_DEPTH) {
            throw Mistakes.only(
                    new FileLine(file, line),
                    depth > MAX_DEPTH
                            ? "the file is nested too deeply"
                            : "the file has more than " + MAX_VALUES + " values");
        }
        if (event instanceof AliasEvent alias) {
            Node anchored = anchors.get(alias.getAlias().getValue());
            if (anchored == null) {
                throw Mistakes.only(
                        new FileLine(file, line), "this is not YAML: no anchor before it has the name after *");
            }
            return anchored;
        }
        event.getAnchor()
                .ifPresent(
                        name -> anchors.put(name.getValue(), new Unusable(line, "this contains an alias of itself")));
        Node node;
        Optional<String> tag;
        if (event instanceof ScalarEvent scalar) {
            tag = scalar.getTag();
            node = new Scalar(
                    line,
                    shared(scalar.getValue()),
                    scalar.isPlain() && tag.isEmpty() && NULLS.contains(scalar.getValue()));
        } else {
            tag = ((CollectionStartEvent) event).getTag();
            List<Node> items = new ArrayList<>();
            for (Event next = events.next(); !(next instanceof CollectionEndEvent); next = events.next()) {
                items.add(node((NodeEvent) next, depth + 1));
            }
            node = event instanceof MappingStartEvent ? new Mapping(line, items) : new Sequence(line, items);
        }
        Node result = tag.isEmpty() || PLAIN_TAG.matcher(tag.get()).matches()
                ? node
                : new Unusable(line, "the tag " + Phrases.quoted(tag.get()) + " has no meaning here");
        event.getAnchor().ifPresent(name -> anchors.put(name.getValue(), result));
        return result;
    }

    /** Most names and values come again and again. */
    private String shared(String text) {
        return texts.size() < MAX_SHARED_TEXTS
                ? texts.computeIfAbsent(text, same -> same)
                : texts.getOrDefault(text, text);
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

    private static int line(Optional<Mark> mark) {
        return mark.map(at -> at.getLine() + 1).orElse(1);
    }
}
