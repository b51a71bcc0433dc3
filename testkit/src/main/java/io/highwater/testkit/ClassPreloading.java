package io.highwater.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Loads and verifies a list of classes on other threads, once in a JVM. That is most of the work of a first start, whose
 * steps would do it one after the other. No class is initialised, so no code of theirs runs. Any thread.
 */
final class ClassPreloading {
    /** What a broker loads until it serves. */
    static final ClassPreloading START = new ClassPreloading("classes-of-start.txt", 4);

    /** What it loads for its first producer and group, while the test loads these clients. */
    static final ClassPreloading FIRST_RECORD = new ClassPreloading("classes-of-first-record.txt", 1);

    private final String resource;
    private final int maxThreads;
    private final AtomicBoolean hasBegun = new AtomicBoolean();

    private ClassPreloading(String resource, int maxThreads) {
        this.resource = resource;
        this.maxThreads = maxThreads;
    }

    /** Returns at once. */
    void begin() {
        if (!hasBegun.getAndSet(true)) {
            FirstStart.aside(this::loadAll);
        }
    }

    String resource() {
        return resource;
    }

    /** Each line of the list has a package, and then classes of it. */
    List<String> names() {
        try (InputStream list = Objects.requireNonNull(ClassPreloading.class.getResourceAsStream(resource), resource)) {
            List<String> names = new ArrayList<>();
            for (String line : new String(list.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                if (line.startsWith("#")) {
                    continue;
                }
                String[] words = line.strip().split(" ", -1);
                String prefix = RelocatedClasses.ofPackage(words[0]) + ".";
                for (int i = 1; i < words.length; i++) {
                    names.add(prefix.concat(words[i]));
                }
            }
            return names;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void loadAll() {
        Queue<String> left = new ConcurrentLinkedQueue<>(names());
        for (int i = 1; i < Math.min(maxThreads, Runtime.getRuntime().availableProcessors()); i++) {
            FirstStart.aside(() -> load(left));
        }
        load(left);
    }

    private static void load(Queue<String> left) {
        for (String name = left.poll(); name != null; name = left.poll()) {
            try {
                // Reflection links a class, which verifies it.
                var unused = Class.forName(name, false, ClassPreloading.class.getClassLoader())
                        .getFields();
            } catch (ClassNotFoundException | LinkageError e) {
                // Of another JDK or system. Code that needs the class gets the error itself.
            }
        }
    }
}
