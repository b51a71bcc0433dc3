package io.highwater.broker.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the properties file of a node or a client in Latin-1, as Kafka does. A setting that was saved in another encoding
 * is refused, because it would name another directory, password or user than its author sees.
 */
public final class SettingsFile {
    private static final int MAX_BYTES = 16 << 20;

    /** The byte order mark of UTF-8. In files that were joined, it can begin any line. */
    private static final Pattern MARK = Pattern.compile("(?md)(?:^|(?<=\r))\u00ef\u00bb\u00bf");

    /** A byte that Latin-1 has no character for, or a character in UTF-8. */
    private static final Pattern FOREIGN = Pattern.compile("[\u0080-\u009f]|[\u00c2-\u00df][\u00a0-\u00bf]"
            + "|[\u00e0-\u00ef][\u00a0-\u00bf]{2}|[\u00f0-\u00f4][\u00a0-\u00bf]{3}");

    /** No character, so no setting has it. */
    private static final String TAG = "\uffff";

    private SettingsFile() {}

    /** The settings of the file, overridden by the given ones. */
    public static Map<String, String> read(Path file, Map<String, String> overrides) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            return read(content, overrides);
        }
    }

    /** The same for a file that has no path, such as a resource. */
    public static Map<String, String> read(InputStream content, Map<String, String> overrides) throws IOException {
        byte[] bytes = content.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new IOException("it has more than " + MAX_BYTES + " bytes");
        }
        String text = MARK.matcher(new String(bytes, ISO_8859_1)).replaceAll("");
        int zero = text.indexOf(0);
        if (zero >= 0) {
            throw new IOException("line " + text.substring(0, zero + 1).lines().count()
                    + " has a zero byte, as UTF-16 does; save the file as ASCII, Latin-1 or UTF-8");
        }
        Map<String, String> settings = parse(text, overrides);
        if (FOREIGN.matcher(text).find()) {
            refuseForeign(text, overrides);
        }
        return settings;
    }

    /** Puts the number of their line in place of foreign bytes. Those of comments do not survive the parser. */
    private static void refuseForeign(String text, Map<String, String> overrides) throws IOException {
        StringBuilder tagged = new StringBuilder();
        List<String> lines = text.lines().toList();
        for (int at = 0; at < lines.size(); at++) {
            tagged.append(FOREIGN.matcher(lines.get(at)).replaceFirst(TAG + (at + 1) + TAG))
                    .append('\n');
        }
        Pattern number = Pattern.compile(TAG + "(\\d+)" + TAG);
        for (Map.Entry<String, String> setting :
                parse(tagged.toString(), overrides).entrySet()) {
            Matcher found = number.matcher(setting.toString());
            if (found.find()) {
                throw new IOException(
                        "line " + found.group(1) + " has characters in UTF-8 or a code page, but Highwater"
                                + " reads Latin-1, as Kafka does. " + remedy(setting.getKey(), text));
            }
        }
    }

    /** Shows only values that cannot be secrets. */
    private static String remedy(String name, String text) throws IOException {
        if (name.contains(TAG)) {
            return "The name of a setting must be ASCII; look for invisible characters too";
        }
        String ofKafka = parse(text, Map.of()).getOrDefault(name, "");
        String meant =
                parse(new String(text.getBytes(ISO_8859_1), UTF_8), Map.of()).getOrDefault(name, "\ufffd");
        if (!name.matches(".*\\.(dirs?|location|file|path|rack|users|rules)|(client|group)\\.id")
                && !(name.endsWith(".store") && ofKafka.startsWith("file:"))) {
            return "In " + escaped(name) + ", write each as a \\uXXXX escape, such as \\u00fc for u with an umlaut."
                    + " To keep what Kafka has read, escape each byte instead, such as \\u00c3\\u00bc";
        }
        String bytes = escaped(name) + "=" + escaped(ofKafka);
        if (meant.contains("\ufffd")) {
            return "Write them as \\uXXXX escapes. To keep what has been read so far, write " + bytes;
        }
        String letters = escaped(name) + "=" + escaped(meant);
        return name.matches(".*\\.(dirs?|store)")
                ? "Look which of these two has the data, and write that one: " + letters + " or " + bytes
                : "Write " + letters + " or, if the file has been read as Latin-1 so far, " + bytes;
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

    /** A value as a file has it. */
    public static String escaped(String text) {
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
}
