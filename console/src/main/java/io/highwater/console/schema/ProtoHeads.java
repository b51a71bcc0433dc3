package io.highwater.console.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.Descriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.FileDescriptor;
import org.jspecify.annotations.Nullable;

/** Reads and writes what says which message of a file a payload is: Confluent's indexes, or Apicurio's name. */
final class ProtoHeads {
    private final List<Descriptor> roots;

    /** The same without groups. */
    private final List<Descriptor> spelled;

    /** By their full names, and by their simple ones where these are clear. */
    private final Map<String, Descriptor> byName = new HashMap<>();

    /** The first message of each scope that has maps or groups. */
    private final Set<Descriptor> withImplied = new HashSet<>();

    ProtoHeads(FileDescriptor main) {
        FileDescriptor file = main;
        while (file.getMessageTypes().isEmpty() && file.getPublicDependencies().size() == 1) {
            file = file.getPublicDependencies().getFirst();
        }
        roots = file.getMessageTypes();
        spelled = spelledOut(roots);
        Map<String, List<Descriptor>> bySimpleName = new HashMap<>();
        index(roots, bySimpleName);
        bySimpleName.forEach((name, types) -> types.stream()
                .filter(type -> types.size() == 1 || type.getContainingType() == null)
                .forEach(type -> byName.putIfAbsent(name, type)));
    }

    /** Whether a value must name its message, because the file has others in its place. */
    boolean needsName(Descriptor type) {
        return spelled.size() > 1 || type.getContainingType() != null;
    }

    /** Leaves the frame's head behind what it has read. */
    Descriptor read(SchemaFrame frame, JsonOutput out) throws IOException {
        ByteBuffer head = frame.head();
        Descriptor named = nameIn(head == null ? frame.payload() : head, null);
        if (named != null) {
            return named;
        } else if (head == null) {
            String name = Objects.requireNonNullElse(frame.message(), "");
            Descriptor ofClass = byName.get(name.substring(Math.max(name.lastIndexOf('.'), name.lastIndexOf('$')) + 1));
            if (ofClass == null && spelled.size() != 1) {
                throw new UndecodableException("its headers name no message");
            }
            return ofClass == null ? spelled.getFirst() : ofClass;
        }
        Descriptor indexed = indexed(head, out);
        var unused = nameIn(head, indexed); // Apicurio can write both
        return indexed;
    }

    /** The message that a value names, or else the only one. */
    Descriptor of(JsonNode value) throws Misfit {
        JsonNode name = value.get(PayloadFormat.TYPE);
        Descriptor type = name == null ? spelled.size() == 1 ? spelled.getFirst() : null : byName.get(name.asText());
        if (type == null) {
            String names = "one of "
                    + Phrases.list(spelled.stream().map(Descriptor::getFullName).toList());
            throw (name == null ? new Misfit("is missing; it needs " + names) : Misfit.needs(names, name))
                    .in(PayloadFormat.TYPE);
        }
        return type;
    }

    /** As Java's serializer counts. An empty path means the first message. */
    byte[] indexesOf(Descriptor type) {
        Deque<Integer> path = new ArrayDeque<>();
        for (Descriptor each = type; each != null; each = each.getContainingType()) {
            path.addFirst(spelledOut(
                            each.getContainingType() == null
                                    ? roots
                                    : each.getContainingType().getNestedTypes())
                    .indexOf(each));
        }
        ByteBuffer head = ByteBuffer.allocate((1 + path.size()) * (Integer.BYTES + 1));
        List<Integer> indexes = path.size() == 1 && path.getFirst() == 0 ? List.of() : List.copyOf(path);
        ByteUtils.writeVarint(indexes.size(), head);
        indexes.forEach(index -> ByteUtils.writeVarint(index, head));
        return Utils.toArray(head.flip());
    }

    /** With the indexes, the name, or both, as that frame has them. */
    byte[] like(SchemaFrame other, Descriptor type, byte[] indexes) {
        ByteBuffer head = other.head();
        boolean hasIndexes = head != null && nameIn(head, null) == null;
        if (head != null && hasIndexes) {
            for (int left = ByteUtils.readVarint(head); left > 0; left--) {
                ByteUtils.readVarint(head);
            }
            if (other.form() == SchemaFrame.Form.HEADER || nameIn(head, null) == null) {
                return indexes;
            }
        }
        byte[] name = Utils.utf8(type.getName());
        ByteBuffer result = ByteBuffer.allocate(indexes.length + 2 * Integer.BYTES + name.length)
                .put(indexes, 0, hasIndexes ? indexes.length : 0);
        ByteUtils.writeUnsignedVarint(1 + ByteUtils.sizeOfUnsignedVarint(name.length) + name.length, result);
        ByteUtils.writeUnsignedVarint(name.length, result.put((byte) '\n'));
        return Utils.toArray(result.put(name).flip());
    }

    private void index(List<Descriptor> types, Map<String, List<Descriptor>> bySimpleName) {
        if (types.stream().anyMatch(ProtoParser::isImplied)) {
            withImplied.add(types.getFirst());
        }
        for (Descriptor type : spelledOut(types)) {
            byName.put(type.getFullName(), type);
            bySimpleName
                    .computeIfAbsent(type.getName(), none -> new ArrayList<>())
                    .add(type);
            index(type.getNestedTypes(), bySimpleName);
        }
    }

    /** Reads a message whose only field has the name, if that is of the wanted type or, for null, of any. */
    private @Nullable Descriptor nameIn(ByteBuffer head, @Nullable Descriptor wanted) {
        int at = head.position();
        int length = head.remaining() > 3 && head.get(at + 1) == '\n' ? head.get(at + 2) : 0;
        if (length <= 0 || head.get(at) != length + 2 || head.remaining() < length + 3) {
            return null;
        }
        Descriptor type = byName.get(Utils.utf8(head, 3, length));
        if (type == null || (wanted != null && !wanted.equals(type))) {
            return null;
        }
        head.position(at + 3 + length);
        return type;
    }

    private Descriptor indexed(ByteBuffer head, JsonOutput out) throws UndecodableException {
        int count = ByteUtils.readVarint(head);
        List<Descriptor> choices = roots;
        for (int level = 1; ; level++) {
            Descriptor chosen = chosen(choices, count == 0 ? 0 : count < 0 ? -1 : ByteUtils.readVarint(head), out);
            if (level >= count) {
                return chosen;
            }
            choices = chosen.getNestedTypes();
        }
    }

    /**
     * Java's serializer counts the messages that the text spells out. The others also count those of maps and groups, and a
     * registry may have moved the groups.
     */
    private Descriptor chosen(List<Descriptor> choices, int index, JsonOutput out) throws UndecodableException {
        if (index >= 0 && index < choices.size() && !withImplied.contains(choices.getFirst())) {
            return choices.get(index);
        }
        out.spend(choices.size());
        Set<Descriptor> meant = new HashSet<>();
        List<Descriptor> withMaps =
                choices.stream().filter(type -> !ProtoParser.isGroup(type)).toList();
        for (int at = Math.max(0, index - choices.size() + withMaps.size());
                at <= index && at < withMaps.size();
                at++) {
            meant.add(withMaps.get(at));
        }
        spelledOut(choices).stream()
                .skip(Math.max(0, index))
                .limit(index < 0 ? 0 : 1)
                .forEach(meant::add);
        meant.removeIf(ProtoParser::isImplied);
        if (meant.size() != 1) {
            throw new UndecodableException(
                    meant.isEmpty()
                            ? "its indexes name no message"
                            : "its indexes can name two messages, because only some serializers count maps and groups");
        }
        return meant.iterator().next();
    }

    private static List<Descriptor> spelledOut(List<Descriptor> types) {
        return types.stream().filter(type -> !ProtoParser.isImplied(type)).toList();
    }
}
