package io.highwater.itests.released;

import io.highwater.itests.rig.ShortLivedJvm;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A built Highwater: this one, or a release.
 *
 * @param home its checkout
 * @param classPath has its broker, console and test kit
 */
record Build(Path home, List<Path> classPath) {
    /** So that the metrics of collections appear soon. */
    static final String SMALL_FIRST_HEAP = "-Xms8m";

    static Build current() {
        return new Build(
                Path.of("..").toAbsolutePath(),
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(entry -> Path.of(entry).toAbsolutePath())
                        .toList());
    }

    /** A checkout after {@code bin/highwater version} and the compilation of its test kit. */
    static Build at(Path home) throws IOException {
        Path module = home.resolve(Files.exists(home.resolve("console")) ? "console" : "broker-server");
        try (Stream<Path> jars = Files.list(module.resolve("target/dist/lib"))) {
            List<Path> classPath = new ArrayList<>(jars.sorted().toList());
            classPath.add(home.resolve("testkit/target/classes").toRealPath());
            current().classPath.stream()
                    .filter(entry -> entry.getFileName().toString().startsWith("junit-"))
                    .forEach(classPath::add);
            return new Build(home, classPath);
        }
    }

    /** Whether the test's JVM can run it. */
    boolean isCurrent() {
        return equals(current());
    }

    /** The main class with these arguments. */
    ProcessBuilder main(List<String> arguments) {
        return java(classPath, "io.highwater.broker.boot.HighwaterMain", arguments);
    }

    /** A main class of these tests, with the classes of this build. */
    ProcessBuilder test(Class<?> main, List<String> arguments) throws URISyntaxException {
        List<Path> withTests = new ArrayList<>(classPath);
        withTests.add(
                Path.of(main.getProtectionDomain().getCodeSource().getLocation().toURI()));
        return java(withTests, main.getName(), arguments);
    }

    static String joined(List<Path> classPath) {
        return classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }

    private static ProcessBuilder java(List<Path> classPath, String main, List<String> arguments) {
        List<String> command = ShortLivedJvm.command(joined(classPath), SMALL_FIRST_HEAP, "-Xmx512m", main);
        command.addAll(arguments);
        return new ProcessBuilder(command).redirectErrorStream(true);
    }

    /** {@code bin/highwater} with these arguments. */
    ProcessBuilder launcher(List<String> arguments) {
        List<String> command =
                new ArrayList<>(List.of("bash", home.resolve("bin/highwater").toString()));
        command.addAll(arguments);
        return new ProcessBuilder(command).redirectErrorStream(true);
    }
}
