package io.highwater.console.records;

import static io.highwater.harness.StandInRegistry.framed;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.console.records.RecordQuery.Origin;
import io.highwater.console.schema.RecordDecoder;
import io.highwater.console.schema.RegistrySettings;
import io.highwater.console.schema.SchemaRegistry;
import io.highwater.harness.StandInRegistry;
import io.highwater.scheduling.Clock;
import io.highwater.storage.validation.RecordPreviews;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DecodedSearchTest {
    private final StandInRegistry server = new StandInRegistry();
    private final SchemaRegistry registry = new SchemaRegistry(
            new RegistrySettings("", Map.of("url", server.url())), SchemaRegistry.Use.DECODING, 2 << 20, Clock.SYSTEM);
    private final MemoryLeaders leaders = new MemoryLeaders();
    private final List<ShownRecord> found = new ArrayList<>();
    private long undecoded;

    DecodedSearchTest() {
        server.register(1, "s", "AVRO", "{'type':'record','name':'O','fields':[{'name':'customer','type':'long'}]}");
    }

    @AfterEach
    void stop() {
        registry.close();
        server.close();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3, 4})
    void eachMatchIsFoundAndEachUndecodedRecordIsCountedOnce(long seed) {
        Random random = new Random(seed);
        List<byte[]> values = List.of(
                framed(1, "ce49"), framed(1, "02"), framed(1, "80"), framed(9, "34373131"), "plain".getBytes(UTF_8));
        int[] counts = new int[values.size()];
        for (int partition = 0; partition < 3; partition++) {
            MemoryLeaders.Log log = leaders.addPartition();
            for (int batch = 0; batch < 10; batch++) {
                log.append(
                        CompressionType.NONE,
                        random.ints(1 + random.nextInt(12), 0, values.size())
                                .peek(kind -> counts[kind]++)
                                .mapToObj(kind -> new SimpleRecord(random.nextInt(1_000), values.get(kind)))
                                .toArray(SimpleRecord[]::new));
            }
        }
        for (Origin origin : List.of(Origin.START, Origin.END)) {
            for (int limit : List.of(1, 7, 100)) {
                search("4711", origin, limit);

                assertThat(found).hasSize(counts[0] + counts[3]).doesNotHaveDuplicates();
                assertThat(undecoded).isEqualTo(counts[2] + counts[3]);
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4711               | 0 1 3
            customer: 4711     | 0
            customer=4711      | 0
            "customer": 4711   | 0
            customer: 471      |
            ce 49              |
            schema id 1        |
            """)
    void aDecodedRecordMatchesOnlyAsItsJsonAndANameWithAValueOnlyAsAWholeField(String text, String offsets) {
        Header[] headers = {new RecordHeader("note", "4711".getBytes(UTF_8))};
        leaders.addPartition()
                .append(
                        CompressionType.NONE,
                        new SimpleRecord(framed(1, "ce49")),
                        new SimpleRecord(framed(1, "8ce005")),
                        new SimpleRecord(framed(1, "02")),
                        new SimpleRecord(0, null, framed(1, "02"), headers));

        search(text, Origin.START, 10);

        assertThat(found)
                .extracting(each -> "" + each.offset())
                .containsExactly(offsets == null ? new String[0] : offsets.split(" "));
        assertThat(found).allMatch(each -> each.decodedField().contains("checksum"));
    }

    @Test
    void aMatchIsFoundInEachFormAndBeyondThePreview() {
        server.register(2, "l", "AVRO", "{'type':'array','items':'long'}");
        Header[] headers = new Header[20];
        Arrays.setAll(headers, i -> new RecordHeader(i < 19 ? "h" : "__value_schema_id", framed(2, "")));
        byte[] numbers = HexFormat.of().parseHex("c29a0c" + "00".repeat(100_000) + "ce4900");
        leaders.addPartition().append(CompressionType.GZIP, new SimpleRecord(0, framed(1, "54"), numbers, headers));

        for (String text : List.of("4711", "\"CUSTOMER\": 42", "customer: 42")) {
            search(text, Origin.START, 1);

            assertThat(found).as(text).hasSize(1);
            assertThat(found.get(0).decodedKey().text()).isEqualTo("{\"customer\":42}");
            assertThat(found.get(0).decodedValue().text()).hasSize(1_024);
            assertThat(found.get(0).headers()).hasSize(16);
            assertThat(found.get(0).value().cut()).isTrue();
        }
    }

    @Test
    void recordsThatNameManySchemasOrClaimHugeValuesCostABoundedStep() {
        server.register(2, "n", "AVRO", "{'type':'array','items':'null'}");
        leaders.addPartition()
                .append(
                        CompressionType.NONE,
                        IntStream.range(0, 2_000)
                                .mapToObj(i -> new SimpleRecord(framed(i < 500 ? 2 : i, "feffffff0f00")))
                                .toArray(SimpleRecord[]::new));

        SearchReport last = search("absent", Origin.START, 1);

        assertThat(undecoded).isEqualTo(2_000);
        assertThat(last.coverage().gaps()).singleElement().asString().startsWith("2,000 records could not be decoded");
        assertThat(server.requests().stream().distinct()).hasSizeLessThanOrEqualTo(65);
    }

    private SearchReport search(String text, Origin origin, int limit) {
        found.clear();
        undecoded = 0;
        var wanted = new RecordQuery.Wanted(
                text, RecordQuery.Scope.ALL, RecordQuery.Matching.SHOWN_IN_ANY_CASE, Long.MIN_VALUE, Long.MAX_VALUE);
        var query = new RecordQuery(0, 9, origin, -1, wanted, limit, 0);
        SearchCursor cursor = null;
        while (true) {
            var decoder = new RecordDecoder(registry, "t", 30_000);
            var step = new SearchStep(
                    leaders, leaders.topic(), query, cursor, new RecordPreviews.Limits(1_024, 1_024, 16, 0), decoder);
            var unused = step.run(new KnownMarkers(), () -> false);
            SearchReport report = step.report(0);
            found.addAll(report.records());
            undecoded += report.undecoded() == null ? 0 : report.undecoded().records();
            if (report.next() == null) {
                return report;
            }
            decoder.lookups().join();
            cursor = SearchCursor.parse(report.next());
        }
    }
}
