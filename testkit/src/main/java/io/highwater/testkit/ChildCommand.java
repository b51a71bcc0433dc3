package io.highwater.testkit;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** The command line of the {@link ChildJvm}. */
final class ChildCommand {
    /** The kit's own classes need no verification, and a test ends before optimised code would pay. */
    private static final List<String> OPTIONS = List.of(
            "-XX:+IgnoreUnrecognizedVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-XX:MetaspaceSize=128m");

    /** Begins the part of {@code bin/jvm.options} that the child does not get. */
    private static final String ONLY_FOR_LAUNCHERS = "# ---- only for the launchers";

    /** System properties of the test that also concern its brokers. */
    private static final Pattern PASSED_ON =
            Pattern.compile("highwater[.]|org[.]apache[.]kafka[.]|(java|jdk)[.]net[.]|org[.]xerial|Zstd");

    /** Their agents and ports are meant for the test. */
    private static final List<String> NOT_INHERITED = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /** The published jar uses the codecs of the project's kafka-clients. */
    private static final List<String> CODECS = List.of("com.github.luben.zstd.Zstd", "org.xerial.snappy.Snappy");

    private ChildCommand() {}

    /** @param directory for all files of the child */
    static ProcessBuilder of(Path directory) throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(sharedOptions());
        command.addAll(OPTIONS);
        // Not in the child's directory: Windows cannot delete a library that is loaded.
        for (String codec : List.of("-Dorg.xerial.snappy.tempdir=", "-DZstdTempFolder=")) {
            command.add(codec + System.getProperty("java.io.tmpdir"));
        }
        for (String name : System.getProperties().stringPropertyNames()) {
            if (PASSED_ON.matcher(name).lookingAt()) {
                command.add("-D" + name + "=" + System.getProperty(name));
            }
        }
        command.addAll(List.of(
                "-Djava.io.tmpdir=" + directory, "-cp", classPath(), ChildMain.class.getName(), directory.toString()));
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().keySet().removeAll(NOT_INHERITED);
        return builder;
    }

    private static List<String> sharedOptions() throws IOException {
        try (InputStream file = Objects.requireNonNull(ChildCommand.class.getResourceAsStream("jvm.options"))) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .takeWhile(line -> !line.startsWith(ONLY_FOR_LAUNCHERS))
                    .filter(line -> line.startsWith("-"))
                    .toList();
        }
    }

    private static String classPath() throws IOException {
        if (!RelocatedClasses.areMoved()) {
            return System.getProperty("java.class.path");
        }
        List<String> jars = new ArrayList<>(List.of(fileOf(ChildMain.class)));
        for (String codec : CODECS) {
            try {
                jars.add(fileOf(Class.forName(codec, false, ChildMain.class.getClassLoader())));
            } catch (ClassNotFoundException excluded) {
                // Then the project's clients cannot use it either.
            }
        }
        return String.join(File.pathSeparator, jars);
    }

    private static String fileOf(Class<?> type) throws IOException {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        try {
            return new File(URI.create(source == null ? "" : String.valueOf(source.getLocation()))).getPath();
        } catch (IllegalArgumentException e) {
            throw new IOException(type.getName() + " is not in a plain file", e);
        }
    }
}
