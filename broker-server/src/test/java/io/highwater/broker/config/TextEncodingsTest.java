package io.highwater.broker.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextEncodingsTest {
    @Test
    void aRecordMayBeginWithAnySchemaId() throws IOException {
        for (int id : List.of(0, 7, 256, 257, 0x6200, 0x7f7f, 0x10101, 0x1000001)) {
            for (String payload : List.of("{}", "{\"a\":1}", "\0\b\1", "\2a")) {
                String record = new String(ByteBuffer.allocate(5).putInt(1, id).array(), UTF_8) + payload;

                assertThat(TextEncodings.lines(saved(record + "\nb\n", "UTF-8")).lines())
                        .containsExactly(record, "b");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void onlyUtf32IsRefused(String encoding) throws IOException {
        for (String mark : List.of("", "\ufeff")) {
            for (String end : List.of("\n", "\r\n", "\r")) {
                for (String text : List.of("a", "a\n", "\n\na", "a\t\n\nb", "a😀ü\n".repeat(30_000))) {
                    InputStream file = saved(mark + text.replace("\n", end), encoding);
                    if (encoding.contains("32")) {
                        assertThatThrownBy(() -> TextEncodings.lines(file).readLine())
                                .hasMessageContaining("save it as UTF-8");
                    } else {
                        assertThat(TextEncodings.lines(file).lines())
                                .isEqualTo(text.lines().toList());
                    }
                }
            }
        }
    }

    @Test
    void utf16IsNotReadToItsEndFirst() throws IOException {
        InputStream file = saved("a\n".repeat(100_000), "UTF-16");

        assertThat(TextEncodings.lines(file).readLine()).isEqualTo("a");
        assertThat(file.available()).isPositive();
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, büro", "UTF-16LE, odd", "UTF-16LE, even", "UTF-16BE, odd", "UTF-16BE, even"})
    void theLinesBeforeAnotherEncodingAreRead(String encoding, String appended) throws IOException {
        BufferedReader lines = TextEncodings.lines(
                new SequenceInputStream(saved("a\nb\n", encoding), saved(appended + "\n", "ISO-8859-1")));

        assertThat(lines.readLine() + lines.readLine()).isEqualTo("ab");
        assertThatThrownBy(lines::readLine).hasMessageContaining("save it as UTF-8");
    }

    /** As the {@code >>} of Windows PowerShell appends it. */
    @ParameterizedTest
    @CsvSource({"UTF-16LE, c", "UTF-16BE, c", "UTF-16LE, да"})
    void utf16BehindUtf8IsRefused(String encoding, String appended) throws IOException {
        BufferedReader lines = TextEncodings.lines(
                new SequenceInputStream(saved("a\r\nb\r\n", "UTF-8"), saved(appended + "\r\n", encoding)));

        assertThat(lines.readLine() + lines.readLine()).isEqualTo("ab");
        assertThatThrownBy(lines::readLine).hasMessageContaining("save it as UTF-8");
    }

    private static InputStream saved(String text, String encoding) {
        return new ByteArrayInputStream(text.getBytes(Charset.forName(encoding)));
    }
}
