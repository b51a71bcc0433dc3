package io.highwater.itests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands of a clone are also typed in PowerShell, so they use nothing that it reads differently from bash. */
class ManualShellsTest {
    private static final Pattern OF_A_CLONE = Pattern.compile("(^| )(\\./mvnw|bin/highwater) ");

    @ParameterizedTest(name = "{1}")
    @CsvSource(delimiter = '#', textBlock = """
            (^| )-[^- ][^ ]*[.,]  # an option with one dash is split at a dot or comma: put it in quotes
            \\\\$                 # a backslash continues no line
            ^\\w+=                # a variable cannot stand before a command
            (^| )[<@(]            # the signs <, @ and ( have other meanings
            """)
    void noCommandHas(String pattern, String reason) throws IOException {
        List<String> commands = ManualPage.all().stream()
                .flatMap(page -> page.blocks().stream())
                .filter(block -> List.of("bash", "console").contains(block.language()))
                .flatMap(block -> block.text()
                        .lines()
                        .map(String::strip)
                        .filter(line -> block.language().equals("bash") || line.startsWith("$ ")))
                .map(line -> line.replaceAll("^\\$ |'[^']*'|\"[^\"]*\"| +# .*", ""))
                .filter(OF_A_CLONE.asPredicate())
                .toList();

        assertThat(commands).contains("bin/highwater start", "./mvnw verify");
        assertThat(commands)
                .filteredOn(Pattern.compile(pattern).asPredicate())
                .as(reason)
                .isEmpty();
    }
}
