package io.highwater.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.console.records.RecordQuery.Matching;
import io.highwater.console.records.RecordQuery.Scope;
import io.highwater.storage.validation.RecordPreviews;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** What the page shows of a record, and which texts find it. */
class PartFinderTest {
    private static final int[] CHARACTERS =
            "abuUnZ019 ü東Яж😀\"\\/,:{]<\n\t\b\u001b\u200d\u00a0".codePoints().toArray();
    private static final List<String> SPACES = List.of("", "", " ", "\n    ", "\t", "\r\n");

    static LongStream seeds() {
        return LongStream.range(0, 20);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Tag("long")
    @Tag("portable")
    void anyTextThatThePageShowsFindsEachSpellingOfItsJson(long seed) throws IOException {
        Random random = new Random(seed);
        List<String> tokens = new ArrayList<>();
        addObject(tokens, random, 2);
        List<byte[]> spellings = Stream.generate(() -> spelled(tokens, random).getBytes(UTF_8))
                .limit(4)
                .toList();

        for (byte[] copied : spellings) {
            String shown = shown(copied).text();
            for (int i = 0; i < 8; i++) {
                String piece = pieceOf(shown.strip(), random);
                for (byte[] stored : spellings) {
                    String reason = piece + " in " + new String(stored, UTF_8);
                    assertThat(finds(piece, Matching.STORED, stored)).as(reason).isTrue();
                    assertThat(finds(piece.replaceAll("\\s+", " "), Matching.SHOWN, stored))
                            .as(reason)
                            .isTrue();
                    assertThat(finds(piece.toUpperCase(Locale.ROOT), Matching.SHOWN_IN_ANY_CASE, stored))
                            .as(reason)
                            .isTrue();
                    assertThat(finds(piece + "q", Matching.SHOWN_IN_ANY_CASE, stored))
                            .as(reason)
                            .isFalse();
                }
            }
        }
        for (String string : tokens) {
            if (string.length() > 1 && string.startsWith("\"")) {
                assertThat(finds(string.substring(1), Matching.STORED, spellings.get(0)))
                        .as("the content %s", string)
                        .isTrue();
            }
        }
    }

    /** A string is its content after a quote. */
    private static void addObject(List<String> tokens, Random random, int depth) {
        tokens.add("{");
        for (int members = 1 + random.nextInt(3); members > 0; members--) {
            tokens.addAll(List.of(string(random), ":"));
            switch (random.nextInt(depth > 0 ? 5 : 3)) {
                case 0 -> tokens.add(List.of("-1.0e5", "true", "null").get(random.nextInt(3)));
                case 1 -> tokens.addAll(List.of("[", string(random), ",", "12", ",", "[", "]", "]"));
                case 2 -> tokens.add(string(random));
                default -> addObject(tokens, random, depth - 1);
            }
            tokens.add(members > 1 ? "," : "}");
        }
    }

    private static String string(Random random) {
        int[] chosen = random.ints(random.nextInt(8), 0, CHARACTERS.length)
                .map(index -> CHARACTERS[index])
                .toArray();
        return "\"" + new String(chosen, 0, chosen.length);
    }

    private static String spelled(List<String> tokens, Random random) {
        return tokens.stream()
                .map(token -> token.startsWith("\"")
                        ? token.codePoints()
                                .skip(1)
                                .mapToObj(each -> spelled(Character.toString(each), random))
                                .collect(Collectors.joining("", "\"", "\""))
                        : token)
                .map(token -> token + SPACES.get(random.nextInt(SPACES.size())))
                .collect(Collectors.joining());
    }

    private static String spelled(String character, Random random) {
        int shortened = "\"\\/\n\t\b".indexOf(character);
        if (shortened >= 0 && random.nextBoolean()) {
            return "\\" + "\"\\/ntb".charAt(shortened);
        }
        boolean mustEscape = character.charAt(0) < ' ' || character.equals("\"") || character.equals("\\");
        HexFormat digits =
                random.nextBoolean() ? HexFormat.of() : HexFormat.of().withUpperCase();
        return mustEscape || random.nextInt(3) == 0
                ? character
                        .chars()
                        .mapToObj(unit -> "\\u" + digits.toHexDigits((char) unit))
                        .collect(Collectors.joining())
                : character;
    }

    private static String pieceOf(String text, Random random) {
        int[] all = text.codePoints().toArray();
        int begin = random.nextInt(all.length);
        return new String(all, begin, Math.min(all.length - begin, 1 + random.nextInt(40)));
    }

    /** The last column has the first way of matching that finds it; each later one does too. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"name":"M\\u00fcller"}                | Müller                 | STORED
        {"name":"Müller"}                      | M\\u00FCller           | STORED
        {"name":"Müller"}                      | MÜLLER                 | SHOWN_IN_ANY_CASE
        {"name":"Mu\\u0308ller"}               | Müller                 | SHOWN
        {"name":"AnnaBerg"}                    | Anna Berg              |
        {"name":"Bergen"}                      | 'Berg '                | SHOWN
        order-42                               | "order-42",            | SHOWN
        order-421                              | "order-42",            |
        {"id":"order-42"}                      | order-42,              | SHOWN
        {"of":"order-421","id":"order-42"}     | order-42,              | SHOWN
        the number 5 is alive                  | number 6 is alive      |
        0x00000000117b2261223a317d             | schema id 17 · {"a":1} | SHOWN
        0x00000000117b2261223a317d             | schema id 17 { "a": 1  | SHOWN
        0x00000000117b2261223a317d             | schema id 1 · {"a":1}  |
        0x00000000117b2261223a317d             | 11 7b 22               | SHOWN
        0x00ff4142                             | 0010  ff 41 42   .AB   | SHOWN
        order-42                               | order… (1.2 KiB in all)| SHOWN
        [1,2]                                  | 12                     |
        order-0042                             | ORDER-0042             | SHOWN_IN_ANY_CASE
        a,b                                    | a, b                   |
        'a   b'                                | a b                    | SHOWN
        C:\\u0041                              | C:A                    |
        0x0000000000001267                     | 4711                   | SHOWN
        0xffffffff                             | -1                     | SHOWN
        0x0000000000001267                     | 00 12 67               | SHOWN
        0x00000000110c4f736c6f                 | schema id 17           | SHOWN
        0x00000000110c4f736c6f                 | Oslo                   | STORED
        0x00000000117b2261223a317d             | "a": 1                 | STORED
        0x550e8400e29b41d4a716446655440000     | 550e8400-e29b-41d4     | SHOWN
        0x611b62                               | a\\u001bb              | SHOWN
        """)
    void eachWayOfMatchingFindsMore(String stored, String text, Matching first) throws IOException {
        byte[] bytes = stored.startsWith("0x") ? HexFormat.of().parseHex(stored.substring(2)) : stored.getBytes(UTF_8);

        for (Matching matching : Matching.values()) {
            assertThat(finds(text, matching, bytes))
                    .as(matching.name())
                    .isEqualTo(first != null && matching.compareTo(first) >= 0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        application/json | application/json       | json
        a=b: c           | a=b: c                 | b: c
        21               | "21"                   | 1
        {"a":1}          | { "a": 1 }             | { "a": 2 }
        0x00000003       | number 3 · 00 00 00 03 | number 4 · 00 00 00 04
        0x00000003       | 3                      | 4
        ''               | (empty)                | (null)
                         | (null)                 | (empty)
        any              | ''                     | other
        """)
    void aPastedHeaderIsFoundByItsOwnNameAndValue(String stored, String shown, String other) throws IOException {
        byte[] value = stored == null
                ? null
                : stored.startsWith("0x") ? HexFormat.of().parseHex(stored.substring(2)) : stored.getBytes(UTF_8);
        for (String name : List.of("content-type", "urn:größe")) {
            for (int index : List.of(0, 15, 16, 19)) {
                Header[] headers = new Header[20];
                Arrays.fill(headers, new RecordHeader("h", other.getBytes(UTF_8)));
                headers[index] = new RecordHeader(name, value);
                SimpleRecord record = new SimpleRecord(0, null, new byte[0], headers);
                for (String line : List.of("%s: %s", "%s:%s", "%s=%s", " %s = %s\r\n", "\u200b\"%s\": %s\u00a0")) {
                    String pasted = line.formatted(name, shown);
                    assertThat(search(pasted, Matching.SHOWN, record))
                            .as(pasted)
                            .map(each -> each.match().header())
                            .containsExactly(index);
                    assertThat(search(
                                    line.formatted(name.replace('n', 'N'), shown), Matching.SHOWN_IN_ANY_CASE, record))
                            .hasSize(1);
                    assertThat(search(line.formatted(name.replace('n', 'N'), shown), Matching.SHOWN, record))
                            .isEmpty();
                    assertThat(search(line.formatted(name, other), Matching.SHOWN, record))
                            .as(pasted)
                            .isEmpty();
                }
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        {"item":"Öl"}      | true
        [1, 2]             | true
        {}                 | true
        [12                | false
        {                  | false
        "a string of Avro! | false
        """)
    void onlyJsonBehindASchemaIdIsShownAsText(String payload, boolean isJson) throws IOException {
        for (int id : new int[] {7, '\n', '\\', 200, 100_001}) {
            byte[] text = payload.getBytes(UTF_8);
            byte[] value = ByteBuffer.allocate(5 + text.length)
                    .put((byte) 0)
                    .putInt(id)
                    .put(text)
                    .array();

            assertThat(shown(value).text())
                    .isEqualTo(isJson ? payload : HexFormat.ofDelimiter(" ").formatHex(value));
            assertThat(shown(value).note()).endsWith("schema id " + id);
            assertThat(shown(value).base64()).asBase64Decoded().isEqualTo(value);
            assertThat(finds(shown(value).note() + " · " + shown(value).text(), Matching.SHOWN, value))
                    .isTrue();
        }
    }

    @Test
    void aMatchIsFoundAndShownAcrossTheEndOfAWindow() throws IOException {
        for (int before = 65_500; before < 65_540; before++) {
            byte[] value = ("[\"" + "x".repeat(before) + "M\\u00fcller\"  ,  \"tail\"]").getBytes(UTF_8);

            ShownRecord.Match match = search("müller\", \"t", Matching.SHOWN_IN_ANY_CASE, new SimpleRecord(value))
                    .get(0)
                    .match();

            assertThat(match.before() + "<" + match.text() + ">" + match.after())
                    .startsWith("x".repeat(120) + "<Müller\"  ,  \"t>");
        }
    }

    @Test
    void theMatchNamesAHeaderThatThePreviewLacks() throws IOException {
        Header[] headers = LongStream.range(0, 30)
                .mapToObj(i -> new RecordHeader("h", ("at Billing.pay\n".repeat(99) + "cause " + i).getBytes(UTF_8)))
                .toArray(Header[]::new);

        ShownRecord found = search("cause 29", Matching.STORED, new SimpleRecord(0, null, new byte[0], headers))
                .get(0);

        assertThat(found.headers()).hasSize(16);
        assertThat(found.match().header()).isEqualTo(29);
        assertThat(found.match().before()).endsWith("at Billing.pay\n");
    }

    @Test
    void bytesThatAreNoTextAreShownInHexWithTheirMeaning() throws IOException {
        assertThat(shown(ByteBuffer.allocate(8).putLong(4711).array()))
                .isEqualTo(new ShownRecord.Shown(
                        "00 00 00 00 00 00 12 67", 8, false, true, "number 4711", "AAAAAAAAEmc="));
        assertThat(shown(new byte[] {0, 0, 0, 0, 17, 2}).note()).isEqualTo("schema id 17");
        assertThat(shown("a\nbc".getBytes(UTF_8)))
                .isEqualTo(new ShownRecord.Shown("a\nbc", 4, false, false, "", "YQpiYw=="));
    }

    private static ShownRecord.Shown shown(byte[] value) throws IOException {
        return (ShownRecord.Shown)
                search("", Matching.SHOWN, new SimpleRecord(value)).get(0).value();
    }

    private static boolean finds(String text, Matching matching, byte[] value) throws IOException {
        return !search(text, matching, new SimpleRecord(value)).isEmpty();
    }

    private static List<ShownRecord> search(String text, Matching matching, SimpleRecord record) throws IOException {
        List<ShownRecord> found = new ArrayList<>();
        new RecordPreviews(
                        new RecordQuery.Wanted(text, Scope.ALL, matching, Long.MIN_VALUE, Long.MAX_VALUE).asFilter(),
                        new RecordPreviews.Limits(1_024, 100_000, 16, 0))
                .read(
                        MemoryRecords.withRecords(Compression.NONE, record).buffer(),
                        0,
                        1,
                        each -> found.add(
                                ShownRecord.of(new FoundRecord(0, each, Decodings.NONE, null, -1, -1), matching)));
        return found;
    }
}
