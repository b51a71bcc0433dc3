package io.highwater.text;

import static java.time.temporal.ChronoField.NANO_OF_SECOND;

import java.text.ParsePosition;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads a point in time in the forms that the manual lists. It refuses what can mean two things, and says why. Pure.
 *
 * @param zone of a time that names none; null to refuse such a time
 */
public record TimeReader(@Nullable ZoneId zone, Instant now) {
    private static final int MAX_CHARS = 100;
    private static final String EXAMPLE = "2026-12-29 14:00:00+01:00";

    private static final Pattern AGO =
            Pattern.compile("(?i)(\\d{1,9}) ?([smhdw]|(?:sec|second|min|minute|hour|day|week)s?) ago");

    /** All before the zone. The space after am keeps it apart from America. */
    private static final DateTimeFormatter LOCAL = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .appendPattern("[uuuuMMdd'T'HHmmss][uuuu-M-d][d.M.uuuu][EEE[,] d MMM uuuu][EEE MMM d uuuu]")
            .appendPattern("['today']['yesterday']['T'][ ][h:mm[:ss] a ][H:mm[:ss[")
            .appendFraction(NANO_OF_SECOND, 1, 9, true)
            .toFormatter(Locale.US)
            .withResolverStyle(ResolverStyle.STRICT);

    /**
     * The beginning of a span of time. A date alone means its first moment.
     *
     * @throws DateTimeException whose message completes a sentence that begins with the text
     */
    public Instant begin(String text) {
        return read(text, true).truncatedTo(ChronoUnit.MILLIS);
    }

    /** The same for the end of a span. A date alone is refused, because it may or may not include its day. */
    public Instant end(String text) {
        return read(text, false).truncatedTo(ChronoUnit.MILLIS);
    }

    private Instant read(String typed, boolean isBegin) {
        if (typed.length() > MAX_CHARS) {
            throw unreadable();
        }
        String text = typed.replaceAll("[\\h\\s]+", " ").strip();
        if (text.equalsIgnoreCase("now")) {
            return now;
        }
        Matcher ago = AGO.matcher(text);
        if (ago.matches()) {
            long count = Long.parseLong(ago.group(1));
            return switch (Character.toLowerCase(ago.group(2).charAt(0))) {
                case 's' -> now.minusSeconds(count);
                case 'm' -> now.minus(count, ChronoUnit.MINUTES);
                case 'h' -> now.minus(count, ChronoUnit.HOURS);
                case 'd' -> now.minus(count, ChronoUnit.DAYS);
                default -> now.minus(7 * count, ChronoUnit.DAYS);
            };
        }
        if (text.matches("\\d+")) {
            return since1970(text);
        }
        return ofCalendar(
                text.replaceFirst("^\\[(.*)]$", "$1")
                        .replaceFirst("(:\\d\\d),(\\d)", "$1.$2") // the fraction in a log
                        .replaceFirst("^(\\w{3} \\w+ \\w+)( .*)( \\d{4})$", "$1$3$2") // date puts the year last
                        .replaceFirst("([-+]\\d{4}) \\(?[A-Z]{2,5}\\)?$", "$1") // Go and mail add a name
                        .replaceFirst("Z-[\\da-f]{8}$", "Z"), // the tag in the id of a backup
                isBegin);
    }

    /** The number of digits tells the unit for all times from 2001 to 2286. */
    private static Instant since1970(String digits) {
        return switch (digits.length()) {
            case 10 -> Instant.ofEpochSecond(Long.parseLong(digits));
            case 13 -> Instant.ofEpochMilli(Long.parseLong(digits));
            default ->
                throw new DateTimeException("is a number whose unit is not clear: seconds since 1970 have 10 digits,"
                        + " and milliseconds 13. Or write a time such as " + EXAMPLE);
        };
    }

    private Instant ofCalendar(String text, boolean isBegin) {
        if (text.matches("\\d\\d?/\\d\\d?/.*")) {
            throw new DateTimeException(
                    "has slashes, which leave open which number is the month: write the date as 2026-12-29");
        }
        ParsePosition end = new ParsePosition(0);
        TemporalAccessor local;
        try {
            local = LOCAL.parse(text + " ", end);
        } catch (DateTimeException e) {
            throw new DateTimeException("has a wrong weekday, or a date or a time of day that does not exist", e);
        }
        LocalDate date = local.query(TemporalQueries.localDate());
        LocalTime time = local.query(TemporalQueries.localTime());
        if (date == null && !text.matches("(?i)(today|yesterday)\\b.*")) {
            throw time == null
                    ? unreadable()
                    : new DateTimeException("has no date: add one such as 2026-12-29, today or yesterday");
        }
        String rest = (text + " ").substring(end.getIndex()).strip();
        if (!rest.matches("([-+A-Za-z]\\S*)?")) {
            throw unreadable();
        }
        if (time == null && !isBegin) {
            throw new DateTimeException(
                    "has no time of day, so it is not clear whether that day is included: add one, as in " + EXAMPLE);
        }
        ZoneId in = zoneOf(rest);
        if (date == null) {
            date = LocalDate.ofInstant(now, in).minusDays(text.matches("(?i)today.*") ? 0 : 1);
        }
        return time == null ? date.atStartOfDay(in).toInstant() : at(date.atTime(time), in);
    }

    /** The formatter's own reader of names would guess at those that stand for several zones, such as IST. */
    private ZoneId zoneOf(String name) {
        if (name.isEmpty()) {
            if (zone == null) {
                throw new DateTimeException("has no zone, and this machine's may not be yours: add Z for UTC, an offset"
                        + " such as +01:00, or a name such as Europe/Berlin");
            }
            return zone;
        }
        try {
            return ZoneId.of(
                    switch (name.toUpperCase(Locale.ROOT)) {
                        case "Z", "UTC", "GMT", "WET" -> "Z";
                        case "WEST", "CET" -> "+1";
                        case "CEST", "EET" -> "+2";
                        case "EEST", "MSK" -> "+3";
                        case "JST", "KST" -> "+9";
                        case "AEST" -> "+10";
                        case "AEDT" -> "+11";
                        case "EDT" -> "-4";
                        case "EST" -> "-5";
                        case "MDT" -> "-6";
                        case "MST", "PDT" -> "-7";
                        case "PST" -> "-8";
                        default -> name;
                    });
        } catch (DateTimeException e) {
            throw new DateTimeException(
                    "has a zone that is unknown, or stands for several: write an offset such as +01:00, or a name such"
                            + " as Europe/Berlin",
                    e);
        }
    }

    private static Instant at(LocalDateTime local, ZoneId in) {
        List<ZoneOffset> offsets = in.getRules().getValidOffsets(local);
        if (offsets.isEmpty()) {
            throw new DateTimeException("does not exist in " + in + ", whose clocks skip that hour");
        }
        if (offsets.size() > 1) {
            throw new DateTimeException("comes twice in " + in + ", whose clocks repeat that hour: write "
                    + offsets.get(0) + " or " + offsets.get(1) + " as its zone");
        }
        return local.toInstant(offsets.get(0));
    }

    private static DateTimeException unreadable() {
        return new DateTimeException("cannot be read as a time: write one such as " + EXAMPLE + ", or 10 min ago");
    }
}
