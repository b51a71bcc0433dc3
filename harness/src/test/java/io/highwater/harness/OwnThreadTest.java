package io.highwater.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnThreadTest {
    /** Methods that use the common pool unless their last argument is an executor. */
    private static final Pattern CALL = Pattern.compile("\\.(?:runAsync|supplyAsync|completeAsync"
            + "|(?:then(?:Run|Apply|Accept|Compose)|whenComplete|handle|exceptionally(?:Compose)?)Async"
            + "|(delayedExecutor|thenCombineAsync)|parallel|parallelStream)\\(");

    private static final Pattern COMMENT_OR_LITERAL = Pattern.compile("//.*|'\\\\?.'|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"");

    @Test
    void moreTasksThanProcessorsCanWaitForEachOther() {
        int tasks = Runtime.getRuntime().availableProcessors() + 1;
        // Unlike a phaser or a future, a latch does not make the common pool add a thread.
        CountDownLatch started = new CountDownLatch(tasks);

        List<CompletableFuture<Boolean>> results = Stream.generate(() -> OwnThread.supply(() -> meet(started)))
                .limit(tasks)
                .toList();

        assertThat(results).allMatch(CompletableFuture::join);
    }

    @Test
    void noTestRunsATaskOnTheCommonPool() throws IOException {
        List<Path> tests = testSources();
        List<Path> users = new ArrayList<>();
        for (Path test : tests) {
            if (usesCommonPool(Files.readString(test))) {
                users.add(test);
            }
        }

        assertThat(tests).anyMatch(test -> test.startsWith("../itests"));
        assertThat(users).as("tests that should use OwnThread").isEmpty();
        assertThat(Files.readString(Path.of("../pom.xml"))).doesNotContain("ForkJoinPool.common");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    runAsync(() -> send(a, b))         | true
                    runAsync(() -> send(a, b), pool)   | false
                    thenApplyAsync(a -> { f(); }, p)   | false
                    thenApplyAsync(a -> a + "),")      | true
                    delayedExecutor(1, SECONDS)        | true
                    delayedExecutor(1, SECONDS, pool)  | false
                    parallelStream()                   | true
                    commitAsync()                      | false
                    """)
    void aCallWithoutAnExecutorIsFound(String call, boolean isFound) {
        assertThat(usesCommonPool("some." + call)).isEqualTo(isFound);
    }

    private static boolean usesCommonPool(String source) {
        if (Stream.of("Async(", ".parallel", "delayedExecutor(").noneMatch(source::contains)) {
            return false;
        }
        String code = COMMENT_OR_LITERAL.matcher(source).replaceAll("");
        return CALL.matcher(code).results().anyMatch(call -> {
            int withExecutor = call.group(1) != null ? 3 : 2;
            return argumentsFrom(code, call.end()) < withExecutor;
        });
    }

    private static int argumentsFrom(String code, int start) {
        int arguments = 1;
        for (int i = start, depth = 0; depth >= 0; i++) {
            switch (code.charAt(i)) {
                case '(', '{' -> depth++;
                case ')', '}' -> depth--;
                case ',' -> arguments += depth == 0 ? 1 : 0;
                default -> {}
            }
        }
        return arguments;
    }

    private static List<Path> testSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        Files.walkFileTree(Path.of(".."), new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                return directory.getFileName().toString().matches("target|node_modules|main|\\.\\w+")
                        ? FileVisitResult.SKIP_SUBTREE
                        : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".java")) {
                    sources.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return sources;
    }

    private static boolean meet(CountDownLatch started) {
        started.countDown();
        try {
            started.await();
            return true;
        } catch (InterruptedException e) {
            return false;
        }
    }
}
