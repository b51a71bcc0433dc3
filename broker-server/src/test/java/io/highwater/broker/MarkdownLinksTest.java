package io.highwater.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Relative links in Markdown files lead to a file, and their anchors to a heading. */
class MarkdownLinksTest {
    private static final Path PROJECT = Path.of("..");
    private static final Pattern NOT_SOURCES =
            Pattern.compile("\\..*|target|build|node_modules|highwater-(data|cluster)");
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ +(.*)$");

    /** The target of {@code [text](target)} or {@code [label]: target}, unless it has a scheme. */
    private static final Pattern RELATIVE_LINK = Pattern.compile("(?m)(?:]\\(|^\\[[^]]+]: +)(?![a-z]+:)([^)\\s]+)");

    @Test
    void allLinksOfTheProjectResolve() throws IOException {
        List<Path> pages = pagesUnder(PROJECT);

        assertThat(pages).contains(PROJECT.resolve("README.md"), PROJECT.resolve("docs/ARCHITECTURE.md"));
        for (Path page : pages) {
            assertThat(brokenLinks(page)).as("broken links in %s", page).isEmpty();
        }
    }

    @Test
    void missingFilesAndHeadingsAreFound(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("other.md"), "# Kafka's `log.dirs`\n## Twice\n## Twice\n");
        Path page = Files.writeString(directory.resolve("page.md"), """
                # Top
                [a](#top) [b](other.md#kafkas-logdirs) [c](other.md#twice-1) [d](https://example.org) `[e](code)`
                ```bash
                # comment
                ```
                ![f](gone.png) [two
                lines](other.md#top) [g](#comment)

                [label]: gone.md
                """);

        assertThat(brokenLinks(page)).containsExactly("gone.png", "other.md#top", "#comment", "gone.md");
    }

    private static List<Path> pagesUnder(Path directory) throws IOException {
        List<Path> pages = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
            for (Path entry : entries) {
                String name = entry.getFileName().toString();
                if (name.endsWith(".md")) {
                    pages.add(entry);
                } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
                        && !NOT_SOURCES.matcher(name).matches()) {
                    pages.addAll(pagesUnder(entry));
                }
            }
        }
        return pages;
    }

    private static List<String> brokenLinks(Path page) throws IOException {
        List<String> broken = new ArrayList<>();
        Matcher link =
                RELATIVE_LINK.matcher(CODE_SPAN.matcher(withoutCodeBlocks(page)).replaceAll(""));
        while (link.find()) {
            String[] parts = link.group(1).split("#", 2);
            Path file = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
            boolean resolves = parts.length == 1
                    ? Files.exists(file)
                    : Files.isRegularFile(file) && anchors(file).contains(parts[1]);
            if (!resolves) {
                broken.add(link.group(1));
            }
        }
        return broken;
    }

    /** As GitHub makes them: lower case, no punctuation, dashes for spaces, and a number for a repeated heading. */
    private static Set<String> anchors(Path page) throws IOException {
        Set<String> anchors = new HashSet<>();
        Matcher heading = HEADING.matcher(withoutCodeBlocks(page));
        while (heading.find()) {
            String name = heading.group(1)
                    .strip()
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("(?U)[^\\w -]", "")
                    .replace(' ', '-');
            String anchor = name;
            for (int repeat = 1; !anchors.add(anchor); repeat++) {
                anchor = name + "-" + repeat;
            }
        }
        return anchors;
    }

    private static String withoutCodeBlocks(Path page) throws IOException {
        return CODE_BLOCK.matcher(Files.readString(page)).replaceAll("");
    }
}
