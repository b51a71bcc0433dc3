package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class Utf8LinesTest {
    private static final List<String> ENDS = List.of("\n", "\r\n", "\r");

    @ParameterizedTest
    @ValueSource(strings = {"", "\ufeff"})
    void marksAndLineEndsAreNoPartOfALine(String mark) throws IOException {
        for (String end : ENDS) {
            for (String text : List.of("", "a", "a\n", "\n\na", "\ufffd\nÅ\u2028", "a😀ü\n".repeat(30_000))) {
                Utf8Lines lines = new Utf8Lines(saved(mark + text.replace("\n", end + mark), "UTF-8"));

                for (String line : text.lines().toList()) {
                    assertThat(lines.next()).isEqualTo(line);
                }
                assertThat(lines.next()).isNull();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ISO-8859-1", "windows-1252", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void anotherEncodingIsRefusedAtItsFirstLine(String encoding) throws IOException {
        for (String mark : encoding.startsWith("UTF") ? List.of("", "\ufeff") : List.of("")) {
            for (String end : ENDS) {
                for (int before : List.of(0, 2, 10_000)) {
                    String text = mark + (encoding.startsWith("UTF") ? "b" : "büro") + end;
                    Utf8Lines lines = new Utf8Lines(
                            new SequenceInputStream(saved(("ä" + end).repeat(before), "UTF-8"), saved(text, encoding)));

                    for (int line = 0; line < before; line++) {
                        assertThat(lines.next()).isEqualTo("ä");
                    }
                    assertThatThrownBy(lines::next).hasMessageEndingWith("save it as UTF-8");
                }
            }
        }
    }

    private static InputStream saved(String text, String encoding) {
        return new ByteArrayInputStream(text.getBytes(Charset.forName(encoding)));
    }
}
