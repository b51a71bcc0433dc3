package io.highwater.benchmark.commands;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.apache.avro.Schema;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.io.JsonDecoder;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.DescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors;
import org.apache.kafka.shaded.com.google.protobuf.DynamicMessage;
import org.apache.kafka.shaded.com.google.protobuf.TextFormat;

/** An order of six fields, framed as Confluent's serializers do. Each format loads only its own library. */
public enum OrderFormat {
    AVRO("Avro", new byte[] {0, 0, 0, 0, 1}) {
        @Override
        String answerOfRegistry() {
            return "{\"id\":1,\"schema\":\"" + Avro.ORDER.toString().replace("\"", "\\\"") + "\"}";
        }

        @Override
        void write(Map<String, Object> fields, ByteArrayOutputStream out) throws IOException {
            GenericData.Record order = new GenericData.Record(Avro.ORDER);
            fields.forEach(order::put);
            Avro.WRITER.write(order, EncoderFactory.get().directBinaryEncoder(out, null));
        }

        @Override
        void parse(String text, ByteArrayOutputStream out) throws IOException {
            Avro.WRITER.write(
                    Avro.READER.read(null, Avro.JSON.configure(text)),
                    EncoderFactory.get().directBinaryEncoder(out, null));
        }

        @Override
        String read(byte[] bytes, int start, int length) throws IOException {
            return Avro.READER
                    .read(null, DecoderFactory.get().binaryDecoder(bytes, start, length, null))
                    .toString();
        }
    },
    PROTOBUF("Protobuf", new byte[] {0, 0, 0, 0, 1, 0}) {
        @Override
        String answerOfRegistry() {
            byte[] file = Protobuf.ORDER.getFile().toProto().toByteArray();
            return "{\"id\":1,\"schemaType\":\"PROTOBUF\",\"schema\":\""
                    + Base64.getEncoder().encodeToString(file) + "\"}";
        }

        @Override
        void write(Map<String, Object> fields, ByteArrayOutputStream out) throws IOException {
            DynamicMessage.Builder order = DynamicMessage.newBuilder(Protobuf.ORDER);
            fields.forEach((name, value) -> order.setField(Protobuf.ORDER.findFieldByName(name), value));
            order.build().writeTo(out);
        }

        @Override
        void parse(String text, ByteArrayOutputStream out) throws IOException {
            DynamicMessage.Builder order = DynamicMessage.newBuilder(Protobuf.ORDER);
            TextFormat.merge(text, order);
            order.build().writeTo(out);
        }

        @Override
        String read(byte[] bytes, int start, int length) throws IOException {
            return TextFormat.printer()
                    .shortDebugString(DynamicMessage.newBuilder(Protobuf.ORDER).mergeFrom(bytes, start, length));
        }
    };

    private static final List<String> TEXTS = List.of("id", "state", "city");
    private static final List<String> NUMBERS = List.of("customer", "time", "cents");

    private final String title;

    @SuppressWarnings("ImmutableEnumChecker") // never written
    private final byte[] frame;

    OrderFormat(String title, byte[] frame) {
        this.title = title;
        this.frame = frame;
    }

    public String title() {
        return title;
    }

    byte[] encode(Random random) {
        Map<String, Object> fields = new LinkedHashMap<>();
        TEXTS.forEach(name -> fields.put(name, new UUID(random.nextLong(), random.nextLong()).toString()));
        NUMBERS.forEach(name -> fields.put(name, 1L + random.nextInt(Integer.MAX_VALUE)));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(frame);
        try {
            write(fields, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    String decode(byte[] value) throws IOException {
        return read(value, frame.length, value.length - frame.length);
    }

    /** The reverse of {@link #decode}. */
    byte[] encode(String text) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(frame);
        parse(text, out);
        return out.toByteArray();
    }

    abstract String answerOfRegistry();

    abstract void parse(String text, ByteArrayOutputStream out) throws IOException;

    abstract void write(Map<String, Object> fields, ByteArrayOutputStream out) throws IOException;

    abstract String read(byte[] bytes, int start, int length) throws IOException;

    private static final class Avro {
        static final Schema ORDER = schema();
        static final GenericDatumWriter<Object> WRITER = new GenericDatumWriter<>(ORDER);
        static final GenericDatumReader<Object> READER = new GenericDatumReader<>(ORDER);

        static final JsonDecoder JSON = decoder();

        private static JsonDecoder decoder() {
            try {
                return DecoderFactory.get().jsonDecoder(ORDER, "");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private static Schema schema() {
            SchemaBuilder.FieldAssembler<Schema> fields =
                    SchemaBuilder.record("Order").fields();
            TEXTS.forEach(fields::requiredString);
            NUMBERS.forEach(fields::requiredLong);
            return fields.endRecord();
        }
    }

    private static final class Protobuf {
        static final Descriptors.Descriptor ORDER = descriptor();

        private static Descriptors.Descriptor descriptor() {
            DescriptorProto.Builder order = DescriptorProto.newBuilder().setName("Order");
            TEXTS.forEach(name -> add(order, name, FieldDescriptorProto.Type.TYPE_STRING));
            NUMBERS.forEach(name -> add(order, name, FieldDescriptorProto.Type.TYPE_INT64));
            FileDescriptorProto file = FileDescriptorProto.newBuilder()
                    .setName("order.proto")
                    .setSyntax("proto3")
                    .addMessageType(order)
                    .build();
            try {
                return Descriptors.FileDescriptor.buildFrom(file, new Descriptors.FileDescriptor[0])
                        .findMessageTypeByName("Order");
            } catch (Descriptors.DescriptorValidationException e) {
                throw new IllegalStateException(e);
            }
        }

        private static void add(DescriptorProto.Builder message, String name, FieldDescriptorProto.Type type) {
            int number = message.getFieldCount() + 1;
            message.addFieldBuilder().setName(name).setNumber(number).setType(type);
        }
    }
}
