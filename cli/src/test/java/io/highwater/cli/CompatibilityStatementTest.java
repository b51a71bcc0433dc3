package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.apache.kafka.common.utils.internals.AppInfoParser;
import org.junit.jupiter.api.Test;

class CompatibilityStatementTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "reference", "compatibility.md");

    @Test
    void eachApiHasAllVersionsOfTheKafkaThatTheManualNames() {
        String statement = CompatibilityStatement.markdown();

        assertThat(DOCUMENT)
                .content()
                .contains("every API of Kafka " + AppInfoParser.getVersion() + ", in all versions");
        assertThat(statement).doesNotContain("Not answered");
        assertThat(statement.lines().filter(line -> line.matches("\\| \\w+ \\| \\d+ \\|.*")))
                .isNotEmpty()
                .allMatch(row -> row.matches(".* \\| (\\S+) \\| \\1 \\|"), "has the same versions as Kafka");
    }
}
