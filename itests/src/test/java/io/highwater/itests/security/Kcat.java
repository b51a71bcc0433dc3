package io.highwater.itests.security;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The command kcat, which is librdkafka. */
public final class Kcat {
    private static final Pattern LIBRDKAFKA = Pattern.compile("librdkafka (\\d+)\\.(\\d+)\\.(\\d+)");

    /** The file of a newer librdkafka than that of kcat, for SCRAM. All else uses the one that the system has. */
    private static final String NEW_LIBRARY = System.getenv().getOrDefault("NEW_LIBRDKAFKA", "");

    private Kcat() {}

    public static boolean isInstalled() {
        try {
            return !run("", List.of("-V")).isEmpty();
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** Up to 2.6.0, librdkafka sends a wrong nonce, which Kafka refuses since 4.0. */
    static boolean hasRightScram() {
        Matcher version = LIBRDKAFKA.matcher(run("", List.of("-V"), true));
        if (!version.find()) {
            return false;
        }
        int number = 0;
        for (int part = 1; part <= 3; part++) {
            number = 1_000 * number + Integer.parseInt(version.group(part));
        }
        return number >= 2_006_001;
    }

    /** Writes a record and returns what is printed. */
    static String write(String servers, Access access, String topic) {
        return run("a record", arguments(servers, access, topic, "-P"), isScram(access));
    }

    /** Reads the first record and returns what is printed. */
    static String read(String servers, Access access, String topic) {
        return run("", arguments(servers, access, topic, "-C", "-o", "beginning", "-c", "1", "-q"), isScram(access));
    }

    static boolean isScram(Access access) {
        return access.mechanism().startsWith("SCRAM");
    }

    private static List<String> arguments(String servers, Access access, String topic, String... more) {
        List<String> all = new ArrayList<>(List.of("-b", servers, "-t", topic, "-p", "0"));
        all.addAll(List.of("-X", "log_level=5")); // newer versions note their id for telemetry
        access.librdkafkaSettings().forEach(one -> all.addAll(List.of("-X", one)));
        all.addAll(List.of(more));
        return all;
    }

    /** Returns what is printed. */
    public static String run(String input, List<String> arguments) {
        return run(input, arguments, false);
    }

    private static String run(String input, List<String> arguments, boolean needsNewLibrary) {
        ProcessBuilder command = new ProcessBuilder("kcat").redirectErrorStream(true);
        command.command().addAll(arguments);
        if (needsNewLibrary && !NEW_LIBRARY.isEmpty()) {
            command.environment().put("LD_PRELOAD", NEW_LIBRARY);
        }
        try {
            Process process = command.start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            }
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
