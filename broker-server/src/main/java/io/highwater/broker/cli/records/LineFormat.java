package io.highwater.broker.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.coordination.history.Phrases;
import java.io.IOException;
import java.io.PrintStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/** How a record stands on a line. */
public enum LineFormat {
    VALUES,
    /** Key, tab and value. An empty key stands for none. */
    KEYS,
    JSON;

    /** A blank line has none, unless it can be a value. */
    boolean hasRecord(String line) {
        return this == VALUES || !line.isBlank() || (this == KEYS && line.contains("\t"));
    }

    /** Fails with what is wrong with the line. */
    LineRecord read(String line) throws IOException {
        return switch (this) {
            case VALUES -> LineRecord.of("", line);
            case KEYS -> {
                int tab = line.indexOf('\t');
                if (tab < 0) {
                    throw new IOException("it has no tab between key and value");
                }
                yield LineRecord.of(line.substring(0, tab), line.substring(tab + 1));
            }
            case JSON -> JsonLines.read(line);
        };
    }

    /** A terminal gets control characters as their numbers, because it would obey them. */
    void print(ConsumerRecord<byte[], byte[]> record, PrintStream out, boolean isTerminal) {
        if (this == KEYS) {
            printPart(record.key(), out, isTerminal);
            out.write('\t');
        }
        boolean inAscii = Shell.RECODES_OUTPUT && !isTerminal;
        printPart(this == JSON ? JsonLines.write(record, inAscii).getBytes(UTF_8) : record.value(), out, isTerminal);
        out.write('\n');
    }

    private static void printPart(byte @Nullable [] part, PrintStream out, boolean isTerminal) {
        if (part == null) {
            return;
        }
        if (isTerminal) {
            out.print(Stream.of(new String(part, UTF_8).split("\t", -1))
                    .map(Phrases::printable)
                    .collect(Collectors.joining("\t")));
        } else {
            out.writeBytes(part);
        }
    }
}
