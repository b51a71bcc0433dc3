package io.highwater.cli.local;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A short program that has run to its end. An interrupt does not cut it short. */
record ToolRun(boolean succeeded, String output) {
    static final Charset CHARSET = Charset.forName(System.getProperty("native.encoding"));

    private static final long MAX_MINUTES = 10;

    /** The input must fit into a pipe. */
    static ToolRun of(ProcessBuilder command, String input) throws IOException {
        Process process = command.start();
        Runnable cancelKill = Clock.SYSTEM.after(TimeUnit.MINUTES.toMillis(MAX_MINUTES), process::destroyForcibly);
        try (OutputStream in = process.getOutputStream()) {
            if (!input.isEmpty()) {
                in.write(input.getBytes(CHARSET));
            }
        }
        try (InputStream out = process.getInputStream()) {
            String output = new String(out.readAllBytes(), CHARSET);
            return new ToolRun(Threads.awaitExit(process) == 0, output);
        } finally {
            cancelKill.run();
        }
    }

    /** The path of a program of this JDK. */
    static String ofJdk(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }
}
