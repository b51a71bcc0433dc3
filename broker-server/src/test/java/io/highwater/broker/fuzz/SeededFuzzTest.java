package io.highwater.broker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A short round of each target, without Jazzer. {@code -Dseed=N} gives other inputs. */
@Tag("gate")
class SeededFuzzTest {
    private final SilentLog silence = new SilentLog();

    @BeforeEach
    void silenceLog() {
        silence.begin();
    }

    @AfterEach
    void restoreLog() {
        silence.end();
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    @Tag("portable")
    void eachParserEndsWithAValueOrItsDeclaredError(FuzzTarget target, @TempDir Path scratch) throws Exception {
        for (Parser parser : target.parsers(scratch)) {
            parser.checkSeededRound();
        }
    }

    @Test
    void onlyADeclaredErrorCountsAsARefusal() throws Exception {
        Parser failing = Parser.of("failing", List.of(), input -> Integer.parseInt(input.text()) > 0);
        Input input = new Input(0, "x");

        assertThat(failing.declaring(NumberFormatException.class).check(input)).isFalse();
        assertThatThrownBy(() -> failing.declaring(IOException.class).check(input))
                .isInstanceOf(NumberFormatException.class);
    }

    @Test
    void aParserThatBelievesALengthIsNoticed() {
        Parser credulous = Parser.of(
                "credulous", List.of(), input -> input.text().equals(" ".repeat(Integer.parseInt(input.text()))));

        assertThatThrownBy(() -> credulous.check(new Input(0, "1000000"))).hasMessageContaining("credulous allocates");
    }
}
