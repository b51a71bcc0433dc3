package io.highwater.console.schema;

import static io.highwater.console.schema.RecordDecoderTest.NO_HEADERS;
import static io.highwater.harness.StandInRegistry.framed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.StandInRegistry;
import io.highwater.scheduling.Clock;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.shaded.com.google.protobuf.ByteString;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.Descriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.DynamicMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordEncoderTest {
    private static final int SEEDS = Integer.getInteger("highwater.encoding.seeds", 60);
    private static final String AVRO = """
            {'type':'record','name':'O','fields':[{'name':'id','type':'long'},{'name':'n','type':'int','default':7},
            {'name':'lines','default':[],'type':{'type':'array','items':{'type':'record','name':'L','fields':[
              {'name':'cents','type':['null',{'type':'bytes','logicalType':'decimal','precision':4,'scale':2}]}]}}},
            {'name':'at','default':0,'type':{'type':'long','logicalType':'timestamp-millis'}}]}""";
    private static final String EVENTS =
            "[{'type':'record','name':'In','fields':[]},{'type':'record','name':'Out','fields':[]}]";
    private static final String JSON = "{'type':'object','required':['id'],'properties':{'to':{'$ref':'place.json'}}}";
    private static final String PROTO = """
            syntax = 'proto3'; package p; import 'google/protobuf/struct.proto'; import 'google/protobuf/timestamp.proto';
            import 'google/protobuf/wrappers.proto'; import 'google/protobuf/duration.proto'; import 'google/protobuf/any.proto';
            import 'confluent/type/decimal.proto'; import 'google/type/date.proto';
            message O { enum E { A = 0; B = -1; } message L { optional sint64 n = 1; }
              int32 a = 1; uint32 b = 2; uint64 c = 3; sfixed32 d = 4; fixed64 e = 5; float f = 6; double g = 7; bool h = 8;
              string i = 9; bytes j = 10; E k = 11; repeated sint32 l = 12; repeated L m = 13; map<int64, L> n = 14;
              map<bool, string> o = 15; oneof x { string p = 16; O q = 17; } google.protobuf.Int64Value r = 18; }
            message Known { google.protobuf.Struct s = 1; google.protobuf.Timestamp t = 2; google.protobuf.Duration u = 3;
              google.protobuf.Any v = 4; confluent.type.Decimal w = 5; google.type.Date y = 6; google.protobuf.Value z = 7; }""";

    private final StandInRegistry server = new StandInRegistry();
    private final SchemaRegistry registry = new SchemaRegistry(
            new RegistrySettings("", Map.of("url", server.url())), SchemaRegistry.Use.ENCODING, 16 << 20, Clock.SYSTEM);
    private final RecordDecoder decoder = new RecordDecoder(registry, "t");
    private final RecordEncoder encoder = new RecordEncoder(registry, "t", isKey -> List.of());

    @AfterEach
    void stop() {
        registry.close();
        server.close();
    }

    @Test
    void anyValueOfAvroIsDecodedAndEncodedToItsOwnBytes() throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            RandomAvro random = new RandomAvro(new Random(seed));
            String text = random.record(3);
            server.register(seed, "s" + seed, "AVRO", text);
            Schema schema = new Schema.Parser().parse(text.replace('\'', '"'));
            for (int count = 0; count < 20; count++) {
                var bytes = new ByteArrayOutputStream();
                bytes.write(framed(seed, ""));
                random.write(schema, EncoderFactory.get().directBinaryEncoder(bytes, null));
                String json = decoded(bytes.toByteArray());

                assertThat(encoded(json, "" + seed))
                        .as("seed %d: %s", seed, json)
                        .isEqualTo(bytes.toByteArray());
            }
        }
    }

    @Test
    void anyMessageIsDecodedAndEncodedToItsOwnBytes() throws IOException {
        server.register(1, "t-value", "PROTOBUF", PROTO);
        Descriptor type = new ProtoFiles(PROTO, Map.of(), new SchemaSize()).message("p.O");
        for (int seed = 0; seed < 20 * SEEDS; seed++) {
            byte[] stored = framed(
                    1,
                    "00"
                            + HexFormat.of()
                                    .formatHex(
                                            anyMessage(type, new Random(seed)).toByteArray()));
            String json = decoded(stored);

            assertThat(encoded(json, null)).as("seed %d: %s", seed, json).isEqualTo(stored);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            AVRO | ORDER | {"id":"9007199254740993"} | {"id":9007199254740993,"n":7,"lines":[],"at":"1970-01-01T00:00:00Z"}
            AVRO | ORDER | {"id":1,"at":"1970-01-01T01:00:00.5+01:00","lines":[{"cents":1.5}]} | {"id":1,"n":7,"lines":[{"cents":1.50}],"at":"1970-01-01T00:00:00.500Z"}
            AVRO | ORDER | {"n":1} | the field id is missing
            AVRO | ORDER | {"id":1,"line":[]} | the field line is not in the schema
            AVRO | ORDER | {"id":1.5} | the field id needs a whole number of 64 bits, not 1.5
            AVRO | ORDER | {"id":1,"n":2147483648} | the field n needs a whole number of 32 bits
            AVRO | ORDER | {"id":1e999999999} | the field id needs a whole number
            AVRO | ORDER | {"id":1,"lines":[{"cents":null},{"cents":1.005}]} | the field lines[1].cents needs a decimal with at most 2 digits before the point, and 2 behind it
            AVRO | ORDER | {"id":1,"lines":[{"cents":100}]} | the field lines[0].cents needs a decimal
            AVRO | ORDER | {"id":1,"at":"2027-01-01T00:00:00.0001Z"} | the field at needs a time in milliseconds
            AVRO | ORDER | [] | it needs an object, not a list
            AVRO | EVENTS | {"@type":"Out"} | {"@type":"Out"}
            AVRO | EVENTS | {} | the field @type is missing; it needs one of In and Out
            AVRO | ['float','double'] | 0.123456789012 | 0.123456789012
            AVRO | 'float' | 1e39 | it needs a float
            AVRO | 'string' | "\\ud800" | half of a surrogate pair
            AVRO | {'type':'bytes','logicalType':'decimal','precision':10} | 700 | 700
            PROTOBUF | PROTO | {"@type":"p.Known","s":{"a":[null,1.5,"x",true,{}]},"t":"2027-01-31T14:30:00.000000001Z","u":"PT-1.5S","v":{"type_url":"x/p.O.L","value":{"n":-1}},"w":-12.50,"y":"2027-01-31","z":null} | SAME
            PROTOBUF | PROTO | {"@type":"p.O.L","n":0} | SAME
            PROTOBUF | PROTO | {"a":1} | the field @type is missing; it needs one of p.O and p.Known
            PROTOBUF | PROTO | {"@type":"p.O","b":-1} | the field b needs a whole number of 32 bits without a sign
            PROTOBUF | PROTO | {"@type":"p.O","p":"","q":{}} | the field q does not go with p
            PROTOBUF | PROTO | {"@type":"p.O","n":{"x":{}}} | the field n.x needs a whole number
            PROTOBUF | PROTO | {"@type":"p.O","k":"C"} | the field k needs one of A and B
            PROTOBUF | PROTO | {"@type":"p.O","#99":[1]} | the field #99 has no type in the schema
            PROTOBUF | message A { required int32 a = 1; optional group G = 2 { optional int32 b = 3; } } | {"a":1,"g":{"b":2}} | SAME
            PROTOBUF | message A { required int32 a = 1; } | {} | the field a is missing
            JSON | JSON | {"id":9223372036854775808,"to":{"city":"x"},"p":1.10} | SAME
            JSON | JSON | {"id":1,"to":{"city":7}} | the field to.city does not match
            JSON | JSON | {} | id
            """)
    void aValueIsEncodedOrItsFieldIsNamed(String type, String schema, String json, String expected) throws IOException {
        server.register(2, "place.json", "JSON", "{'properties':{'city':{'type':'string'}}}");
        server.register(
                1,
                "t-value",
                type,
                Map.of("ORDER", AVRO, "EVENTS", EVENTS, "PROTO", PROTO, "JSON", JSON)
                        .getOrDefault(schema, schema),
                type.equals("JSON") ? new String[] {"place.json"} : new String[0]);

        if (expected.matches("SAME|[{0-9].*")) {
            assertThat(decoded(encoded(json, null))).isEqualTo(expected.equals("SAME") ? json : expected);
        } else {
            assertThatThrownBy(() -> encoded(json, null))
                    .hasMessageStartingWith("by schema id 1, ")
                    .hasMessageContaining(expected);
        }
    }

    @Test
    void aGroupIsWrittenAsOne() throws IOException {
        server.register(1, "t-value", "PROTOBUF", "message A { optional group G = 2 { optional int32 b = 3; } }");

        assertThat(encoded("{\"g\":{\"b\":2}}", null)).isEqualTo(framed(1, "00 13 1802 14"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0000000001 00       |                            |            | A | 0000000001 00 0802
            0000000001 030a0141 |                            |            | A | 0000000001 030a0141 0802
            0000000001 030a0141 |                            |            | B | 0000000001 030a0142 0802
            0000000009 00       |                            |            | A | 0000000001 00 0802
                                | __value_schema_id          | 000000000100 | A | 0802
                                | __value_schema_id          | 000000000100 | B | 0000000001 0202 0802
            030a0141            | apicurio.value.contentId   | 0000000000000001 | A | 030a0141 0802
            """)
    void aCorrectedValueKeepsItsFrameIfThatStillFits(
            String prefix, String header, String headerHex, String type, String expected) throws IOException {
        server.register(
                1, "t-value", "PROTOBUF", "message A { optional int32 n = 1; } message B { optional int32 n = 1; }");

        RecordEncoder.Part part = encoder.encode(
                false,
                JsonInput.read("{\"@type\":\"" + type + "\",\"n\":2}"),
                "1",
                stored((prefix == null ? "" : prefix) + "0801", header, headerHex));

        assertThat(part.bytes()).isEqualTo(hex(expected));
        if (header != null) {
            assertThat(part.staleHeaders()).contains(header);
            assertThat(part.headers().containsKey(header)).isEqualTo(type.equals("A"));
        }
    }

    @Test
    void aNumberThatAToolHasRoundedIsNeverWritten() throws IOException {
        server.register(1, "t-value", "AVRO", AVRO);
        byte[] stored = encoded("{\"id\":9007199254740993}", null);
        String rounded = decoded(stored).replace("993", "992");

        assertThat(encoder.encode(false, JsonInput.read(rounded), "1", new RecordEncoder.Stored(stored, NO_HEADERS))
                        .bytes())
                .isEqualTo(stored);
        assertThatThrownBy(() -> encoder.encode(
                        false,
                        JsonInput.read(rounded.replace("\"n\":7", "\"n\":8")),
                        "1",
                        new RecordEncoder.Stored(stored, NO_HEADERS)))
                .hasMessageContaining("the field id looks like 9007199254740993");
        server.register(2, "other", "AVRO", AVRO);
        assertThatThrownBy(() -> encoder.encode(
                        false, JsonInput.read(rounded), "2", new RecordEncoder.Stored(stored, NO_HEADERS)))
                .hasMessageContaining("the field id looks like 9007199254740993");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'string','bytes'  | 02 04 0001
            'float','double'  | 02 9a9999999999b93f
            'int','long'      | 02 02
            """)
    void anEditNeverMovesAnotherFieldIntoAnotherBranch(String branches, String hex) throws IOException {
        server.register(
                1,
                "t-value",
                "AVRO",
                "{'type':'record','name':'O','fields':[{'name':'u','type':[" + branches
                        + "]},{'name':'n','type':'int'}]}");
        RecordEncoder.Stored stored = stored("0000000001" + hex + "0e", null, null);
        var edited = JsonInput.read(decoded(stored.bytes()).replace("\"n\":7", "\"n\":8"));

        assertThatThrownBy(() -> encoder.encode(false, edited, null, stored)).hasMessageContaining("another branch");
    }

    @Test
    void aLineThatNamesNoSchemaKeepsTheOneThatItHad() throws IOException {
        server.register(1, "old", "AVRO", "'int'");
        server.register(2, "t-value", "AVRO", "'long'");

        assertThat(encoder.encode(false, JsonInput.read("2"), null, stored("0000000001 02", null, null))
                        .bytes())
                .isEqualTo(hex("0000000001 04"));
    }

    @Test
    void aHeaderAloneDoesNotMakeTextEncoded() {
        server.register(1, "t-value", "AVRO", "'int'");

        assertThat(encoder.isEncoded(false, stored("02", "__value_schema_id", "0000000001")))
                .isTrue();
        assertThat(encoder.isEncoded(false, stored("7b7d", "__value_schema_id", "0000000001")))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0000000001 00         |                          |                  | A | 0000000001 00 0802
            0000000001 030a0141   |                          |                  | A | 0000000001 030a0141 0802
            0000000001 030a0141   |                          |                  | B | 0000000001 030a0142 0802
            0000000002 030a0141   |                          |                  | B | 0000000001 030a0142 0802
            0000000002 00030a0141 |                          |                  | B | 0000000001 0202 030a0142 0802
            0000000002 0202       |                          |                  | A | 0000000001 00 0802
            030a0141              | apicurio.value.contentId | 0000000000000001 | A | 030a0141 0802
            030a0141              | apicurio.value.contentId | 0000000000000002 | A | 0000000001 030a0141 0802
            """)
    void withApicurioANewValueIsFramedLikeTheNewestThatCanBeDecoded(
            String prefix, String header, String headerHex, String type, String expected) throws IOException {
        String text = "message A { optional int32 n = 1; } message B { optional int32 n = 1; }";
        server.register(1, "t-value", "PROTOBUF", text);
        server.register(2, "old", "PROTOBUF", text);
        var settings = new RegistrySettings("", Map.of("url", server.url() + StandInRegistry.OF_APICURIO));
        try (var apicurio = new SchemaRegistry(settings, SchemaRegistry.Use.ENCODING, 1 << 20, Clock.SYSTEM)) {
            var newest = List.of(stored("7b7d", null, null), stored(prefix + "0801", header, headerHex));

            RecordEncoder.Part part = new RecordEncoder(apicurio, "t", isKey -> newest)
                    .encode(false, JsonInput.read("{\"@type\":\"" + type + "\",\"n\":2}"), null, null);

            assertThat(part.bytes()).isEqualTo(hex(expected));
            assertThat(part.headers()).hasSize(expected.startsWith("00") ? 0 : 1);
        }
    }

    @Test
    void onlyAnAnswerOfTheRegistryMakesATopicPlain() throws IOException {
        server.register(1, "t-value", "AVRO", "'Missing'", "Missing");
        server.on("/subjects/t-key/versions", exchange -> StandInRegistry.reply(exchange, 401, ""));

        assertThat(new RecordEncoder(registry, "plain", isKey -> List.of()).subject(false))
                .isNull();
        assertThatThrownBy(() -> encoder.subject(false)).hasMessageContaining("subject Missing");
        assertThatThrownBy(() -> encoder.subject(true)).hasMessageContaining("401");
    }

    private static DynamicMessage anyMessage(Descriptor type, Random random) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRepeated() && random.nextBoolean()) {
                message.addRepeatedField(field, anyValue(field, random));
            } else if (!field.isRepeated() && (type.getOptions().getMapEntry() || random.nextBoolean())) {
                message.setField(field, anyValue(field, random));
            }
        }
        return message.build();
    }

    private static Object anyValue(FieldDescriptor field, Random random) {
        long number = random.nextLong() >> random.nextInt(64);
        return switch (field.getJavaType()) {
            case INT -> (int) number;
            case LONG -> number;
            case FLOAT -> (float) random.nextGaussian();
            case DOUBLE -> random.nextBoolean() ? Double.NEGATIVE_INFINITY : random.nextGaussian() * number;
            case BOOLEAN -> random.nextBoolean();
            case STRING -> "😀".repeat(random.nextInt(3));
            case BYTE_STRING -> ByteString.copyFrom(BigInteger.valueOf(number).toByteArray());
            case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(-1, 2));
            case MESSAGE -> anyMessage(field.getMessageType(), random);
        };
    }

    private byte[] encoded(String json, String schema) throws IOException {
        return encoder.encode(false, JsonInput.read(json), schema, null).bytes();
    }

    private String decoded(byte[] stored) {
        return RecordDecoderTest.text(decoder.decode(false, ByteBuffer.wrap(stored), null, NO_HEADERS));
    }

    private static RecordEncoder.Stored stored(String bytes, String header, String headerHex) {
        return new RecordEncoder.Stored(
                hex(bytes), name -> name.equals(header) ? ByteBuffer.wrap(hex(headerHex)) : null);
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits.replace(" ", ""));
    }
}
