package io.highwater.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TextFinderTest {
    @Test
    void itAgreesWithIndexOfForEveryShortText() {
        for (String text : words(5)) {
            TextFinder finder = new TextFinder(text);
            for (String input : words(8)) {
                assertThat(finder.indexIn(input)).as("%s in %s", text, input).isEqualTo(input.indexOf(text));
            }
        }
    }

    private static List<String> words(int maxLength) {
        return IntStream.range(1, 2 << maxLength)
                .mapToObj(bits -> Integer.toBinaryString(bits).substring(1))
                .toList();
    }
}
