import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Builds a clone for {@code bin\highwater.cmd}, as {@code bin/highwater} does. A batch file can neither compare the
 * times of files nor wait for a lock. The first argument is the clone; a second one asks for Kafka's tools too.
 */
final class BuildOnWindows {
    private static final String[] MODULES =
            "scheduling text wire storage replication control-plane coordination tiering broker-server console cli testkit"
                    .split(" ");
    private static final String TOOLS = "console/target/tools";
    private static final String MAVEN = "cmd /d /c .\\mvnw.cmd -B -T 3 -Pquick -am package ";

    public static void main(String[] arguments) throws InterruptedException {
        Path home = Path.of(arguments[0]).toAbsolutePath().normalize();
        Path dist = home.resolve("console/target/dist");
        try {
            boolean wantsTools = arguments.length > 1;
            if (!isFresh(home, dist) || (wantsTools && !hasTools(home))) {
                buildExclusively(home, dist, wantsTools);
            }
        } catch (IOException e) {
            fail("cannot build: " + e);
        }
    }

    private static boolean isFresh(Path home, Path dist) throws IOException {
        long builtMs = dist.resolve("built").toFile().lastModified();
        List<Path> sources = new ArrayList<>(List.of(home.resolve("pom.xml")));
        for (String module : MODULES) {
            sources.addAll(List.of(home.resolve(module + "/pom.xml"), home.resolve(module + "/src/main")));
        }
        for (Path source : sources) {
            try (Stream<Path> newer = Files.find(
                    source,
                    Integer.MAX_VALUE,
                    (file, facts) -> facts.lastModifiedTime().toMillis() > builtMs)) {
                if (newer.findAny().isPresent()) {
                    return false;
                }
            }
        }
        return true;
    }

    private static void buildExclusively(Path home, Path dist, boolean wantsTools)
            throws IOException, InterruptedException {
        Files.createDirectories(dist.getParent());
        Path lockFile = Path.of(dist + ".lock");
        try (FileChannel lock = FileChannel.open(lockFile, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (lock.tryLock() == null) {
                say("waiting for another build");
                lock.lock();
            }
            if (!isFresh(home, dist) && discard(dist)) {
                build(home, dist);
            }
            if (wantsTools && !hasTools(home) && discard(home.resolve(TOOLS))) {
                fetchTools(home);
            }
        }
    }

    /** False while a node has the jars open. The command that stops it must still work. */
    private static boolean discard(Path dist) throws IOException {
        Path old = Path.of(dist + ".old");
        delete(old);
        if (Files.exists(dist) && !dist.toFile().renameTo(old.toFile())) {
            say("the sources have changed, but the old build runs, because it is in use: stop its nodes to build");
            return false;
        }
        delete(old);
        return true;
    }

    private static void build(Path home, Path dist) throws IOException, InterruptedException {
        Path next = Path.of(dist + ".next");
        Path log = Path.of(dist + ".log");
        say("building, because there is no build yet or the sources changed (log: " + log + ")");
        delete(next);
        Files.writeString(
                Files.createDirectory(next).resolve("built"), Instant.now().getEpochSecond() + "\n");
        for (String module : MODULES) {
            delete(home.resolve(module + "/target/unlinted")); // Maven would keep deleted resources
        }
        maven(home, "-Pdist -pl console -pl testkit", log);
        Path lib = Files.move(home.resolve("console/target/unlinted/jars/WEB-INF/lib"), next.resolve("lib"));
        for (String module : List.of("cli", "testkit")) {
            try (DirectoryStream<Path> jars =
                    Files.newDirectoryStream(home.resolve(module + "/target/unlinted"), module + "-*.jar")) {
                for (Path jar : jars) {
                    if (!jar.toString().endsWith("-tests.jar")) {
                        Files.copy(jar, lib.resolve(jar.getFileName()));
                    }
                }
            }
        }
        Files.move(next, dist);
    }

    /** Only a changed pom outdates the libraries of Kafka's tools. */
    private static boolean hasTools(Path home) {
        long builtMs = home.resolve(TOOLS + "/built").toFile().lastModified();
        return Stream.concat(Stream.of(".", "packaging"), Stream.of(MODULES))
                .allMatch(module -> home.resolve(module + "/pom.xml").toFile().lastModified() <= builtMs);
    }

    private static void fetchTools(Path home) throws IOException, InterruptedException {
        Path log = home.resolve(TOOLS + ".log");
        say("fetching Kafka's tools, once (log: " + log + ")");
        Path mark = Files.createFile(Files.createDirectory(home.resolve(TOOLS)).resolve("building"));
        maven(home, "-Ppackaging -Ptools -pl packaging -Dmaven.main.skip", log);
        Files.move(mark, mark.resolveSibling("built"));
    }

    private static void maven(Path home, String options, Path log) throws IOException, InterruptedException {
        Process maven = new ProcessBuilder((MAVEN + options).split(" "))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        maven.getOutputStream().close();
        if (maven.waitFor() != 0) {
            Files.readAllLines(log, StandardCharsets.ISO_8859_1).stream()
                    .filter(line -> line.startsWith("[ERROR]") || line.startsWith("mvnw:"))
                    .limit(20)
                    .forEach(System.err::println);
            fail("the build failed: see " + log);
        }
    }

    private static void delete(Path folder) throws IOException {
        if (Files.exists(folder)) {
            try (Stream<Path> files = Files.walk(folder)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    private static void say(String message) {
        System.err.println("highwater: " + message);
    }

    private static void fail(String message) {
        say(message);
        System.exit(1);
    }
}
