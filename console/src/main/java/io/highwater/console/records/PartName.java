package io.highwater.console.records;

import io.highwater.storage.validation.RecordPreview;
import io.highwater.storage.validation.RecordPreviews.Field;
import io.highwater.storage.validation.RecordPreviews.Limits;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The key of a record, its value, or the value of one of its headers.
 *
 * @param field null for all parts together, as the log has them
 * @param header its index; -1 for the key and the value
 */
public record PartName(@Nullable Field field, int header) {
    public static final PartName VALUE = new PartName(Field.VALUE, -1);

    private static final String HEADER = "header-";

    /** The reverse of {@link #toString}, for the first 10,000 headers. */
    public static Optional<PartName> parse(String text) {
        if (text.matches(HEADER + "\\d{1,4}")) {
            return Optional.of(new PartName(Field.HEADER, Integer.parseInt(text.substring(HEADER.length()))));
        }
        return Optional.ofNullable(
                switch (text) {
                    case "key" -> new PartName(Field.KEY, -1);
                    case "record" -> new PartName(null, -1);
                    case "value" -> VALUE;
                    default -> null;
                });
    }

    /** Keeps so much of this part, and little of the others. */
    Limits limits(int maxBytes) {
        if (field == null) {
            return new Limits(0, maxBytes, 0, 0, true);
        }
        return new Limits(
                field == Field.KEY ? maxBytes : 0,
                field == Field.VALUE ? maxBytes : 0,
                header + 1,
                field == Field.HEADER ? maxBytes : 0);
    }

    RecordPreview.@Nullable Part in(RecordPreview record) {
        return switch (field == null ? Field.VALUE : field) {
            case KEY -> record.key();
            case VALUE -> record.value();
            case HEADER ->
                header < record.headers().size() ? record.headers().get(header).value() : null;
        };
    }

    /** Such as {@code key} or {@code header-0}. */
    @Override
    public String toString() {
        if (field == null) {
            return "record";
        }
        return field == Field.HEADER ? HEADER + header : field.name().toLowerCase(Locale.ROOT);
    }
}
