package io.highwater.broker.config;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a {@code server.properties}. Kafka takes its bytes for Latin-1, and editors write UTF-8, so the same file can name two different directories. The reading that finds data counts. Without such a hint it is UTF-8, if the file is valid as that.
 */
public final class SettingsFile {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsFile.class);
    private static final int MAX_BYTES = 16 << 20;

    /** The byte order mark of UTF-8, read as Latin-1. In files that were joined, it can begin any line. */
    private static final Pattern MARK = Pattern.compile("(?m)^\u00ef\u00bb\u00bf");

    private SettingsFile() {}

    /**
     * The settings of the file, overridden by the given ones.
     *
     * @throws InvalidSettingException if both readings find data
     */
    public static Map<String, String> read(Path file, Map<String, String> overrides) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            return read(file.toString(), content, overrides);
        }
    }

    /** The same for a file that has no path, such as a resource. */
    public static Map<String, String> read(String file, InputStream content, Map<String, String> overrides)
            throws IOException {
        String latin1 = MARK.matcher(new String(bytes(content), StandardCharsets.ISO_8859_1))
                .replaceAll("");
        Map<String, String> asLatin1 = parse(latin1, overrides);
        if (StandardCharsets.US_ASCII.newEncoder().canEncode(latin1)) {
            return asLatin1;
        }
        // Line by line: a comment that was added in another encoding must not hide the data.
        Map<String, String> asUtf8 = parse(
                latin1.lines().map(line -> asUtf8(line).orElse(line)).collect(Collectors.joining("\n")), overrides);
        if (asUtf8.equals(asLatin1)) {
            return asUtf8;
        }
        List<String> latin1Data = dataOnlyIn(asLatin1, asUtf8);
        List<String> utf8Data = dataOnlyIn(asUtf8, asLatin1);
        if (!latin1Data.isEmpty() && !utf8Data.isEmpty()) {
            throw new InvalidSettingException(
                    "log.dirs",
                    file + " names " + latin1Data + " in Latin-1, as Kafka reads it, and " + utf8Data
                            + " in UTF-8. Both hold data: move the wrong one away, or write the right name with \\uXXXX escapes");
        }
        boolean isUtf8 =
                !utf8Data.isEmpty() || (latin1Data.isEmpty() && asUtf8(latin1).isPresent());
        LOG.warn(
                "{} is read as {}. This changes {}; \\uXXXX escapes mean the same in both",
                file,
                isUtf8
                        ? "UTF-8, and by Kafka as Latin-1"
                        : "Latin-1, as by Kafka, and not as UTF-8"
                                + (latin1Data.isEmpty() ? "" : ", because the data are in " + latin1Data),
                asUtf8.keySet().stream()
                        .filter(name -> !Objects.equals(asUtf8.get(name), asLatin1.get(name)))
                        .toList());
        return isUtf8 ? asUtf8 : asLatin1;
    }

    /**
     * What a text means as a value in a file. It may have several lines, and a backslash at its end stands for itself.
     *
     * @param name of the setting or variable, for the refusal
     */
    public static String value(String name, String text) {
        String line = text.replace("\r", "").replace("\\\n", "").replace("\n", "\\n");
        int end = line.length();
        while (end > 0 && line.charAt(end - 1) == '\\') {
            end--;
        }
        try {
            return parse("value=" + line + ((line.length() - end) % 2 == 0 ? "" : "\\"), Map.of())
                    .getOrDefault("value", "");
        } catch (IOException e) {
            throw new InvalidSettingException(
                    name, name + " has a malformed \\uXXXX escape: write a backslash as \\\\");
        }
    }

    /** The text of a file with these settings. It is ASCII, so that every encoding reads it alike. */
    public static String write(Map<String, String> settings) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(settings)
                .forEach((name, value) -> text.append(escaped(name).replaceAll("[ =:#!]", "\\\\$0"))
                        .append(value.startsWith(" ") ? "=\\" : "=")
                        .append(escaped(value))
                        .append('\n'));
        return text.toString();
    }

    private static String escaped(String text) {
        StringBuilder escaped = new StringBuilder();
        text.chars().forEach(each -> {
            if (each == '\\' || each == '\n') {
                escaped.append(each == '\n' ? "\\n" : "\\\\");
            } else if (each < ' ' || each > '~') {
                escaped.append("\\u").append(HexFormat.of().toHexDigits((char) each));
            } else {
                escaped.append((char) each);
            }
        });
        return escaped.toString();
    }

    /** UTF-16 is converted to UTF-8. */
    private static byte[] bytes(InputStream content) throws IOException {
        byte[] bytes = content.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new IOException("it has more than " + MAX_BYTES + " bytes");
        }
        return TextEncodings.withoutUtf16(bytes);
    }

    private static Optional<String> asUtf8(String latin1) {
        return TextEncodings.decode(latin1.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private static Map<String, String> parse(String text, Map<String, String> overrides) throws IOException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw new IOException("it is not a properties file: " + e.getMessage() + " Write a backslash as \\\\", e);
        }
        Map<String, String> settings = new TreeMap<>();
        properties.stringPropertyNames().forEach(name -> settings.put(name, properties.getProperty(name)));
        settings.putAll(overrides);
        return settings;
    }

    /** The directories with content that one reading names and the other does not, not even by a link. */
    private static List<String> dataOnlyIn(Map<String, String> one, Map<String, String> other) throws IOException {
        Set<String> only = directories(one);
        only.removeAll(directories(other));
        return only.stream().filter(SettingsFile::hasContent).toList();
    }

    private static Set<String> directories(Map<String, String> settings) throws IOException {
        Set<String> all = new TreeSet<>();
        for (String directory : Listeners.entries(settings.getOrDefault("log.dirs", settings.get("log.dir")))) {
            all.add(new File(directory).getCanonicalPath());
        }
        String metadata = settings.get("metadata.log.dir");
        if (metadata != null) {
            all.add(new File(metadata.trim()).getCanonicalPath());
        }
        return all;
    }

    /** One that cannot be read may have some. */
    private static boolean hasContent(String path) {
        File directory = new File(path);
        String[] names = directory.list((parent, name) -> !name.equals("lost+found"));
        return names == null ? directory.exists() : names.length > 0;
    }
}
