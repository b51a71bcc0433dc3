package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The reference of settings has the tables of the code. Only the meanings of our own settings are written by hand. */
class SettingsPageTest {
    private static final Path DOCUMENT = Path.of("..", "docs", "configuration.md");

    private record Column(String title, Function<Setting, String> cell) {}

    private static final Column NAME = new Column("Setting", setting -> "`" + setting.name() + "`");
    private static final Column DEFAULT = new Column("Default", SettingsPageTest::defaultOf);
    private static final Column ALLOWED = new Column("Allowed", SettingsPageTest::allowed);
    private static final Column DYNAMIC = new Column("Dynamic", SettingsPageTest::dynamic);
    private static final Column FALLBACK = new Column("Broker's setting", SettingsPageTest::fallbacks);

    @Test
    void thePageHasTheTablesOfTheCode() throws IOException {
        String expected = withTables(Files.readString(DOCUMENT));
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(DOCUMENT, expected);
        }

        assertThat(DOCUMENT)
                .as("write them anew with: ./mvnw test -pl broker-server -am -Dtest=SettingsPageTest -Ddocs.write=true")
                .hasContent(expected);
    }

    @Test
    void eachOwnSettingHasAMeaning() throws IOException {
        String page = Files.readString(DOCUMENT);

        assertThat(shown(SettingTable.BROKER).filter(SettingsPageTest::isOwn))
                .isNotEmpty()
                .allSatisfy(setting ->
                        assertThat(meaning(page, setting)).as(setting.name()).isNotBlank());
    }

    private static String withTables(String old) {
        Column meaning = new Column("Meaning", setting -> meaning(old, setting));
        Stream<Setting> own = shown(SettingTable.BROKER).filter(SettingsPageTest::isOwn);
        Stream<Setting> kafkas = shown(SettingTable.BROKER).filter(setting -> !isOwn(setting) && !isIgnored(setting));
        Stream<Setting> ignored = Stream.of(SettingTable.BROKER, SettingTable.GROUP, SettingTable.CLIENT_METRICS)
                .flatMap(SettingsPageTest::shown)
                .filter(SettingsPageTest::isIgnored);

        String page = withTable(old, "own", own, NAME, DEFAULT, ALLOWED, DYNAMIC, meaning);
        page = withPart(page, "broker", defaults(kafkas.toList()));
        page = withPart(page, "ignored", reasons(ignored));
        page = withTable(page, "topic", shown(SettingTable.TOPIC), NAME, DEFAULT, FALLBACK);
        page = withTable(page, "group", shown(SettingTable.GROUP), NAME, DEFAULT, FALLBACK);
        return withTable(page, "client metrics", shown(SettingTable.CLIENT_METRICS), NAME, DEFAULT);
    }

    private static String withTable(String page, String name, Stream<Setting> settings, Column... columns) {
        String table = row(List.of(columns), Column::title)
                + row(List.of(columns), column -> "---")
                + settings.map(setting ->
                                row(List.of(columns), column -> column.cell().apply(setting)))
                        .collect(Collectors.joining());
        return withPart(page, name, table);
    }

    private static String withPart(String page, String name, String part) {
        String begin = "<!-- " + name + ": written by SettingsPageTest -->\n";
        String end = "<!-- end of " + name + " -->";
        assertThat(page).containsSubsequence(begin, end);
        return page.substring(0, page.indexOf(begin)) + begin + "\n" + part + "\n" + page.substring(page.indexOf(end));
    }

    /** One row for each reason. */
    private static String reasons(Stream<Setting> settings) {
        return settings
                .collect(Collectors.groupingBy(
                        setting -> setting.fate().reason(),
                        LinkedHashMap::new,
                        Collectors.mapping(NAME.cell(), Collectors.joining(", "))))
                .entrySet()
                .stream()
                .map(row -> "| " + row.getValue() + " | " + row.getKey() + " |\n")
                .collect(Collectors.joining("", "| Settings | Reason |\n| --- | --- |\n", ""));
    }

    /** A list of names and defaults for each way in which a setting can change. */
    private static String defaults(List<Setting> settings) {
        return settings.stream()
                .collect(Collectors.groupingBy(
                        SettingsPageTest::heading,
                        TreeMap::new,
                        Collectors.mapping(SettingsPageTest::line, Collectors.joining())))
                .entrySet()
                .stream()
                .map(list -> "### " + list.getKey() + "\n\n```text\n" + list.getValue() + "```\n")
                .collect(Collectors.joining("\n"));
    }

    private static String heading(Setting setting) {
        return switch (setting.change()) {
            case FIXED -> "Not dynamic";
            case BROKER -> "Dynamic for one broker";
            case CLUSTER, OWN -> "Dynamic";
            case RATE -> "Dynamic only, and not in a file";
        };
    }

    private static String line(Setting setting) {
        String text = setting.defaultText();
        if (text == null) {
            return setting.name() + (setting.required() ? " (required)\n" : "\n");
        }
        boolean isFixed = setting.fate().kind() == Fate.Kind.REFUSED;
        return setting.name() + "=" + text + (isFixed ? " (only this value, while tiered storage is on)\n" : "\n");
    }

    private static String row(List<Column> columns, Function<Column, String> cell) {
        return columns.stream().map(cell).collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    private static Stream<Setting> shown(SettingTable table) {
        return table.all().stream().filter(setting -> !setting.internal()).sorted(Comparator.comparing(Setting::name));
    }

    private static boolean isOwn(Setting setting) {
        return setting.name().startsWith("highwater.");
    }

    private static boolean isIgnored(Setting setting) {
        return setting.fate().kind() == Fate.Kind.IDLE;
    }

    /** The last cell of the setting's row; empty for a new setting. */
    private static String meaning(String page, Setting setting) {
        Matcher row = Pattern.compile("(?m)^\\| `" + Pattern.quote(setting.name()) + "` .*\\| (.*) \\|$")
                .matcher(page);
        return row.find() ? row.group(1) : "";
    }

    private static String defaultOf(Setting setting) {
        String text = setting.defaultText();
        if (text == null) {
            return setting.required() ? "required" : "none";
        }
        return text.isEmpty() ? "empty" : "`" + text + "`";
    }

    private static String allowed(Setting setting) {
        String type = setting.type().name().toLowerCase(Locale.ROOT);
        String values = setting.allowedInWords();
        return values.startsWith("any value") ? type : type + ": " + values;
    }

    private static String dynamic(Setting setting) {
        return switch (setting.change()) {
            case FIXED -> "no";
            case BROKER -> "for one broker";
            case CLUSTER, OWN -> "yes";
            case RATE -> "only, not in a file";
        };
    }

    private static String fallbacks(Setting setting) {
        return setting.fallbacks().stream()
                .map(fallback -> "`" + fallback.name() + "`")
                .collect(Collectors.joining(", else "));
    }
}
