package io.highwater.itests.released;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the last release offers to programs, as far as its user docs show the names. One line for each. */
final class Surface {
    static final String COMMANDS = "commands.txt";
    static final String SIGNATURES = "signatures.txt";
    static final String RUNNING = "running.txt";
    static final String KIT_ROUTES = "kit-routes.txt";
    static final String BACKUPS = "backup-fields.txt";

    private static final Path FOLDER = Path.of("src/test/resources/surface");
    private static final Pattern NOT_FOR_USERS = Pattern.compile("docs/(adr|internals|ARCHITECTURE).*");
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");
    private static final Pattern NAME = Pattern.compile("[\\w.-]*\\w");

    private Surface() {}

    static Set<String> promised(String file) throws IOException {
        return new TreeSet<>(Files.readAllLines(FOLDER.resolve(file)));
    }

    /** Replaces a file with those of the lines that the user docs of a checkout show. */
    static void record(String file, Set<String> lines, Path checkout) throws IOException {
        Set<String> shown = namesInUserDocs(checkout);
        Set<String> kept = new TreeSet<>(lines);
        // A field with its type needs no line without one.
        lines.stream()
                .filter(line -> line.startsWith("field ") && !file.equals(SIGNATURES))
                .forEach(line -> kept.remove(line.substring(0, line.lastIndexOf(' '))));
        kept.removeIf(line -> !shown.containsAll(file.equals(SIGNATURES) ? javaNames(line) : names(line)));
        Files.write(FOLDER.resolve(file), kept);
    }

    /** None for API versions, commands, routes and metrics, which are documented as a whole or by a rule. */
    private static List<String> names(String line) {
        List<String> words = List.of(line.split(" ", -1));
        return switch (words.get(0)) {
            case "setting" -> List.of(words.get(2));
            case "field" -> List.of(line.replaceFirst(".*\\.(\\w+).*", "$1"));
            default -> List.of();
        };
    }

    /** The name of a type, or of a method or field. */
    private static List<String> javaNames(String line) {
        String declaration = line.replaceFirst("(\\(| is ).*", "");
        String name = declaration.substring(declaration.lastIndexOf(' ') + 1);
        if (line.matches("(artefact|property) .*")) {
            return List.of(name);
        }
        List<String> parts = List.of(name.split("[.$]", -1));
        String last = parts.get(parts.size() - 1);
        boolean isMember = line.matches("(method|field) .*");
        return isMember && !name.startsWith("testkit.") ? List.of(parts.get(parts.size() - 2), last) : List.of(last);
    }

    /** The names in code blocks and spans, whole and in their parts between dots. */
    private static Set<String> namesInUserDocs(Path checkout) throws IOException {
        List<Path> pages = new ArrayList<>(List.of(checkout.resolve("README.md")));
        try (Stream<Path> files = Files.walk(checkout.resolve("docs"))) {
            files.filter(file -> file.toString().endsWith(".md"))
                    .filter(file -> !NOT_FOR_USERS
                            .matcher(checkout.relativize(file).toString())
                            .matches())
                    .forEach(pages::add);
        }
        Set<String> names = new TreeSet<>();
        for (Path page : pages) {
            names.addAll(CODE.matcher(Files.readString(page))
                    .results()
                    .flatMap(code -> NAME.matcher(code.group()).results())
                    .map(MatchResult::group)
                    .flatMap(name -> Stream.concat(Stream.of(name), Stream.of(name.split("\\.", -1))))
                    .collect(Collectors.toSet()));
        }
        return names;
    }
}
