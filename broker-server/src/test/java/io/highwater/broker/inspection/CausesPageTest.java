package io.highwater.broker.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.journal.RefusalCause;
import io.highwater.coordination.history.GroupCause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CausesPageTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "reference", "causes.md");
    private static final Pattern TABLE = Pattern.compile("(?m)(^\\|.*\\R)+");

    @Test
    void thePageHasTheTablesOfTheCode() throws IOException {
        Iterator<Cause.Section> sections = List.of(Cause.Section.values()).iterator();
        String expected = TABLE.matcher(Files.readString(DOCUMENT))
                .replaceAll(found -> Matcher.quoteReplacement(table(sections.next())));
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(DOCUMENT, expected);
        }

        assertThat(sections).as("sections without a table").isExhausted();
        assertThat(DOCUMENT)
                .as("write them anew with: ./mvnw test -pl broker-server -am -Dtest=CausesPageTest -Ddocs.write=true")
                .hasContent(expected);
    }

    @Test
    void theCausesOfGroupEventsAndOfRefusalsAreListed() {
        assertThat(Stream.concat(Stream.of(GroupCause.values()), Stream.of(RefusalCause.values())))
                .allMatch(each -> Cause.named(each.name()).isPresent());
    }

    private static String table(Cause.Section section) {
        Map<Boolean, List<Cause>> byNeed = Stream.of(Cause.values())
                .filter(each -> each.section() == section)
                .collect(Collectors.partitioningBy(CausesPageTest::needsRow));
        String rows = byNeed.get(true).stream()
                .map(each ->
                        "| `" + each + "`" + (each.isOutage() ? " (outage)" : "") + " | " + each.meaning() + " |\n")
                .collect(Collectors.joining("", "| Cause | Meaning |\n| --- | --- |\n", ""));
        String others = byNeed.get(false).stream().map(each -> "`" + each + "`").collect(Collectors.joining(", "));
        return others.isEmpty() ? rows : rows + "| other causes | " + others + " |\n";
    }

    /** A meaning of one sentence without a link or a name in code says no more than the text of a finding. */
    private static boolean needsRow(Cause cause) {
        return cause.isOutage() || cause.meaning().matches(".*(\\. |]\\(|`).*");
    }
}
