package io.highwater.itests.manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One page of the manual. */
public record ManualPage(Path path, String text) {
    private static final Pattern PART = Pattern.compile("(?ms)^ *```(\\w*)\\n(.*?)^ *```$|^#+ ([^\\n]*)$");

    /** A block of code, and the heading above it. */
    public record Block(String section, String language, String text) {}

    /** By its path from the project's root. */
    public static ManualPage of(String name) {
        try {
            return new ManualPage(Path.of("..", name), Files.readString(Path.of("..", name)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The pages at the root, and those of docs. The decisions are left out, because they also name what was rejected. */
    static List<ManualPage> all() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
            Stream<String> pages = files.filter(file -> !file.startsWith("../docs/adr"))
                    .map(file -> Path.of("..").relativize(file).toString())
                    .filter(name -> name.endsWith(".md"));
            return Stream.concat(Stream.of("README.md", "CONTRIBUTING.md", "SECURITY.md", "grafana/README.md"), pages)
                    .map(ManualPage::of)
                    .toList();
        }
    }

    /** In the order of the page. */
    public List<Block> blocks() {
        List<Block> blocks = new ArrayList<>();
        String section = "";
        for (MatchResult part : PART.matcher(text).results().toList()) {
            if (part.group(3) == null) {
                blocks.add(new Block(section, part.group(1), part.group(2)));
            } else {
                section = part.group(3);
            }
        }
        return blocks;
    }

    /** The first group of each match. */
    Set<String> names(String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toSet());
    }
}
