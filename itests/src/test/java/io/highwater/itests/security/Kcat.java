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
        Matcher version = LIBRDKAFKA.matcher(run("", List.of("-V")));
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
        return run("a record", arguments(servers, access, topic, "-P"));
    }

    /** Reads the first record and returns what is printed. */
    static String read(String servers, Access access, String topic) {
        return run("", arguments(servers, access, topic, "-C", "-o", "beginning", "-c", "1", "-q"));
    }

    private static List<String> arguments(String servers, Access access, String topic, String... more) {
        List<String> all = new ArrayList<>(List.of("-b", servers, "-t", topic, "-p", "0"));
        access.librdkafkaSettings().forEach(one -> all.addAll(List.of("-X", one)));
        all.addAll(List.of(more));
        return all;
    }

    /** Returns what is printed. */
    public static String run(String input, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("kcat"));
        command.addAll(arguments);
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            }
            return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
