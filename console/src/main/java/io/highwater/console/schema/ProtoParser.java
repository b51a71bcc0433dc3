package io.highwater.console.schema;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.DescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.FileDescriptorProto;

/**
 * Reads of a {@code .proto} text what decoding needs: imports, messages and enums. The registry has checked the text, and
 * protobuf-java resolves its names.
 */
final class ProtoParser {
    /** Ends the name of a map's message, which the text does not spell out. */
    static final String IMPLIED = "_MapEntry";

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
            } else if (!skips("option", "extend", "service", "edition")) {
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
            } else if (!skips("reserved", "extensions", "extend")) {
                message.addField(field(message));
            }
        }
        nesting--;
        return message.build();
    }

    private static int addOneof(DescriptorProto.Builder message, String name) {
        message.addOneofDeclBuilder().setName(name + "_oneof");
        return message.getOneofDeclCount() - 1;
    }

    /** @param parent gets the message of a map or a group */
    private FieldDescriptorProto.Builder field(DescriptorProto.Builder parent) throws IOException {
        boolean isRepeated = !tokens.takeIf("required") && tokens.takeIf("repeated");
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
        if (entry != null) {
            type = name + IMPLIED;
            parent.addNestedType(entry.setName(type));
        } else if (type.equals("group") && tokens.peek().equals("{")) {
            type = name;
            name = name.toLowerCase(Locale.ROOT);
            parent.addNestedType(message(type));
        }
        FieldDescriptorProto.Builder field = field(type, name, number);
        return isRepeated || entry != null ? field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED) : field;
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
