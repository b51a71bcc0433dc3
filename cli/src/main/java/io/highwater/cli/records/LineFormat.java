package io.highwater.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.storage.system.FileRules;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.io.PrintStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * How a record stands on a line.
 *
 * @param separator between key and value, where an empty key stands for none; null if lines have no key
 */
public record LineFormat(boolean isJson, @Nullable String separator) {
    boolean hasKeys() {
        return isJson || separator != null;
    }

    /** A blank line has none, unless it can be a value. */
    boolean hasRecord(String line) {
        return !line.isBlank() || (!isJson && (separator == null || line.contains(separator)));
    }

    /** Fails with what is wrong with the line. */
    LineRecord read(String line) throws IOException {
        if (separator == null) {
            return isJson ? JsonLines.read(line) : LineRecord.of("", line.getBytes(UTF_8));
        }
        int at = line.indexOf(separator);
        if (at < 0) {
            throw new IOException("it has no " + (separator.equals("\t") ? "tab" : Phrases.quoted(separator))
                    + " between key and value; --separator sets another one");
        }
        return LineRecord.of(
                line.substring(0, at), line.substring(at + separator.length()).getBytes(UTF_8));
    }

    /** What the record's line does not keep, or null. Who asks only for values does not miss keys and headers. */
    @Nullable
    String lossOf(ConsumerRecord<byte[], byte[]> record, boolean isTerminal) {
        if (isJson || record.value() == null) {
            return isJson ? null : "is a tombstone, but is printed as an empty value";
        }
        String key = separator == null || record.key() == null ? "" : JsonLines.text(record.key());
        String value = JsonLines.text(record.value());
        if (key == null || value == null || key.indexOf(0) >= 0 || value.indexOf(0) >= 0) {
            return "has bytes that are no text in UTF-8";
        } else if (isTerminal) {
            return null; // it shows the rest as numbers, and nothing reads it back
        } else if (hasLineEnd(key) || hasLineEnd(value)) {
            return "has a line end, and so becomes several lines";
        } else if ((separator == null ? value : key).startsWith("\ufeff")) {
            return "begins with a byte order mark, which produce drops";
        } else if (separator == null) {
            return null;
        } else if ((key + separator).indexOf(separator) < key.length()) {
            return "has the separator in its key";
        } else if (key.isEmpty() && record.key() != null) {
            return "has an empty key, which is printed like none";
        }
        return record.headers().iterator().hasNext() ? "has headers, which are not printed" : null;
    }

    private static boolean hasLineEnd(String text) {
        return text.indexOf('\n') >= 0 || text.indexOf('\r') >= 0;
    }

    /** A terminal gets control characters as their numbers, because it would obey them. */
    void print(
            ConsumerRecord<byte[], byte[]> record,
            int partitions,
            LineDecoder.Parts decoded,
            PrintStream out,
            boolean isTerminal) {
        if (separator != null) {
            printPart(record.key(), out, isTerminal);
            out.writeBytes(separator.getBytes(UTF_8));
        }
        boolean inAscii = FileRules.OF_WINDOWS && !isTerminal; // elsewhere, grep must find letters as they are
        printPart(
                isJson ? JsonLines.write(record, partitions, decoded, inAscii).getBytes(UTF_8) : record.value(),
                out,
                isTerminal);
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
