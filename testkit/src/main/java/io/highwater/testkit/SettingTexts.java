package io.highwater.testkit;

import io.highwater.broker.config.SettingsFile;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the settings that a {@link HighwaterCluster} names. */
final class SettingTexts {
    private static final Pattern PAIR = Pattern.compile("\\s*([^\\s:=#!]+)\\s*=\\s*(.*)", Pattern.DOTALL);

    /** Unlike the first word in a line of a certificate, or of a login module's configuration. */
    private static final Pattern NAME = Pattern.compile("listeners|port|listener\\.name\\..+|[a-z]+(\\.[a-z0-9_-]+)+");

    /** One that neither continues a line nor escapes a separator, as in a path or a regular expression. */
    private static final Pattern PLAIN_BACKSLASH = Pattern.compile("\\\\(?![\r\n:= ])");

    private static final String CLASS_PATH = "classpath:";

    private SettingTexts() {}

    /**
     * Lines of a properties file, as Spring reads them. But a single {@code name=value} keeps backslashes and line breaks
     * that such a file would lose, for example those of a certificate.
     */
    static Map<String, String> parse(String text) {
        if (text.matches("\\s*([^\\s:=#!]+\\s*|=.*)")) {
            throw new IllegalArgumentException("a setting must be name=value, not '" + text + "'");
        }
        Matcher pair = PAIR.matcher(text);
        if (!pair.matches()) {
            return asLines(text);
        }
        Set<String> names = asLines(text.replace("\\u", "")).keySet(); // a path may look like a wrong escape
        boolean isOneValue = names.size() == 1
                ? PLAIN_BACKSLASH.matcher(text).find()
                : names.stream()
                        .anyMatch(name -> !name.equals(pair.group(1))
                                && !NAME.matcher(name).matches());
        return isOneValue ? Map.of(pair.group(1), pair.group(2)) : asLines(text);
    }

    private static Map<String, String> asLines(String text) {
        Properties lines = new Properties();
        try {
            lines.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return asMap(lines);
    }

    /** @param location a URL, or a resource with or without {@code classpath:} */
    static Map<String, String> read(String location) {
        try (InputStream file = open(location)) {
            return SettingsFile.read(file, Map.of());
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("cannot read the settings in " + location + ": " + e.getMessage(), e);
        }
    }

    /** @param location as for {@link #read} */
    static InputStream open(String location) throws IOException {
        if (!location.startsWith(CLASS_PATH) && location.contains(":")) {
            return URI.create(location.replace(" ", "%20").replace(File.separatorChar, '/'))
                    .toURL()
                    .openStream();
        }
        InputStream resource = Thread.currentThread()
                .getContextClassLoader()
                .getResourceAsStream(location.replaceFirst("^(" + CLASS_PATH + ")?/?", ""));
        if (resource == null) {
            throw new IOException("it is not on the class path");
        }
        return resource;
    }

    private static Map<String, String> asMap(Properties lines) {
        Map<String, String> settings = new TreeMap<>();
        lines.stringPropertyNames().forEach(name -> settings.put(name, lines.getProperty(name)));
        return settings;
    }
}
