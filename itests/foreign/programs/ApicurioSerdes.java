import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.apicurio.registry.serde.avro.AvroKafkaDeserializer;
import io.apicurio.registry.serde.avro.AvroKafkaSerializer;
import io.apicurio.registry.serde.jsonschema.JsonSchemaKafkaDeserializer;
import io.apicurio.registry.serde.jsonschema.JsonSchemaKafkaSerializer;
import io.apicurio.registry.serde.protobuf.ProtobufKafkaDeserializer;
import io.apicurio.registry.serde.protobuf.ProtobufKafkaSerializer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.SchemaBuilder;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Writes an order of customer 4711 in each format and frame of Apicurio's serializers. Highwater corrects its line to 4712,
 * and writes a new one with 4713. The deserializer must read all three. The arguments are those of schemas.py.
 */
public class ApicurioSerdes {
    private static String[] arguments;

    public static void main(String[] words) throws Exception {
        arguments = words;
        Files.writeString(
                Path.of("%s/classes/order.json".formatted(words[3])),
                "{\"type\":\"object\",\"properties\":{\"customer\":{\"type\":\"integer\"}}}");
        var avro =
                SchemaBuilder.record("Order").fields().requiredLong("customer").endRecord();
        Object record = new GenericRecordBuilder(avro).set("customer", 4711L).build();
        Map<String, String> inHeaders = Map.of("headers.enabled", "true");
        Map<String, String> globalIds = Map.of("headers.enabled", "true", "use-id", "globalId");
        Map<String, String> longIds = Map.of("id-handler", "io.apicurio.registry.serde.Legacy8ByteIdHandler");
        Class<?> avroWriter = AvroKafkaSerializer.class;
        Class<?> protoWriter = ProtobufKafkaSerializer.class;
        check("java-long-ids", record, avroWriter, AvroKafkaDeserializer.class, longIds);
        check("java-avro", record, avroWriter, AvroKafkaDeserializer.class, Map.of());
        check("java-headers", record, avroWriter, AvroKafkaDeserializer.class, inHeaders);
        check("java-global-ids", record, avroWriter, AvroKafkaDeserializer.class, globalIds);
        check("java-proto", message("Order"), protoWriter, ProtobufKafkaDeserializer.class, Map.of());
        check("java-second", message("Note", "Order"), protoWriter, ProtobufKafkaDeserializer.class, Map.of());
        check(
                "java-json",
                new ObjectMapper().readTree("{\"customer\":4711}"),
                JsonSchemaKafkaSerializer.class,
                JsonSchemaKafkaDeserializer.class,
                Map.of("artifact.schema.location", "order.json"));
        System.exit(0); // the serializers leave threads behind
    }

    /** Of the last of these messages of a file. */
    private static Object message(String... names) throws Exception {
        var file = FileDescriptorProto.newBuilder()
                .setName("order.proto")
                .setSyntax("proto3")
                .setPackage("shop");
        for (String name : names) {
            file.addMessageType(DescriptorProto.newBuilder()
                    .setName(name)
                    .addField(FieldDescriptorProto.newBuilder()
                            .setName(name.equals("Order") ? "customer" : "other")
                            .setNumber(1)
                            .setType(FieldDescriptorProto.Type.TYPE_INT64)));
        }
        var type = FileDescriptor.buildFrom(file.build(), new FileDescriptor[0]).findMessageTypeByName("Order");
        return DynamicMessage.newBuilder(type)
                .setField(type.findFieldByNumber(1), 4711L)
                .build();
    }

    private static void check(String topic, Object order, Class<?> writer, Class<?> reader, Map<String, String> own)
            throws Exception {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                arguments[1],
                "key.serializer",
                StringSerializer.class,
                "key.deserializer",
                StringDeserializer.class,
                "value.serializer",
                writer,
                "value.deserializer",
                reader));
        Map<String, String> ofRegistry = new HashMap<>(Map.of(
                "url", arguments[2],
                "auto-register", "true",
                "auth.username", "shop",
                "auth.password", "password",
                "tls.certificates", arguments[3] + "/ca.pem"));
        ofRegistry.putAll(own);
        ofRegistry.forEach((name, value) -> settings.put("apicurio.registry." + name, value));
        try (var producer = new KafkaProducer<String, Object>(settings)) {
            producer.send(new ProducerRecord<>(topic, order)).get();
        }
        String line = highwater("", "consume", topic, "--json");
        highwater(line.replace("\"customer\":4711", "\"customer\":4712"), "produce", topic, "--json");
        highwater(
                topic.equals("java-second") ? "{\"@type\":\"Order\",\"customer\":4713}" : "{\"customer\":4713}",
                "produce",
                topic);
        List<String> wanted = List.of("4711", "4712", "4713");
        List<String> found = new ArrayList<>();
        try (var consumer = new KafkaConsumer<String, Object>(settings)) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seekToBeginning(consumer.assignment());
            for (int polls = 0; polls < 60 && found.size() < wanted.size(); polls++) {
                consumer.poll(Duration.ofSeconds(1))
                        .forEach(each ->
                                found.add(each.value().toString().replaceAll("(?s).*customer\\D+(\\d+).*", "$1")));
            }
        }
        if (!found.equals(wanted)) {
            fail(topic + " has " + found + " after " + line);
        }
        System.out.println(topic + ": " + found.size() + " records are equal in both directions");
    }

    private static String highwater(String input, String... words) throws Exception {
        List<String> command = new ArrayList<>(List.of(words));
        command.addFirst(arguments[0]);
        command.addAll(List.of("--command-config", arguments[3] + "/client.properties"));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        try (var in = process.getOutputStream()) {
            in.write(input.getBytes(StandardCharsets.UTF_8));
        }
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            fail(String.join(" ", words) + ": " + output.strip().replace('\n', ' '));
        }
        return output;
    }

    private static void fail(String reason) {
        System.out.println(reason);
        System.exit(1);
    }
}
