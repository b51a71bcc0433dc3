package io.highwater.cli;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Reads the kinds of values that several commands have. */
final class Values {
    private Values() {}

    static Path path(String text) throws WrongUsageException {
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw new WrongUsageException("invalid path: " + text);
        }
    }

    /** @param wanted begins the error, such as {@code --wait takes seconds} */
    static int number(String text, String wanted) throws WrongUsageException {
        return number(text, 0, Integer.MAX_VALUE, wanted);
    }

    static int number(String text, int min, int max, String wanted) throws WrongUsageException {
        if (!text.matches("\\d{1,10}") || Long.parseLong(text) < min || Long.parseLong(text) > max) {
            throw new WrongUsageException(wanted + ", not " + text);
        }
        return Integer.parseInt(text);
    }

    static long waitMs(String seconds) throws WrongUsageException {
        return TimeUnit.SECONDS.toMillis(number(seconds, "--wait takes seconds"));
    }

    /** Checks one value of {@code --set}. */
    static String setting(String text) throws WrongUsageException {
        if (text.indexOf('=') < 1) {
            throw new WrongUsageException("--set takes NAME=VALUE, not " + text);
        }
        return text;
    }

    /** Of a name that is set twice, the last value counts. */
    static Map<String, String> settings(Option<String> option) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String text : option.values()) {
            String[] pair = text.split("=", 2);
            settings.put(pair[0].trim(), pair[1].trim());
        }
        return settings;
    }

    /** Of an option that takes a list with commas, and can be repeated. */
    static List<String> items(Option<String> option) {
        return option.values().stream()
                .flatMap(list -> Stream.of(list.split(",", -1)))
                .map(String::strip)
                .toList();
    }
}
