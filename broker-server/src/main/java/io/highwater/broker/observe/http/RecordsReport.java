package io.highwater.broker.observe.http;

import io.highwater.coordination.history.Phrases;
import io.highwater.storage.validation.RecordPreview;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest records of a partition, as text.
 *
 * @param records the newest first
 * @param error why records are missing; null if none is
 */
public record RecordsReport(List<Shown> records, @Nullable String error) {
    /**
     * One record. Its key and value are null if it has none.
     *
     * @param transactional whether it is of a transaction, which may be open or aborted
     * @param headers the first ones of {@code headerCount}
     */
    public record Shown(
            long offset,
            long timestamp,
            boolean transactional,
            @Nullable Text key,
            @Nullable Text value,
            List<Header> headers,
            int headerCount) {}

    /** One header. */
    public record Header(@Nullable Text key, @Nullable Text value) {}

    /**
     * The beginning of a key or value, as UTF-8. Other bytes appear as {@code \xff}, control characters by their numbers.
     *
     * @param bytes the size of the whole
     */
    public record Text(String text, int bytes, boolean cut) {}

    /** @param read the oldest first */
    static RecordsReport of(List<RecordPreview> read, @Nullable String error) {
        List<Shown> records = new ArrayList<>();
        for (RecordPreview each : read) {
            records.add(
                    0,
                    new Shown(
                            each.offset(),
                            each.timestampMs(),
                            each.isTransactional(),
                            text(each.key()),
                            text(each.value()),
                            each.headers().stream()
                                    .map(header -> new Header(text(header.key()), text(header.value())))
                                    .toList(),
                            each.headerCount()));
        }
        return new RecordsReport(records, error);
    }

    private static @Nullable Text text(RecordPreview.@Nullable Part part) {
        if (part == null) {
            return null;
        }
        ByteBuffer bytes = part.start().duplicate();
        boolean isCut = bytes.remaining() < part.sizeBytes();
        CharBuffer text = CharBuffer.allocate(bytes.remaining() * "\\xff".length());
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        // A character that the cut has split is left out.
        while (decoder.decode(bytes, text, !isCut).isError()) {
            text.put("\\x").put(HexFormat.of().toHexDigits(bytes.get()));
        }
        return new Text(Phrases.printable(text.flip().toString()), part.sizeBytes(), isCut);
    }
}
