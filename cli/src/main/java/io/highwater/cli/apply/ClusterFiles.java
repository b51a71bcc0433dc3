package io.highwater.cli.apply;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Reads the YAML files of one run into one {@link ClusterFile}. It checks all that can be checked without a cluster, and throws
 * a {@link StartRefusedException} with one line for each mistake.
 */
public final class ClusterFiles {
    /** Of one file. 10,000 topics with 30 settings each take about 11 MiB. */
    public static final int MAX_BYTES = 16 << 20;

    private static final int MAX_FILES = 10_000;
    private static final Pattern YAML = Pattern.compile("(?i).*\\.ya?ml");

    private final ClusterFileParser parser = new ClusterFileParser();
    private final List<String> names = new ArrayList<>();

    /** Adds a file in UTF-8, or all YAML files in a folder and below it, except hidden ones. */
    public ClusterFiles add(Path path) {
        try {
            for (Path file : Files.isDirectory(path) ? filesIn(path) : List.of(path)) {
                try (InputStream in = Files.newInputStream(file)) {
                    add(in, file.toString(), file.resolveSibling(""));
                }
            }
            return this;
        } catch (IOException e) {
            throw unreadable(path.toString(), e);
        }
    }

    /**
     * Adds UTF-8 up to its end.
     *
     * @param folder where the relative paths of passwords begin
     */
    public ClusterFiles add(InputStream in, String name, Path folder) {
        return add(textOf(in, name), name, folder);
    }

    /** Adds a text. The name stands before the line in each message. */
    public ClusterFiles add(String text, String name) {
        return add(text, name, Path.of(""));
    }

    public boolean isEmpty() {
        return names.isEmpty();
    }

    /** Of all that were added. */
    public ClusterFile result() {
        return result(true);
    }

    /** With its {@link DeadRules}: a node must start with the file that has prepared its cluster. */
    public ClusterFile resultForStart() {
        return result(false);
    }

    private ClusterFile result(boolean checksRules) {
        return parser.result(names.size() > 3 ? names.size() + " files" : Phrases.list(names), checksRules);
    }

    private ClusterFiles add(String text, String name, Path folder) {
        names.add(name);
        parser.add(text, name, folder);
        return this;
    }

    private static String textOf(InputStream in, String name) {
        ByteBuffer bytes;
        try {
            bytes = ByteBuffer.wrap(in.readNBytes(MAX_BYTES + 1));
        } catch (IOException e) {
            throw unreadable(name, e);
        }
        if (bytes.limit() > MAX_BYTES) {
            throw Mistakes.only(
                    new FileLine(name, 1), "the file is larger than " + Phrases.size(MAX_BYTES) + "; split it");
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
        } catch (CharacterCodingException e) {
            long breaks = IntStream.range(0, bytes.position())
                    .filter(at -> bytes.get(at) == '\n')
                    .count();
            throw Mistakes.only(
                    new FileLine(name, (int) breaks + 1), "this is not UTF-8; save the file in that encoding");
        }
    }

    /** A link that leads nowhere is among them, so that the rules of its file do not count as removed. */
    private static List<Path> filesIn(Path folder) throws IOException {
        List<Path> found = new ArrayList<>();
        Files.walkFileTree(folder, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes unused) {
                return !directory.equals(folder) && isHidden(directory)
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes unused) {
                if (!isHidden(file) && YAML.matcher(file.toString()).matches()) {
                    found.add(file);
                }
                return found.size() > MAX_FILES ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
            }
        });
        if (found.isEmpty() || found.size() > MAX_FILES) {
            throw new IOException("a folder needs 1 to " + MAX_FILES + " files that end in .yaml or .yml");
        }
        return found.stream().sorted().toList();
    }

    private static boolean isHidden(Path path) {
        return String.valueOf(path.getFileName()).startsWith(".");
    }

    private static StartRefusedException unreadable(String name, IOException e) {
        return new StartRefusedException(Phrases.printable("cannot read " + name + ": " + Reason.of(e)), e);
    }
}
