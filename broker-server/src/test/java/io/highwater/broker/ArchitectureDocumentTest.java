package io.highwater.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** A class that is renamed or removed must not stay in the map of the code, or in its recipes. */
class ArchitectureDocumentTest {
    private static final Path PROJECT = Path.of("..");
    private static final Pattern CODE = Pattern.compile("`[^`\\n]+`");
    private static final Pattern CLASS_NAME = Pattern.compile("[A-Z](?<!\\w.)\\w*[a-z]\\w*");

    /** A link such as {@code [`Class.method`][Class]}, with or without the method. */
    private static final Pattern SOURCE_LINK = Pattern.compile("\\[`\\w+(?:\\.(\\w+))?`]\\[(\\w+)]");

    private static final Pattern LINK_TARGET = Pattern.compile("(?m)^\\[(\\w+)]: (\\S+)$");
    private static final Pattern CLASS_IN_COMMENT = Pattern.compile("\\{@code ([A-Z]\\w*[a-z]\\w*)}");

    private static final Pattern LAYER = Pattern.compile("(?m)^\\| `(\\w+)` \\|");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import io\\.highwater\\.broker\\.([a-z]+)\\.");

    private static final Set<String> NAMES_IN_THE_CODE = new HashSet<>();

    @BeforeAll
    static void readTheCode() throws IOException {
        for (Path file : JavaSources.under("src")) {
            if (!file.endsWith("package-info.java")) {
                NAMES_IN_THE_CODE.addAll(classNames(Files.readString(file)));
            }
        }
    }

    @Test
    void everyClassThatItNamesIsInTheCode() throws IOException {
        String document = Files.readString(PROJECT.resolve("docs/ARCHITECTURE.md"))
                + Files.readString(PROJECT.resolve("docs/internals/recipes.md"))
                + Files.readString(PROJECT.resolve("docs/internals/protocol-extensions.md"))
                + Files.readString(PROJECT.resolve("docs/internals/upgrade-kafka.md"));
        Set<String> named = new TreeSet<>();
        CODE.matcher(document).results().forEach(code -> named.addAll(classNames(code.group())));

        assertThat(named).hasSizeGreaterThan(100).isSubsetOf(NAMES_IN_THE_CODE);
    }

    @Test
    void everyMethodThatItLinksIsDeclaredInThatFile() throws IOException {
        Path page = PROJECT.resolve("docs/ARCHITECTURE.md");
        String document = Files.readString(page);
        Map<String, String> targets = LINK_TARGET
                .matcher(document)
                .results()
                .collect(Collectors.toMap(target -> target.group(1), target -> target.group(2)));
        List<MatchResult> links = SOURCE_LINK.matcher(document).results().toList();

        assertThat(links).isNotEmpty().map(link -> link.group(2)).hasSameElementsAs(targets.keySet());
        for (MatchResult link : links) {
            if (link.group(1) != null) {
                String source =
                        Files.readString(page.resolveSibling(Objects.requireNonNull(targets.get(link.group(2)))));
                assertThat(source)
                        .withFailMessage("%s is not declared", link.group())
                        .containsPattern("(?m)^ {4}\\w[^=(\\n]* " + link.group(1) + "\\(");
            }
        }
    }

    @Test
    void itsLayersAreAllPackagesAndUseOnlyThoseBelowThem() throws IOException {
        String document = Files.readString(PROJECT.resolve("docs/ARCHITECTURE.md"));
        List<String> layers = LAYER.matcher(
                        document.substring(document.indexOf("| Layer |"), document.indexOf("## Invariants")))
                .results()
                .map(row -> row.group(1))
                .toList();
        Path root = Path.of("src/main/java/io/highwater/broker");
        assertThat(root.toFile().list((folder, name) -> !name.endsWith(".java")))
                .containsExactlyInAnyOrderElementsOf(layers);

        for (String layer : layers) {
            try (Stream<Path> files = Files.walk(root.resolve(layer))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertThat(IMPORT.matcher(Files.readString(file)).results().map(found -> found.group(1)))
                            .as("the layers that %s uses", file)
                            .isSubsetOf(layers.subList(layers.indexOf(layer), layers.size()));
                }
            }
        }
    }

    @Test
    void everyClassThatAPackageCommentNamesIsInTheCode() throws IOException {
        Set<String> named = new TreeSet<>();
        for (Path file : JavaSources.under("src/main")) {
            if (file.endsWith("package-info.java")) {
                CLASS_IN_COMMENT.matcher(Files.readString(file)).results().forEach(code -> named.add(code.group(1)));
            }
        }

        assertThat(named).isNotEmpty().isSubsetOf(NAMES_IN_THE_CODE);
    }

    private static List<String> classNames(String text) {
        return CLASS_NAME.matcher(text).results().map(MatchResult::group).toList();
    }
}
