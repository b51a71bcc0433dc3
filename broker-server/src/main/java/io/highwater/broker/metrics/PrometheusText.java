package io.highwater.broker.metrics;

import io.highwater.broker.inspection.ReplicaState;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes series in Prometheus' text format 0.0.4, family by family, into one buffer that is handed on whenever it is
 * full: however many there are, writing them leaves hardly any garbage. Not thread-safe; one for each scrape. Hot, in
 * that a broker may have half a million series.
 */
final class PrometheusText extends SeriesWriter {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final int DIGITS_OF_LONG = 20;
    private static final int MAX_COPIED_LABELS = 4;
    private static final double WHOLE_BELOW = 1e15;

    private static final byte[] PARTITION_LABEL = ",partition=\"".getBytes(StandardCharsets.US_ASCII);

    private final Sink sink;
    private final LabelValues labelValues = new LabelValues();
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private final byte[] digits = new byte[DIGITS_OF_LONG];
    private final String[] topicLabel = {"topic", ""};
    private int used;
    private String family = "";

    // Consecutive lines mostly begin alike, so a line copies its beginning from the last one, if that is in the buffer.
    /** Where the last line begins in the buffer; negative if it cannot be copied. */
    private int lastLineAt = -1;

    private String lastSuffix = "";

    /** The first labels of the last line, as names and values. */
    private final @Nullable String[] lastLabels = new String[2 * MAX_COPIED_LABELS];

    /** For each of them, the length of the line up to its end. */
    private final int[] lastEnds = new int[MAX_COPIED_LABELS];

    /** How many of them there are. */
    private int lastCount;

    /** @param replicas as this scrape has found them */
    PrometheusText(Dialects dialects, Collection<ReplicaState> replicas, Sink sink) {
        super(dialects, replicas);
        this.sink = sink;
    }

    @Override
    void keep(long bytes) {
        sink.keep(bytes);
    }

    @Override
    public SeriesWriter family(String name, String type, String help) {
        family = name;
        lastLineAt = -1;
        ascii("# HELP ").ascii(name).put(' ').text(help, false).put('\n');
        ascii("# TYPE ").ascii(name).put(' ').ascii(type).put('\n');
        return this;
    }

    @Override
    public SeriesWriter part(String suffix, long value, String... labels) {
        return labelled(suffix, labels).number(value);
    }

    @Override
    public SeriesWriter part(String suffix, double value, String... labels) {
        return labelled(suffix, labels).number(value);
    }

    @Override
    public SeriesWriter partition(String topic, int partition, long value) {
        return partitionLabels(topic, partition).put('"').put('}').put(' ').number(value);
    }

    @Override
    public SeriesWriter partition(String topic, int partition, String label, int labelValue, long value) {
        return partitionLabels(topic, partition, label, labelValue).number(value);
    }

    @Override
    public SeriesWriter partition(String topic, int partition, String label, int labelValue, double value) {
        return partitionLabels(topic, partition, label, labelValue).number(value);
    }

    /** Text that is encoded already. */
    PrometheusText verbatim(byte[] text) {
        for (int from = 0; from < text.length; ) {
            int length = Math.min(room(), text.length - from);
            System.arraycopy(text, from, buffer, used, length);
            used += length;
            from += length;
        }
        return this;
    }

    /** Hands on what is left. */
    void end() {
        if (used > 0) {
            sink.take(buffer, used);
            used = 0;
            lastLineAt = -1;
        }
    }

    private PrometheusText partitionLabels(String topic, int partition) {
        topicLabel[1] = topic;
        return beginLine("", topicLabel).verbatim(PARTITION_LABEL).decimal(partition);
    }

    private PrometheusText partitionLabels(String topic, int partition, String label, int labelValue) {
        return partitionLabels(topic, partition)
                .ascii("\",")
                .ascii(label)
                .ascii("=\"")
                .decimal(labelValue)
                .ascii("\"} ");
    }

    private PrometheusText labelled(String suffix, String... labels) {
        return beginLine(suffix, labels).put('}', labels.length > 0).put(' ');
    }

    /** Writes the name and the labels, without the closing brace. */
    private PrometheusText beginLine(String suffix, String[] labels) {
        int copied = copyBeginning(suffix, labels);
        if (copied == 0) {
            lastLineAt = used;
            lastSuffix = suffix;
            ascii(family).ascii(suffix);
        }
        lastCount = Math.min(labels.length / 2, MAX_COPIED_LABELS);
        for (int i = copied; i < labels.length / 2; i++) {
            put(i == 0 ? '{' : ',').label(labels[2 * i], labels[2 * i + 1]);
            if (i < lastCount) {
                lastLabels[2 * i] = labels[2 * i];
                lastLabels[2 * i + 1] = labels[2 * i + 1];
                lastEnds[i] = used - lastLineAt;
            }
        }
        return this;
    }

    /** Copies the name and the labels that the last line has too. Returns their number; at 0, nothing was copied. */
    private int copyBeginning(String suffix, String[] labels) {
        int most = lastLineAt >= 0 && suffix.equals(lastSuffix) ? Math.min(lastCount, labels.length / 2) : 0;
        int same = 0;
        while (same < most
                && labels[2 * same].equals(lastLabels[2 * same])
                && labels[2 * same + 1].equals(lastLabels[2 * same + 1])) {
            same++;
        }
        if (same == 0 || lastEnds[same - 1] > buffer.length - used) {
            return 0;
        }
        System.arraycopy(buffer, lastLineAt, buffer, used, lastEnds[same - 1]);
        lastLineAt = used;
        used += lastEnds[same - 1];
        return same;
    }

    private void label(String label, String value) {
        List<String> names = dialects().labelNames(label);
        for (int i = 0; i < names.size(); i++) { // for each of very many series: no iterator
            put(',', i > 0)
                    .ascii(names.get(i))
                    .put('=')
                    .put('"')
                    .text(labelValues.of(value), true)
                    .put('"');
        }
    }

    private PrometheusText number(long value) {
        return decimal(value).put('\n');
    }

    private PrometheusText number(double value) {
        if (value == Math.rint(value) && Math.abs(value) < WHOLE_BELOW) {
            return number((long) value);
        }
        return ascii(Double.isInfinite(value) ? (value > 0 ? "+Inf" : "-Inf") : Double.toString(value))
                .put('\n');
    }

    private PrometheusText decimal(long value) {
        if (value == Long.MIN_VALUE) {
            return ascii(Long.toString(value));
        }
        put('-', value < 0);
        long rest = Math.abs(value);
        int at = digits.length;
        do {
            digits[--at] = (byte) ('0' + rest % 10);
            rest /= 10;
        } while (rest > 0);
        int length = digits.length - at;
        if (room() < length) {
            end();
        }
        System.arraycopy(digits, at, buffer, used, length);
        used += length;
        return this;
    }

    @SuppressWarnings("deprecation") // it copies the low byte of each character, which is right for ASCII
    private PrometheusText ascii(String value) {
        for (int from = 0; from < value.length(); ) {
            int length = Math.min(room(), value.length() - from);
            value.getBytes(from, from + length, buffer, used);
            used += length;
            from += length;
        }
        return this;
    }

    /** @param quoted whether it stands between quotes */
    private PrometheusText text(String value, boolean quoted) {
        if (isPlain(value)) {
            return ascii(value);
        }
        for (byte each : value.getBytes(StandardCharsets.UTF_8)) {
            escaped(each, quoted);
        }
        return this;
    }

    private static boolean isPlain(String value) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (c >= 0x80 || c == '\\' || c == '\n' || c == '"') {
                return false;
            }
        }
        return true;
    }

    private void escaped(byte c, boolean quoted) {
        if (c == '\\') {
            ascii("\\\\");
        } else if (c == '\n') {
            ascii("\\n");
        } else if (c == '"' && quoted) {
            ascii("\\\"");
        } else {
            put((char) (c & 0xff));
        }
    }

    private PrometheusText put(char c, boolean wanted) {
        return wanted ? put(c) : this;
    }

    private PrometheusText put(char c) {
        if (used == buffer.length) {
            end();
        }
        buffer[used++] = (byte) c;
        return this;
    }

    /** Bytes that fit into the buffer, at least one. */
    private int room() {
        if (used == buffer.length) {
            end();
        }
        return buffer.length - used;
    }
}
