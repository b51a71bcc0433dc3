package io.highwater.console.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.shaded.com.google.protobuf.AnyProto;
import org.apache.kafka.shaded.com.google.protobuf.ApiProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.DescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.Descriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.DescriptorValidationException;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.FileDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.DurationProto;
import org.apache.kafka.shaded.com.google.protobuf.EmptyProto;
import org.apache.kafka.shaded.com.google.protobuf.FieldMaskProto;
import org.apache.kafka.shaded.com.google.protobuf.SourceContextProto;
import org.apache.kafka.shaded.com.google.protobuf.StructProto;
import org.apache.kafka.shaded.com.google.protobuf.TimestampProto;
import org.apache.kafka.shaded.com.google.protobuf.TypeProto;
import org.apache.kafka.shaded.com.google.protobuf.WrappersProto;
import org.jspecify.annotations.Nullable;

/** A Protobuf schema with its imports. A registry has each as text, or as a descriptor in Base64. */
final class ProtoFiles {
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=]+");

    /** Serializers register none of these. */
    private static final Map<String, FileDescriptor> WELL_KNOWN = Stream.of(
                    AnyProto.getDescriptor(),
                    ApiProto.getDescriptor(),
                    DescriptorProtos.getDescriptor(),
                    DurationProto.getDescriptor(),
                    EmptyProto.getDescriptor(),
                    FieldMaskProto.getDescriptor(),
                    SourceContextProto.getDescriptor(),
                    StructProto.getDescriptor(),
                    TimestampProto.getDescriptor(),
                    TypeProto.getDescriptor(),
                    WrappersProto.getDescriptor())
            .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, file -> file));

    final FileDescriptor main;
    private final SchemaSize size;

    /** By the name of the import, or of a folder whose files are all in one resource. */
    private final Map<String, FileDescriptor> files = new HashMap<>(WELL_KNOWN);

    private final Map<String, Descriptor> messages = new HashMap<>();

    /** @param references by their names, each after those that it needs */
    ProtoFiles(String text, Map<String, String> references, SchemaSize size) throws IOException {
        this.size = size;
        for (Map.Entry<String, String> each : references.entrySet()) {
            if (!WELL_KNOWN.containsKey(each.getKey()) && resourceFor(each.getKey()) == null) {
                files.put(each.getKey(), build(each.getKey(), each.getValue()));
            }
        }
        main = build("schema", text);
        files.values().forEach(file -> index(file.getMessageTypes()));
        index(main.getMessageTypes());
    }

    /** By its full name; null if no file has it. */
    @Nullable
    Descriptor message(String name) {
        return messages.get(name);
    }

    private void index(List<Descriptor> types) {
        for (Descriptor type : types) {
            messages.put(type.getFullName(), type);
            index(type.getNestedTypes());
        }
    }

    private FileDescriptor build(String name, String text) throws IOException {
        FileDescriptorProto given = BASE64.matcher(text).matches()
                ? FileDescriptorProto.parseFrom(Base64.getDecoder().decode(text))
                : ProtoParser.parse(text);
        measure(given.getPackage().length(), given.getMessageTypeList(), given.getEnumTypeList());
        FileDescriptorProto.Builder file = given.toBuilder()
                .setName(name)
                .clearDependency()
                .clearPublicDependency()
                .clearService()
                .clearExtension();
        if (!given.getSyntax().equals("proto3")) {
            file.setSyntax("proto2"); // also in an edition, a field can be absent
        }
        List<FileDescriptor> imports = new ArrayList<>();
        for (int i = 0; i < given.getDependencyCount(); i++) {
            FileDescriptor found = imported(given.getDependency(i));
            if (found != null
                    && !imports.contains(found)) { // the others have only options, or a name remains unresolved
                if (given.getPublicDependencyList().contains(i)) {
                    file.addPublicDependency(imports.size());
                }
                file.addDependency(found.getName());
                imports.add(found);
            }
        }
        try {
            return FileDescriptor.buildFrom(file.build(), imports.toArray(FileDescriptor[]::new));
        } catch (DescriptorValidationException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void measure(int scopeChars, List<DescriptorProto> types, List<EnumDescriptorProto> enums)
            throws IOException {
        SchemaSize.checkName(scopeChars);
        for (EnumDescriptorProto type : enums) {
            size.addParts(1 + type.getValueCount());
            SchemaSize.checkName(scopeChars + 1 + type.getName().length());
        }
        for (DescriptorProto type : types) {
            size.addParts(1 + type.getFieldCount() + type.getOneofDeclCount() + type.getExtensionCount());
            measure(scopeChars + 1 + type.getName().length(), type.getNestedTypeList(), type.getEnumTypeList());
        }
    }

    private @Nullable FileDescriptor imported(String name) throws IOException {
        String resource = resourceFor(name);
        if (resource != null && !files.containsKey(resource)) {
            try (InputStream text = Objects.requireNonNull(ProtoFiles.class.getResourceAsStream(resource))) {
                files.put(resource, build(resource, new String(text.readAllBytes(), UTF_8)));
            }
        }
        return files.get(resource == null ? name : resource);
    }

    private static @Nullable String resourceFor(String name) {
        if (name.startsWith("google/type/")) {
            return "google-types.proto";
        } else if (name.equals("confluent/meta.proto")) {
            return "confluent-meta.proto";
        }
        return name.matches("confluent/types?/(decimal|variant)\\.proto") ? "confluent-types.proto" : null;
    }
}
