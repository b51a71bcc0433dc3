package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.OS;

/** The threads and open files of this process, including sockets. */
final class ProcessResources {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final String CLOSED_MEANWHILE = "";

    private ProcessResources() {}

    /** Names of all live threads, except Awaitility's, and the JDK's common pool while it has no task. */
    static List<String> threads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(Thread::isAlive)
                .map(Thread::getName)
                .filter(name -> !name.startsWith("awaitility"))
                .filter(name -> !name.startsWith("ForkJoinPool.commonPool")
                        || !ForkJoinPool.commonPool().isQuiescent())
                .sorted()
                .toList();
    }

    /** Names of all open files, without jars; empty if the system has no list of them. */
    static List<String> openFiles() {
        if (!OS.LINUX.isCurrentOs()) {
            return List.of();
        }
        List<String> targets = new ArrayList<>();
        try (Stream<Path> descriptors = Files.list(DESCRIPTORS)) {
            for (Path descriptor : (Iterable<Path>) descriptors::iterator) {
                String target = target(descriptor);
                if (!target.equals(CLOSED_MEANWHILE) && !target.endsWith(".jar")) {
                    // Without the numbers of sockets and pipes, which are always different.
                    targets.add(target.replaceFirst("^(socket|pipe):.*", "$1"));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        targets.sort(null);
        return targets;
    }

    /** Waits a short time for threads and files to be closed, then fails with those that were not there before. */
    static void awaitNoneBut(List<String> before, Supplier<List<String>> now) {
        await().atMost(Duration.ofSeconds(10)).untilAsserted(() -> {
            List<String> added = new ArrayList<>(now.get());
            before.forEach(added::remove);
            assertThat(added).isEmpty();
        });
    }

    private static String target(Path descriptor) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (NoSuchFileException e) {
            return CLOSED_MEANWHILE;
        }
    }
}
