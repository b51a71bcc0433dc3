package io.highwater.storage.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemErrorTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"de,LANG", "de,LC_MESSAGES", "fr,LC_MESSAGES", "ja,LC_ALL", "ru,LANG", "tr,LANG"})
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the translations of glibc")
    void realErrorsAreRecognizedInEachLanguage(String language, String variable) throws Exception {
        assertThat(kindsIn(language, variable, "--enable-native-access=ALL-UNNAMED"))
                .containsExactly("[DISK_FULL]", "[INPUT_OUTPUT]", "[CONNECTION_REFUSED]", "[]", "[PROCESS_LIMIT]");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs the translations of glibc")
    void withoutNativeAccessTheKitKnowsAFullDiskAndARefusalAndTheJvmDoesNotWarn() throws Exception {
        assertThat(kindsIn("de", "LANG", "-Das.kit=true"))
                .containsExactly("[DISK_FULL]", "[]", "[CONNECTION_REFUSED]", "[]", "[]");
    }

    /** The kinds of each of the {@link Failures}, and an empty text for any other line that their JVM prints. */
    private List<String> kindsIn(String language, String variable, String option) throws Exception {
        Path anyLocale = Path.of("/usr/lib/locale/C.utf8");
        assumeTrue(
                Files.exists(anyLocale) && Files.exists(Path.of("/usr/share/locale", language, "LC_MESSAGES/libc.mo")),
                "needs Debian's package libc-l10n");
        Path locale = Files.createSymbolicLink(directory.resolve(language), anyLocale);
        ProcessBuilder command = new ProcessBuilder(
                "sh",
                "-c",
                "ulimit -n 200 && exec \"$@\"",
                "sh",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                option,
                "-cp",
                copyOfClasses() + ":" + System.getProperty("java.class.path"),
                Failures.class.getName());
        command.redirectErrorStream(true);
        command.environment().keySet().removeIf(name -> name.matches("LANG.*|LC_.*|.*JAVA.*_OPTIONS"));
        command.environment().putAll(Map.of("LOCPATH", directory.toString(), variable, language));

        String printed = new String(command.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        Files.delete(locale);

        assertThat(printed).doesNotContain("No space left");
        return printed.lines()
                .map(line -> line.substring(0, line.indexOf(']') + 1))
                .toList();
    }

    /** With only LC_MESSAGES, a JVM finds no class in a clone whose path has an accent. */
    private Path copyOfClasses() throws Exception {
        String name = SystemError.class.getPackageName().replace('.', '/');
        Path copy = Files.createDirectories(directory.resolve("classes").resolve(name));
        for (Class<?> type : List.of(SystemError.class, Failures.class)) {
            Path root = Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
            try (var files = Files.newDirectoryStream(root.resolve(name), "[A-Z]*.class")) {
                for (Path file : files) {
                    Files.copy(file, copy.resolve(file.getFileName()));
                }
            }
        }
        return directory.resolve("classes");
    }

    @Test
    void aClosedPortRefusesOnThisSystem() {
        assertThat(Failures.of(Failures::connectToClosedPort)).startsWith("[CONNECTION_REFUSED]");
    }

    @Test
    @EnabledOnOs(value = OS.WINDOWS, disabledReason = "only on Windows")
    void aFileThatIsBeingReadIsInUse() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        Closeable reader = new FileInputStream(file.toFile());
        try (reader) {
            assertThat(Failures.of(() -> Files.deleteIfExists(file))).startsWith("[FILE_IN_USE]");
        }
    }

    /** Provokes errors, and prints the kinds and the message of each. */
    static final class Failures {
        private Failures() {}

        public static void main(String[] none) {
            if (Boolean.getBoolean("as.kit")) {
                OperatingSystem.avoidWarningOfJvm();
            }
            System.out.println(of(() -> Files.write(Path.of("/dev/full"), new byte[1])));
            System.out.println(of(() -> Files.readAllBytes(Path.of("/proc/self/mem")))); // address 0 is not mapped
            System.out.println(of(Failures::connectToClosedPort));
            System.out.println(of(() -> Files.readAllBytes(Path.of("/"))));
            System.out.println(of(() -> {
                List<Closeable> open = new ArrayList<>();
                while (open.size() < 1_000) {
                    open.add(new FileInputStream("/dev/null"));
                }
                return open;
            }));
        }

        static Socket connectToClosedPort() throws IOException {
            ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            listener.close();
            return new Socket(listener.getInetAddress(), listener.getLocalPort());
        }

        static String of(Callable<?> failing) {
            try {
                return "no error: " + failing.call();
            } catch (Exception e) {
                return Arrays.stream(SystemError.values())
                                .filter(kind -> kind.causes(e))
                                .toList() + " " + e;
            }
        }
    }
}
