package io.highwater.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PartTextTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "می\u200cخواهم",
                "PDF\u200cها",
                "क्\u200dष",
                "ශ්\u200dරී",
                "ភាសា\u200bខ្មែរ",
                "שלום!\u200f",
                "\u0600١٢",
                "👩🏽\u200d💻 🏳\ufe0f\u200d🌈 👨\u200d👩\u200d👧",
                "🏴\udb40\udc67\udb40\udc62\udb40\udc73\udb40\udc63\udb40\udc74\udb40\udc7f"
            })
    void spellingIsShownAsItIs(String text) {
        assertThat(PartText.visible(text)).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"order", "é", "ключ", "東京", "1"})
    void everyFormatCharacterIsRevealedWhereItSpellsNothing(String word) {
        assertThat(IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
                        .filter(each -> Character.getType(each) == Character.FORMAT)
                        .mapToObj(each -> PartText.visible(word + Character.toString(each) + word)))
                .allMatch(shown -> shown.startsWith(word + "\\u"));
    }

    @Test
    void noTextCanTurnAnotherAround() {
        assertThat("\u202a\u202b\u202c\u202d\u202e\u2066\u2067\u2068\u2069"
                        .chars()
                        .mapToObj(each -> PartText.visible("א" + (char) each + "ב")))
                .allMatch(shown -> shown.startsWith("א\\u20"));
    }
}
