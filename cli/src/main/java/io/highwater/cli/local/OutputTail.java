package io.highwater.cli.local;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The end of a process's log, which usually says why it has ended. */
public final class OutputTail {
    private static final int MAX_BYTES = 64 << 10;
    private static final int PRINTED_LINES = 5;

    private OutputTail() {}

    public static List<String> of(Path log) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(Math.max(0, Files.size(log) - MAX_BYTES));
            return new String(in.readNBytes(MAX_BYTES), ToolRun.CHARSET).lines().toList();
        }
    }

    public static void print(Path log, PrintStream err) throws IOException {
        List<String> lines = of(log);
        lines.subList(Math.max(0, lines.size() - PRINTED_LINES), lines.size()).forEach(err::println);
    }
}
