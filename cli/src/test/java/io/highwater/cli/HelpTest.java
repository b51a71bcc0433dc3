package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HelpTest {
    private static final String BEGIN = "<!-- options: written by HelpTest -->\n";
    private static final String END = "<!-- end of options -->";
    private static final String TABLE = "\n| Option | Meaning |\n| --- | --- |\n";

    /** The manual only names their subcommands. */
    private static final Set<String> FOR_TRIALS = Set.of("lesson", "cluster");

    /** The pages with their steps explain their options, so the reference describes only those with a default. */
    private static final Set<String> WITH_STEPS =
            Set.of("copy", "redrive", "apply", "drain", "balance", "can-stop", "backup", "restore", "rebuild-index");

    @Test
    void theHelpOfACommandHasItsOptionsAndNoOthers() {
        Commands.listed().forEach(command -> {
            String help = run(command.name, "--help");

            assertThat(help).startsWith("highwater " + command.name).isEqualTo(run("-h", command.name, "--unknown"));
            assertThat(help.lines()
                            .filter(line -> line.startsWith("  -"))
                            .map(line -> line.strip().split("  ", -1)[0]))
                    .hasSameElementsAs(withParts(command)
                            .flatMap(each -> Help.listed(each).stream())
                            .map(option -> option.usage)
                            .toList());
        });
    }

    /** Otherwise nobody could tell where the command stands in a line that begins with options. */
    @Test
    void aSpellingTakesAValueInAllCommandsOrInNone() {
        assertThat(spellings(true)).doesNotContainAnyElementsOf(spellings(false));
    }

    @Test
    void anOptionOfAnotherCommandIsRefusedWithoutNamingThatCommand() {
        List<String> all = Stream.concat(spellings(true).stream(), spellings(false).stream())
                .toList();
        Commands.listed()
                .forEach(command -> all.stream()
                        .filter(name -> command.optionNamed(name) == null && !command.pointers.containsKey(name))
                        .forEach(name -> assertThat(CommandLine.refusal(command, name))
                                .hasMessageMatching(command.name + " does not take " + name + "(; did you mean "
                                        + name.replaceFirst("s$", "") + "s?\\?)?")));
    }

    @Test
    void theLauncherListsEachCommand() throws IOException {
        String launcher = Files.readString(Path.of("../bin/highwater"));

        assertThat(Commands.listed()).allMatch(command -> launcher.contains("\n#   highwater " + command.name + " "));
    }

    @Test
    void theLaunchersHaveTheTableOfTheCode() throws IOException {
        Map<Command.Jvm, Set<String>> names = new TreeMap<>();
        Commands.all()
                .flatMap(command -> withParts(command).filter(each -> each.equals(command) || each.jvm != command.jvm))
                .forEach(command -> command.jvms()
                        .forEach((name, jvm) -> names.computeIfAbsent(jvm, unused -> new TreeSet<>())
                                .add(name.replace(' ', '/'))));
        Path table = Path.of("../bin/commands.txt");
        List<String> old = Files.readAllLines(table);
        List<String> rows =
                new ArrayList<>(old.stream().filter(row -> row.startsWith("#")).toList());
        names.forEach((jvm, all) -> rows.add(jvm.name().toLowerCase(Locale.ROOT) + " " + String.join(" ", all)));
        rows.add("with-value " + String.join(" ", spellings(true)));
        old.stream().filter(row -> row.startsWith("org.")).forEach(rows::add);

        assertWritten(table, String.join("\n", rows) + "\n");
    }

    @Test
    void theManualHasTheTablesOfTheCode() throws IOException {
        Path page;
        try (Stream<Path> pages = Files.walk(Path.of("../docs"))) {
            page = pages.filter(path -> path.endsWith("command-line.md"))
                    .findFirst()
                    .orElseThrow();
        }
        String text = Files.readString(page);

        assertWritten(
                page,
                text.substring(0, text.indexOf(BEGIN)) + BEGIN + reference() + "\n"
                        + text.substring(text.indexOf(END)));
    }

    private static void assertWritten(Path page, String expected) throws IOException {
        if (Boolean.getBoolean("docs.write")) {
            Files.writeString(page, expected);
        }

        assertThat(page)
                .as("write them anew with: ./mvnw test -pl cli -am -Dtest=HelpTest -Ddocs.write=true")
                .hasContent(expected);
    }

    private static Stream<Command> withParts(Command command) {
        return Stream.concat(
                Stream.of(command), command instanceof CommandGroup group ? group.parts.stream() : Stream.of());
    }

    private static Set<String> spellings(boolean takesValue) {
        return Commands.all()
                .flatMap(command -> command.options.stream())
                .filter(option -> option.takesValue == takesValue)
                .flatMap(option -> option.spellings.stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String reference() {
        List<String> shared = sharedRows();
        StringBuilder text = new StringBuilder("\n### Shared options\n" + TABLE + String.join("", shared));
        for (Command command : Commands.listed().toList()) {
            text.append("\n### highwater %s\n\n`%s`\n\n%s\n"
                    .formatted(command.name, Help.usage(command), Help.sentence(marked(command.summary))));
            if (command instanceof CommandGroup group && FOR_TRIALS.contains(command.name)) {
                text.append(group.parts.stream()
                        .map(part -> "`" + (part.name + " " + part.operandUsage).strip() + "`")
                        .collect(Collectors.joining(", ", "\nSubcommands, which `--help` describes: ", ".\n")));
            } else if (command instanceof CommandGroup group) {
                text.append("\n| Subcommand | What it does | Options |\n| --- | --- | --- |\n");
                group.parts.forEach(part -> text.append("| `%s` | %s | %s |\n"
                        .formatted(
                                (part.name + " " + part.operandUsage).strip(),
                                Help.sentence(marked(part.summary)),
                                Help.listed(part).stream()
                                        .map(option -> "`" + option + "`")
                                        .collect(Collectors.joining(", ")))));
            }
            if (!Help.listed(command).isEmpty()) {
                text.append(options(command, shared));
                text.append("\nExit code: %s.\n".formatted(marked(command.exitCodes)));
            }
        }
        return text.toString();
    }

    private static String options(Command command, List<String> shared) {
        StringBuilder rows = new StringBuilder();
        StringJoiner named = new StringJoiner(", ", "\nOptions that `--help` describes: ", ".\n").setEmptyValue("");
        StringJoiner ofMany = new StringJoiner(", ", "\n[Shared options](#shared-options): ", ".\n").setEmptyValue("");
        for (Option<?> option : Help.listed(command)) {
            String row = row(option);
            if (shared.contains(row)) {
                ofMany.add("`" + option + "`");
            } else if (WITH_STEPS.contains(command.name) && !row.contains("by default")) {
                named.add("`" + option.usage + "`");
            } else {
                rows.append(row);
            }
        }
        return (rows.isEmpty() ? "" : TABLE + rows) + named + ofMany;
    }

    /** The rows that are the same for at least three commands. */
    private static List<String> sharedRows() {
        List<String> rows = Commands.listed()
                .flatMap(command -> Help.listed(command).stream())
                .map(HelpTest::row)
                .toList();
        return rows.stream()
                .filter(row -> Collections.frequency(rows, row) >= 3)
                .distinct()
                .toList();
    }

    private static String row(Option<?> option) {
        return "| `%s` | %s |\n".formatted(option.usage, Help.sentence(marked(Help.meaning(option))));
    }

    /** Sets options, settings, addresses and patterns as code. */
    private static String marked(String text) {
        return text.replaceAll(
                "--[a-z-]+(?:\\.config)?|(?<= )-[a-zA-Z]\\b|__\\w+|[\\w:/-]+[.@=][\\w:.@=,\\[\\]]*[\\w\\]]", "`$0`");
    }

    private static String run(String... words) {
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
        assertThat(Commands.run(words, stream, stream)).isZero();
        return output.toString(StandardCharsets.UTF_8);
    }
}
