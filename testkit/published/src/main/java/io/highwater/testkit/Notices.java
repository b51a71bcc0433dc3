package io.highwater.testkit;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;

/** Lines that the user must see. They do not go to a logger, whose level could hide them. Any thread. */
final class Notices {
    /** Gradle shows only what a test's process writes itself, and hides {@link System#err}. */
    private static final boolean IS_IN_GRADLE = System.getProperty("org.gradle.test.worker") != null;

    private Notices() {}

    static void print(String line) {
        if (IS_IN_GRADLE) {
            new PrintStream(new FileOutputStream(FileDescriptor.err), true, Charset.defaultCharset()).println(line);
        } else {
            System.err.println(line);
        }
    }
}
