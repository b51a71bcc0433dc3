package io.highwater.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.Utf8Lines;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LineFormatTest {
    @ParameterizedTest
    @CsvSource({"false,", "false,'\t'", "false,::", "false,' '", "true,"})
    void aLossIsNamedExactlyIfTheLineReadsBackAsAnotherRecord(boolean isJson, String separator) {
        LineFormat format = new LineFormat(isJson, separator);
        List<byte[]> parts = new ArrayList<>(Arrays.asList(null, new byte[] {-1}));
        Stream.of(
                        "", "ü", "a\nb", "a\r", "\r\n", "a\tb", "a::b", "a:", ":a", " ", "\ufeffa", "a\ufeff", "\u2028",
                        "a\0")
                .forEach(text -> parts.add(text.getBytes(UTF_8)));
        for (byte[] key : parts) {
            for (byte[] value : parts) {
                for (int headers = 0; headers < 2; headers++) {
                    var record = new ConsumerRecord<>("t", 0, 0, key, value);
                    if (headers > 0) {
                        record.headers().add("h", value);
                    }

                    assertThat(format.lossOf(record, false) == null)
                            .as("%s %s, %d headers", Arrays.toString(key), Arrays.toString(value), headers)
                            .isEqualTo(readsBack(format, record));
                }
            }
        }
    }

    private static boolean readsBack(LineFormat format, ConsumerRecord<byte[], byte[]> record) {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        format.print(record, 1, LineDecoder.Parts.NONE, new PrintStream(printed, true, UTF_8), false);
        Utf8Lines lines = new Utf8Lines(new ByteArrayInputStream(printed.toByteArray()));
        try {
            String line = lines.next();
            LineRecord read = format.read(line);
            boolean hasOnlyValues = !format.isJson() && format.separator() == null;
            return format.hasRecord(line)
                    && lines.next() == null
                    && Arrays.equals(read.value(), record.value())
                    && (hasOnlyValues
                            || (Arrays.equals(read.key(), record.key())
                                    && read.headers()
                                            .equals(List.of(record.headers().toArray()))));
        } catch (IOException refused) {
            return false;
        }
    }
}
