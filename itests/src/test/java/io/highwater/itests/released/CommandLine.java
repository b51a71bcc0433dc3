package io.highwater.itests.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the commands and flags that a build both names in its help and accepts, its environment variables, and the API
 * versions that it prints. Each attempt has a wrong argument or an empty cluster directory, so that nothing starts.
 */
final class CommandLine {
    private static final String FLAG = "(?<![\\w-])(--?[a-zA-Z][a-z-]*)";
    private static final String UNKNOWN = "--unknown";

    private final Build build;
    private final Path directory;
    private final Set<String> lines = new TreeSet<>();

    CommandLine(Build build, Path directory) {
        this.build = build;
        this.directory = directory;
    }

    static Set<String> of(Build build, Path directory) throws IOException {
        CommandLine commands = new CommandLine(build, directory);
        commands.addCommands();
        commands.addVariables();
        commands.addApis();
        return commands.lines;
    }

    /** The output of a command for the cluster at this address. */
    String ask(String address, String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.addAll(List.of("--bootstrap-server", address));
        return java(arguments.toArray(String[]::new));
    }

    /** The members of all lines that a command prints with {@code --json}. It must succeed. */
    JsonObject json(String... words) {
        List<String> arguments = new ArrayList<>(List.of(words));
        arguments.add("--json");
        String output = java(arguments.toArray(String[]::new));
        JsonObject all = new JsonObject();
        output.lines().filter(line -> line.startsWith("{")).forEach(line -> all.mergeIn(new JsonObject(line)));
        assertThat(all.fieldNames()).as(output).isNotEmpty().doesNotContain("error");
        return all;
    }

    private void addCommands() {
        String help = java("--help");
        List<String> commands = find("(?m)^  ([a-z][a-z-]*)  ", help);
        addAccepted("command", commands, word -> java(word, "?"));
        if (help.contains("COMMAND --help")) {
            addFlagsOfEachHelp();
        } else {
            addAccepted("flag", find(FLAG, help), word -> java("version", word, "a=b", "?"));
            addOwnFlags(help);
        }
        String cluster = launcher("cluster", "help");
        addAccepted(
                "cluster command",
                find("(?m)(?:^ +highwater cluster|ID \\|) ([a-z]+)", cluster),
                word -> launcher(
                        "cluster",
                        word,
                        "?",
                        "--dir",
                        directory.resolve("no-cluster").toString()));
        addAccepted("cluster flag", find(FLAG, cluster), word -> launcher("cluster", "up", "?", word));
        if (commands.contains("demo")) {
            find("(?m)^  " + FLAG, launcher("demo", "--help")).forEach(flag -> lines.add("demo flag " + flag));
        }
        if (commands.contains("lesson")) {
            String lesson = launcher("lesson", "help");
            find("(?m)(?:^  highwater lesson|ID \\|) ([a-z]+)", lesson)
                    .forEach(word -> lines.add("lesson command " + word));
            find(FLAG, lesson).forEach(flag -> lines.add("lesson flag " + flag));
        }
    }

    /** After 0.4, each command has its own help, printed from the table by which it is parsed. */
    private void addFlagsOfEachHelp() {
        for (String line : List.copyOf(lines)) {
            String command = line.substring("command ".length());
            if (!command.equals("cluster")) {
                for (String flag : find("(?m)(?:^  |\\G, )" + FLAG, java(command, "--help"))) {
                    lines.addAll(List.of("flag " + flag, command + " flag " + flag));
                }
            }
        }
    }

    /** In 0.4, some commands have flags that the others do not know. */
    private void addOwnFlags(String help) {
        for (String command : List.of("drain", "balance", "can-stop")) {
            List<String> flags = find("(?m)^  " + FLAG + ".*  [a-z, ]*" + command + "[a-z, ]*:", help);
            if (!flags.isEmpty()) {
                addAccepted(command + " flag", flags, word -> java(command, word, "?"));
            }
        }
        if (lines.contains("command rebuild-index")) {
            addAccepted("rebuild-index flag", List.of("--execute"), word -> java("rebuild-index", word, "?"));
        }
    }

    /** A word is accepted unless it gets the message of an unknown one. */
    private void addAccepted(String kind, List<String> words, Function<String, String> attempt) {
        // With dashes, the word would be taken for an option of the cluster's commands.
        String unknown = kind.equals("cluster command") ? "nonsense" : UNKNOWN;
        String refusal = attempt.apply(unknown);
        assertThat(refusal).contains(unknown);
        for (String word : words) {
            if (!attempt.apply(word).equals(refusal.replace(unknown, word))) {
                lines.add(kind + " " + word);
            }
        }
    }

    private void addVariables() throws IOException {
        find("\\$\\{((?:HIGHWATER|JAVA)_\\w+)", Files.readString(build.home().resolve("bin/highwater")))
                .forEach(name -> lines.add("variable " + name));
        find("(HIGHWATER_\\w+)", launcher("cluster", "help")).forEach(name -> lines.add("variable " + name));
    }

    private void addApis() {
        Pattern row = Pattern.compile("\\| (\\w+) \\| \\d+ \\| (\\d+)(?:-(\\d+))? ");
        String listener = "";
        for (String line : java("apis").lines().toList()) {
            Matcher api = row.matcher(line);
            if (line.startsWith("## ")) {
                listener = line.contains("controllers") ? "controller" : "broker";
            } else if (api.lookingAt()) {
                int max = Integer.parseInt(Objects.requireNonNullElse(api.group(3), api.group(2)));
                for (int version = Integer.parseInt(api.group(2)); version <= max; version++) {
                    lines.add("api " + listener + " " + api.group(1) + " " + version);
                }
            }
        }
    }

    private static List<String> find(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .distinct()
                .toList();
    }

    private String java(String... arguments) {
        if (build.isCurrent()) {
            CommandRun run = CommandRun.of(arguments);
            return run.out() + run.err();
        }
        return output(build.main(List.of(arguments)));
    }

    /** Up to 0.7, these commands were part of the launcher. */
    private String launcher(String... arguments) {
        return build.isCurrent() ? java(arguments) : output(build.launcher(List.of(arguments)));
    }

    private String output(ProcessBuilder command) {
        Path output = directory.resolve("output");
        command.environment().remove("HIGHWATER_CLUSTER_DIR"); // or `cluster down` would stop the developer's cluster
        try {
            Process process = command.directory(directory.toFile())
                    .redirectOutput(output.toFile())
                    .start();
            try {
                process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
            } finally {
                process.destroyForcibly();
            }
            return Files.readString(output);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
