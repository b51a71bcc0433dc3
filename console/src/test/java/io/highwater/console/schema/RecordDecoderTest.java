package io.highwater.console.schema;

import static io.highwater.harness.StandInRegistry.framed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.highwater.harness.StandInRegistry;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordDecoderTest {
    private static final String ID = "{'type':'record','name':'Id','fields':[{'name':'id','type':'long'}]}";
    private static final String NODE = "{'type':'record','name':'N','fields':[{'name':'n','type':['null','N']}]}";
    private static final String ORDER = """
            syntax = 'proto3'; import 'google/protobuf/any.proto'; import 'google/protobuf/duration.proto';
            import 'confluent/type/decimal.proto'; import 'only/options.proto';
            message Order { map<string, int32> m = 1; message Line { repeated sint32 n = 1; } oneof o { Line a = 2; bool b = 3; }
                google.protobuf.Any any = 4; google.protobuf.Duration d = 5; confluent.type.Decimal x = 6; Order in = 7; }
            message Java { repeated E m = 1; message E { option map_entry = true; string key = 1; uint64 value = 2; } }""";

    private static final String NESTED =
            "message A { map<int32, A> m = 1; message B { optional int32 b = 1; } message C { optional int32 c = 1; } }";

    static final RecordDecoder.Headers NO_HEADERS = name -> null;

    private final StandInRegistry server = new StandInRegistry();
    private final SchemaRegistry registry = new SchemaRegistry(
            new RegistrySettings("", Map.of("url", server.url())), SchemaRegistry.Use.DECODING, 2 << 20, Clock.SYSTEM);
    private final RecordDecoder decoder = new RecordDecoder(registry, "t");

    @AfterEach
    void stop() {
        registry.close();
        server.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            AVRO | 'long' | feffffffffffffffff01 | 9223372036854775807
            AVRO | ['null','string'] | 02 08 f09f9880 | "😀"
            AVRO | 'bytes' | ff | "/w=="
            AVRO | {'type':'string','java-class':'java.io.File','avro.java.string':'String'} | 02 61 | "a"
            AVRO | {'type':'array','items':'int'} | 03 04 02 04 02 06 00 | [1,2,3]
            AVRO | {'type':'bytes','logicalType':'decimal','precision':20,'scale':10} | ff | -0.0000000001
            AVRO | {'type':'bytes','logicalType':'big-decimal'} | 02 01 feffffff0f | 1E-2147483647
            AVRO | {'type':'long','logicalType':'timestamp-micros'} | 01 | "1969-12-31T23:59:59.999999Z"
            AVRO | {'type':'long','logicalType':'local-timestamp-millis'} | 00 | "1970-01-01T00:00:00"
            AVRO | {'type':'int','logicalType':'time-millis'} | 01 | -1
            AVRO | {'type':'fixed','name':'D','size':12,'logicalType':'duration'} | 01000000 02000000 03000000 | "P1M2DT0.003S"
            AVRO | {'type':'record','name':'io.debezium.data.VariableScaleDecimal','fields':[{'name':'scale','type':'int'},{'name':'value','type':'bytes'}]} | 04 04 04e2 | 12.50
            AVRO | 'double' | 000000000000f87f | "NaN"
            AVRO | 'long' | 80 | it ends too early
            AVRO | 'long' | 02 02 | it has bytes after its end
            AVRO | 'string' | feffffff0f | it ends too early
            AVRO | 'string' | 02 ff | it has a string that is not UTF-8
            AVRO | ['null','string'] | 04 | its bytes are not valid
            AVRO | {'type':'array','items':'null'} | feffffff0f 00 | it is too large as JSON
            AVRO | {'type':'bytes','logicalType':'decimal','precision':10} | 02bc | 700
            AVRO | [{'type':'record','name':'a.In','fields':[]},{'type':'record','name':'Out','fields':[]}] | 00 | {"@type":"a.In"}
            AVRO | ['null',{'type':'record','name':'In','fields':[]}] | 02 | {}
            PROTOBUF | import 'confluent/type/variant.proto'; import 'confluent/type/decimal.proto'; message A { confluent.type.Variant v = 1; } | 00 0a00 | {"v":{"metadata":"","value":""}}
            PROTOBUF | edition = '2024'; export message A { int32 a = 1; } | 00 0801 | {"a":1}
            PROTOBUF | message A { optional int32 a = 1; } message B {} | 030a0141 0801 | {"@type":"A","a":1}
            PROTOBUF | message A { optional int32 a = 1; } message B {} | 0202 030a0142 | {"@type":"B"}
            PROTOBUF | message A { extensions 1 to 9; } extend A { optional group G = 1 {} } message B {} | 0204 | {"@type":"B"}
            PROTOBUF | message A {} message B {} message C {} extend A { optional group G = 1 {} } | 0204 | its indexes can name two messages, because only some serializers count maps and groups
            PROTOBUF | message A { message B {} optional group G = 1 {} } | 040002 | {"@type":"A.B"}
            JSON | {} | 7b0a2261223a312e31307d0a | {"a":1.10}
            JSON | {} | 7b7d 7b7d | it has bytes after its end
            JSON | {} | 5b | its bytes are not valid
            JSON | {} | 225c75643833646122 | "\\uD83Da"
            PROTOBUF | message A { service s = 1; oneof o { reserved r = 2; } } message service {} message reserved {} | 00 0a00 1200 | {"@type":"A","s":{},"r":{}}
            PROTOBUF | NESTED | 040000 0801 | {"@type":"A.B","b":1}
            PROTOBUF | NESTED | 040002 0801 | its indexes can name two messages, because only some serializers count maps and groups
            PROTOBUF | NESTED | 040004 0801 | {"@type":"A.C","c":1}
            PROTOBUF | ORDER | 00 | {"@type":"Order","m":{}}
            PROTOBUF | ORDER | 040000 0801 0a020204 0803 | {"@type":"Order.Line","n":[-1,1,2,-2]}
            PROTOBUF | ORDER | 00 0a050a01611001 0a030a0161 | {"@type":"Order","m":{"a":0}}
            PROTOBUF | ORDER | 00 12020802 1801 12020804 12020806 | {"@type":"Order","m":{},"a":{"n":[2,3]}}
            PROTOBUF | ORDER | 00 2a020801 32050a01051801 4001 | {"@type":"Order","m":{},"d":"PT1S","x":0.5,"#8":[1]}
            PROTOBUF | ORDER | 00 22090a052f4a6176611200 | {"@type":"Order","m":{},"any":{"type_url":"/Java","value":{"m":{}}}}
            PROTOBUF | ORDER | 0202 0a050a01611001 | {"@type":"Java","m":{"a":1}}
            PROTOBUF | ORDER | 0204 | its indexes name no message
            PROTOBUF | ORDER | 00 0801 | the field m has another type
            PROTOBUF | ORDER | 00 0affffffff07 | its bytes are not valid
            """)
    void aValueBecomesOneLineOfJsonOrHasAReason(String type, String schema, String hex, String expected) {
        server.register(1, "t-value", type, schema.replace("ORDER", ORDER).replace("NESTED", NESTED));

        assertThat(value(framed(1, hex))).isIn(expected, "by schema id 1, " + expected);
    }

    @Test
    void anyBytesGiveValidJsonOrAReason() throws IOException {
        server.register(1, "t-value", "PROTOBUF", ORDER);
        ObjectMapper mapper = new ObjectMapper();
        server.register(2, "n", "AVRO", "{'type':'map','values':{'type':'array','items':['string'," + NODE + "]}}");
        Random random = new Random(1);
        for (int i = 0; i < 5_000; i++) {
            String hex = random.ints(random.nextInt(9), 0, i % 2 == 0 ? 60 : 4)
                    .mapToObj(each -> HexFormat.of().toHexDigits((byte) each))
                    .collect(Collectors.joining());
            Decoded decoded = decoder.decode(
                    false, ByteBuffer.wrap(framed(1 + i % 2, i % 2 == 0 ? "00" + hex : hex)), null, NO_HEADERS);

            assertThat(decoded.json() == null ? decoded.failure() : mapper.readTree(decoded.json()))
                    .isNotNull();
        }
    }

    @Test
    void depthAndSizeHaveLimits() {
        server.register(1, "t-value", "AVRO", NODE);
        server.register(2, "p", "PROTOBUF", ORDER);
        server.register(3, "loop", "AVRO", "'int'", "loop");
        server.register(4, "deep", "PROTOBUF", "message A {".repeat(10_000));

        assertThat(value(framed(1, "02".repeat(100_000) + "00"))).contains("over 200 levels");
        assertThat(value(framed(1, "00".repeat(2 << 20)))).contains("over 2.0 MiB");
        assertThat(value(framed(2, "00" + "4b".repeat(100_000)))).contains("not valid");
        assertThat(value(framed(2, "00" + "3a00".repeat(500_000)))).contains("too large as JSON");
        assertThat(value(framed(3, "00"))).contains("over 20 levels");
        assertThat(value(framed(4, "00"))).contains("over 50 levels");
    }

    /** The libraries copy such a name into each name below it, so that a small schema could fill any heap. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            AVRO | {'type':'fixed','name':'F','namespace':'LONG.LONG','size':1}
            AVRO | ['null',{'type':'fixed','name':'LONG.LONG.F','size':1}]
            PROTOBUF | package LONG.LONG; message A {}
            PROTOBUF | package LONG; message A { message LONG {} }
            PROTOBUF | message LONG { enum LONG { A = 0; } }
            """)
    void aSchemaWithAVeryLongNameIsRefused(String type, String schema) {
        server.register(1, "t-value", type, schema.replace("LONG", "n".repeat(150)));

        assertThat(value(framed(1, "00"))).endsWith("it has a name of over 250 characters");
    }

    @Test
    void aDenseSchemaCountsByItsParts() {
        server.register(1, "a", "AVRO", "{'type':'int','p':[{}" + ",{}".repeat(40_000) + "]}");
        String symbols =
                IntStream.range(0, 40_000).mapToObj(i -> "A" + i + "=0;").collect(Collectors.joining());
        server.register(2, "p", "PROTOBUF", "message M {} enum E {" + symbols + "}");
        for (int id = 3; id <= 5; id++) {
            server.register(id, "s" + id, "AVRO", "{'type':'int','p':[{}" + ",{}".repeat(25_000) + "]}");
        }

        assertThat(List.of(value(framed(1, "00")), value(framed(2, "00"))))
                .allMatch(each -> each.contains("over 30000 types"));
        assertThat(List.of(value(framed(3, "00")), value(framed(4, "00")))).containsOnly("0");
        assertThat(value(framed(5, "00"))).contains("the schemas of the last minute");
    }

    @Test
    void referencesAreFollowedAndEachIsFetchedOnce() {
        server.register(1, "Id", "AVRO", ID);
        server.register(
                2, "a/Pair", "AVRO", "{'type':'record','name':'Pair','fields':[{'name':'a','type':'Id'}]}", "Id");
        server.register(3, "t-value", "AVRO", "['Id','Pair']", "a/Pair", "Id");

        assertThat(value(framed(3, "02 04"))).isEqualTo("{\"@type\":\"Pair\",\"a\":{\"id\":2}}");
        assertThat(value(framed(3, "00 04"))).isEqualTo("{\"@type\":\"Id\",\"id\":2}");
        assertThat(server.requests()).hasSize(3);
    }

    @Test
    void aHeaderCanHaveTheIdAndTheIndexes() {
        server.on(
                "/schemas/guids/" + new UUID(1, 2),
                exchange -> StandInRegistry.reply(exchange, 200, StandInRegistry.answer("PROTOBUF", ORDER)));
        ByteBuffer header = ByteBuffer.allocate(20)
                .put((byte) 1)
                .putLong(1)
                .putLong(2)
                .put((byte) 4)
                .rewind();

        assertThat(text(decoder.decode(
                        false, ByteBuffer.wrap(new byte[] {8, 2}), null, Map.of("__value_schema_id", header)::get)))
                .isEqualTo("{\"@type\":\"Order.Line\",\"n\":[1]}");
        assertThat(text(decoder.decode(true, header, null, Map.of("__key_schema_id", ByteBuffer.allocate(1))::get)))
                .isEqualTo("__key_schema_id has no schema id");
    }

    /** The key 0x0000000001808002 is a plain long, and also fits the schema with the id 1. */
    @ParameterizedTest
    @CsvSource({
        "t-key, t-value, 2, true",
        "other-key, t-value, 2, false",
        "t-value, old, 1, false",
        "other-key, other-value, 2, true",
        "other-value, old, 1, false"
    })
    void eightBytesAreALongUnlessKeysCanHaveASchema(String ofFirst, String ofSecond, int idOfValue, boolean isDecoded) {
        server.register(1, ofFirst, "AVRO", ID);
        server.register(2, ofSecond, "AVRO", ID);
        ByteBuffer value = ByteBuffer.wrap(framed(idOfValue, "00"));

        assertThat(text(decoder.decode(true, ByteBuffer.wrap(framed(1, "808002")), value, NO_HEADERS)))
                .isEqualTo(isDecoded ? "{\"id\":16384}" : null);
    }

    @Test
    void eightBytesAreNotCalledALongWithoutAnAnswerAboutTheirSubject() {
        server.register(1, "t-value", "AVRO", ID);
        server.on("/subjects/t-key/versions", exchange -> StandInRegistry.reply(exchange, 403, "{}"));

        assertThat(text(decoder.decode(true, ByteBuffer.wrap(framed(2, "808002")), null, NO_HEADERS)))
                .contains("403");
    }

    @Test
    void plainKeysCauseNeitherFailuresNorLookupsOfSchemas() {
        server.register(1, "t-value", "AVRO", ID);
        Random random = new Random(1);
        for (int i = 0; i < 1_000; i++) {
            ByteBuffer number = ByteBuffer.allocate(8).putLong(0, random.nextLong() >>> random.nextInt(64));
            ByteBuffer uuid = ByteBuffer.allocate(16).putLong(0, (1L << 55) + i);
            for (ByteBuffer key : List.of(
                    number,
                    uuid,
                    UTF_8.encode("key-" + i),
                    ByteBuffer.allocate(4).putInt(0, i))) {
                assertThat(decoder.decode(true, key, null, NO_HEADERS)).isNull();
            }
        }
        assertThat(server.requests()).allMatch(each -> each.startsWith("/subjects/"));
    }

    @Test
    void aFileThatOnlyImportsAnotherHasItsMessages() {
        server.register(1, "order.proto", "PROTOBUF", "syntax = 'proto3'; message Order { int32 n = 1; }");
        server.register(2, "t-value", "PROTOBUF", "syntax = 'proto3'; import public 'order.proto';", "order.proto");

        assertThat(value(framed(2, "00 0801"))).isEqualTo("{\"n\":1}");
    }

    @Test
    void eachTopicGetsTheSchemaAndTheReferencesOfItsContext() {
        String state = "{'type':'enum','name':'State','symbols':['%s']}";
        server.register(2, "State", "AVRO", state.formatted("CANCELLED"));
        server.register(3, ":.shop:State", "AVRO", state.formatted("PAID"));
        server.on(
                "/schemas/ids/1",
                exchange -> StandInRegistry.reply(
                        exchange,
                        200,
                        exchange.getRequestURI().getQuery().endsWith("subject=t-value")
                                ? StandInRegistry.answer("AVRO", "['State']", "State")
                                        .replaceFirst("\\{", "{\"subject\":\":.shop:t-value\",")
                                : StandInRegistry.answer("AVRO", "['long']")));

        assertThat(text(new RecordDecoder(registry, "other")
                        .decode(false, ByteBuffer.wrap(framed(1, "0000")), null, NO_HEADERS)))
                .isEqualTo("0");
        assertThat(value(framed(1, "0000"))).isEqualTo("\"PAID\"");
    }

    /** The content id 1 has the global id 5, and the content id 5 is another schema. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            contentId  | 1 | 04                  | {"id":2}
            globalId   | 5 | 04                  | {"id":2}
            globalId   | 6 | 04                  | the schema registry has no global id 6
            artifactId | 1 | 04                  | its headers name the schema without an id
                       |   | 000000000000000001 04 | {"id":2}
                       |   | 000000000000000005 04 | its id 5 of eight bytes names one schema as a global id, and another as a content id
                       |   | 7b7d                | it has no schema id, although the registry has the subject t-value
            """)
    void theFramesOfApicurioAreDecodedOrHaveTheirReason(String header, Long id, String hex, String expected) {
        String base = "/apis/ccompat/v7";
        Map.of(
                        "/schemas/ids/1",
                        StandInRegistry.answer("AVRO", ID),
                        "/schemas/ids/5",
                        StandInRegistry.answer("AVRO", "'int'"),
                        "/subjects/t-value/versions",
                        "[1]")
                .forEach(
                        (path, body) -> server.on(base + path, exchange -> StandInRegistry.reply(exchange, 200, body)));
        server.on(
                "/apis/registry/v3/search/versions",
                exchange -> StandInRegistry.reply(
                        exchange,
                        200,
                        exchange.getRequestURI().getQuery().equals("globalId=5")
                                ? "{\"versions\":[{\"contentId\":1}]}"
                                : "{\"versions\":[]}"));

        try (var apicurio = new SchemaRegistry(
                new RegistrySettings("", Map.of("url", server.url() + base)),
                SchemaRegistry.Use.DECODING,
                1 << 20,
                Clock.SYSTEM)) {
            assertThat(text(new RecordDecoder(apicurio, "t")
                            .decode(
                                    false,
                                    ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace(" ", ""))),
                                    null,
                                    name -> name.equals("apicurio.value." + header)
                                            ? ByteBuffer.allocate(8).putLong(0, id)
                                            : null)))
                    .isEqualTo(expected);
        }
    }

    private String value(byte[] stored) {
        return text(decoder.decode(false, ByteBuffer.wrap(stored), null, NO_HEADERS));
    }

    static String text(Decoded decoded) {
        return decoded == null ? null : decoded.json() == null ? decoded.failure() : new String(decoded.json(), UTF_8);
    }
}
