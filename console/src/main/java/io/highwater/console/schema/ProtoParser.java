package io.highwater.console.schema;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.DescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.Descriptor;

/**
 * Reads of a {@code .proto} text what decoding and encoding need: imports, messages and enums. The registry has checked the text, and
 * protobuf-java resolves its names.
 */
final class ProtoParser {
    /** Ends the name of a map's message, which the text does not spell out. */
    private static final String IMPLIED = "_MapEntry";

    /** Marks the message of a group as a reserved name, which no text can have. Fields refer to it by its own name. */
    private static final String OF_GROUP = "#group";

    private static final int MAX_NESTING = 50;
    private static final Pattern SCALAR =
            Pattern.compile("double|float|[us]?int(32|64)|s?fixed(32|64)|bool|string|bytes");

    private final ProtoTokens tokens;
    private int nesting;

    private ProtoParser(String text) {
        tokens = new ProtoTokens(text);
    }

    static FileDescriptorProto parse(String text) throws IOException {
        return new ProtoParser(text).file();
    }

    /** Whether the text has a map or a group in place of the message. */
    static boolean isImplied(Descriptor type) {
        return type.getName().endsWith(IMPLIED) || isGroup(type);
    }

    static boolean isGroup(Descriptor type) {
        return type.isReservedName(OF_GROUP);
    }

    private FileDescriptorProto file() throws IOException {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
        while (!tokens.peek().isEmpty()) {
            if (tokens.takeIf("syntax")) {
                tokens.expect("=");
                file.setSyntax(tokens.string());
            } else if (tokens.takeIf("package")) {
                file.setPackage(tokens.name());
            } else if (tokens.takeIf("import")) {
                if (tokens.takeIf("public")) {
                    file.addPublicDependency(file.getDependencyCount());
                }
                var unused = tokens.takeIf("weak") || tokens.takeIf("option");
                file.addDependency(tokens.string());
            } else if (tokens.takeIf("enum")) {
                file.addEnumType(enumType());
            } else if (tokens.takeIf("extend")) {
                file.addAllMessageType(groupsOfExtensions());
            } else if (!tokens.takeIf("export") && !tokens.takeIf("local") && !skips("option", "service", "edition")) {
                tokens.expect("message");
                file.addMessageType(message(tokens.take()));
            }
        }
        return file.build();
    }

    private DescriptorProto message(String name) throws IOException {
        if (++nesting > MAX_NESTING) {
            throw new IOException("its messages have over " + MAX_NESTING + " levels");
        }
        DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(name);
        tokens.expect("{");
        while (!tokens.takeIf("}")) {
            if (tokens.takeIf("message")) {
                message.addNestedType(message(tokens.take()));
            } else if (tokens.takeIf("enum")) {
                message.addEnumType(enumType());
            } else if (tokens.takeIf("oneof")) {
                int index = addOneof(message, tokens.take());
                tokens.expect("{");
                while (!tokens.takeIf("}")) {
                    if (!skips("option")) {
                        message.addField(field(message).setOneofIndex(index));
                    }
                }
            } else if (tokens.takeIf("option")) {
                if (tokens.takeIf("map_entry") && tokens.takeIf("=")) { // as Java's serializer writes a map
                    message.getOptionsBuilder().setMapEntry(tokens.takeIf("true"));
                }
                tokens.skipStatement();
            } else if (tokens.takeIf("optional")) { // like the only field of a oneof, it can be absent
                message.addField(field(message).setOneofIndex(addOneof(message, "_" + message.getFieldCount())));
            } else if (tokens.takeIf("extend")) {
                message.addAllNestedType(groupsOfExtensions());
            } else if (!skips("reserved", "extensions")) {
                message.addField(field(message));
            }
        }
        nesting--;
        return message.build();
    }

    /** They count among the messages of their scope. The fields of extensions are read as unknown ones. */
    private List<DescriptorProto> groupsOfExtensions() throws IOException {
        DescriptorProto.Builder scope = DescriptorProto.newBuilder();
        var unusedExtended = tokens.name();
        tokens.expect("{");
        while (!tokens.takeIf("}")) {
            if (!skips()) {
                var unusedLabel = tokens.takeIf("optional");
                var unused = field(scope);
            }
        }
        return scope.getNestedTypeList();
    }

    private static int addOneof(DescriptorProto.Builder message, String name) {
        message.addOneofDeclBuilder().setName(name + "_oneof");
        return message.getOneofDeclCount() - 1;
    }

    /** @param parent gets the message of a map or a group */
    private FieldDescriptorProto.Builder field(DescriptorProto.Builder parent) throws IOException {
        boolean isRequired = tokens.takeIf("required");
        boolean isRepeated = !isRequired && tokens.takeIf("repeated");
        String type = tokens.name();
        DescriptorProto.Builder entry = null;
        if (type.equals("map") && tokens.takeIf("<")) {
            entry = DescriptorProto.newBuilder().addField(field(tokens.name(), "key", 1));
            tokens.expect(",");
            entry.addField(field(tokens.name(), "value", 2)).getOptionsBuilder().setMapEntry(true);
            tokens.expect(">");
        }
        String name = tokens.take();
        tokens.expect("=");
        int number = tokens.number();
        tokens.skipOptions();
        FieldDescriptorProto.Builder field;
        if (entry != null) {
            parent.addNestedType(entry.setName(name + IMPLIED));
            field = field(name + IMPLIED, name, number);
        } else if (type.equals("group") && tokens.peek().equals("{")) {
            parent.addNestedType(message(name).toBuilder().addReservedName(OF_GROUP));
            field = field(name, name.toLowerCase(Locale.ROOT), number).setType(FieldDescriptorProto.Type.TYPE_GROUP);
        } else {
            field = field(type, name, number);
        }
        if (isRepeated || entry != null) {
            return field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
        }
        return isRequired ? field.setLabel(FieldDescriptorProto.Label.LABEL_REQUIRED) : field;
    }

    private static FieldDescriptorProto.Builder field(String type, String name, int number) {
        FieldDescriptorProto.Builder field =
                FieldDescriptorProto.newBuilder().setName(name).setNumber(number);
        return SCALAR.matcher(type).matches()
                ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                : field.setTypeName(type);
    }

    private EnumDescriptorProto enumType() throws IOException {
        EnumDescriptorProto.Builder type = EnumDescriptorProto.newBuilder().setName(tokens.take());
        tokens.expect("{");
        while (!tokens.takeIf("}")) {
            if (!skips("option", "reserved")) {
                String name = tokens.take();
                tokens.expect("=");
                type.addValueBuilder().setName(name).setNumber(tokens.number());
                tokens.skipOptions();
            }
        }
        return type.build();
    }

    /** Skips an empty statement, or one that begins with such a word. In other places, these words can name types. */
    private boolean skips(String... words) throws IOException {
        boolean isSkipped = tokens.peek().equals(";") || List.of(words).contains(tokens.peek());
        if (isSkipped) {
            tokens.skipStatement();
        }
        return isSkipped;
    }
}
