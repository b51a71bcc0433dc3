package io.highwater.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.console.schema.Decoded;
import java.io.IOException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DecodedFieldTest {
    @ParameterizedTest
    @CsvSource({
        "9223372036854775807, 9223372036854776000",
        "9007199254740993, 9007199254740992",
        "3.333333333333333E20, 333333333333333300000",
        "2.0E23, 2e+23",
        "-1234567890123456789.000000001, -1234567890123456800",
        "12.50, 12.5",
        "-0.0, -0",
        "-1e400, -1.7976931348623157e+308",
        "1e-400, 0"
    })
    void aNumberThatJqHasRoundedIsNoEdit(String written, String ofJq) throws IOException {
        String line = line("[" + written + "]");

        assertThat(JsonLines.read(line).valueAs().json()).isNull();
        assertThat(JsonLines.read(line.replace("[" + written, "[" + ofJq))
                        .valueAs()
                        .json())
                .isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "4711, 4712",
        "9223372036854775807, 9223372036854775806",
        "0.1, 0.1000000001",
        "1, true",
        "1234567890123456789.000000001, 1234567890123456789.000000002"
    })
    void anotherValueIsAnEdit(String written, String edited) throws IOException {
        assertThat(JsonLines.read(line("[" + written + "]").replace("[" + written, "[" + edited))
                        .valueAs()
                        .json())
                .hasToString("[" + edited + "]");
    }

    @Test
    void aRoundedNumberIsNotPassedOverInSilence() throws IOException {
        String line = line("[100.000000000000000001]");

        assertThat(JsonLines.read(line).valueAs()).isNotEqualTo(Meaning.ROUNDED);
        assertThat(JsonLines.read(line.replace("100.000000000000000001", "100")).valueAs())
                .isEqualTo(Meaning.ROUNDED);
    }

    @Test
    void whatJqCannotReadIsLeftOut() {
        assertThat(line("{\"a\":".repeat(150) + "1" + "}".repeat(150))).contains("valueError");
        assertThat(line("\"\\uD83Da\"")).contains("valueError");
        assertThat(line("\"\\uD83D\\uDE00\"")).doesNotContain("valueError");
    }

    private static String line(String json) {
        return JsonLines.write(
                new ConsumerRecord<>("t", 0, 0, null, new byte[] {'v'}),
                1,
                new LineDecoder.Parts(null, new Decoded(json.getBytes(UTF_8), "1", null)),
                false);
    }
}
