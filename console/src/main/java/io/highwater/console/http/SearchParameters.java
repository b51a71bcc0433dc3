package io.highwater.console.http;

import io.highwater.broker.observe.http.BadRequestException;
import io.highwater.console.records.PartName;
import io.highwater.console.records.RecordQuery;
import io.highwater.console.records.RecordQuery.Origin;
import io.highwater.console.records.SearchCursor;
import io.highwater.controlplane.TopicView;
import io.highwater.text.TimeReader;
import io.vertx.core.http.HttpServerRequest;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Reads and checks the parameters of a search for records. */
final class SearchParameters {
    private static final int BAD_REQUEST = 400;
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final int DEFAULT_LIMIT = 50;
    private static final Pattern PARTITIONS = Pattern.compile("(\\d{1,9})(?:-(\\d{1,9}))?");

    /** The names of zones, by their spelling in lower case. */
    private static final Map<String, String> ZONES = ZoneId.getAvailableZoneIds().stream()
            .collect(Collectors.toUnmodifiableMap(each -> each.toLowerCase(Locale.ROOT), each -> each));

    /** The values of {@code as}. */
    private enum Form {
        STORED,
        SHOWN
    }

    /** The values of {@code case}. */
    private enum Case {
        IGNORE,
        EXACT
    }

    private SearchParameters() {}

    /** A time such as "10 min ago" means the same in all steps, because the cursor has the time of the first. */
    static RecordQuery query(HttpServerRequest request, TopicView topic, @Nullable SearchCursor cursor, long nowMs)
            throws BadRequestException {
        int highest = topic.partitions().size() - 1;
        Matcher range = PARTITIONS.matcher(request.getParam("partitions", "0-" + highest));
        if (!range.matches()) {
            throw new BadRequestException(BAD_REQUEST, "partitions is a number such as 3, or a range such as 0-9");
        }
        int first = Integer.parseInt(range.group(1));
        int last = Math.min(highest, range.group(2) == null ? first : Integer.parseInt(range.group(2)));
        if (first > last) {
            throw new BadRequestException(
                    NOT_FOUND, "topic " + topic.name() + " has the partitions 0-" + highest + ", not " + range.group());
        }
        if (last - first >= RecordQuery.MAX_PARTITIONS) {
            throw new BadRequestException(
                    BAD_REQUEST,
                    "a search covers at most " + RecordQuery.MAX_PARTITIONS + " partitions; choose a range such as 0-"
                            + (RecordQuery.MAX_PARTITIONS - 1));
        }
        Origin origin = choice(request, "from", Origin.END);
        int limit = (int) ApiRoutes.number(request, "limit", DEFAULT_LIMIT, 1, RecordQuery.MAX_LIMIT);
        if (cursor != null
                && cursor.ranges().stream().anyMatch(each -> each.partition() < first || each.partition() > last)) {
            throw new BadRequestException(BAD_REQUEST, "the cursor is of a search in other partitions");
        }
        long beganMs = cursor == null ? nowMs : cursor.beganMs();
        long at = at(request, origin, beganMs);
        var wanted = wanted(request, origin == Origin.TIME ? at : Long.MIN_VALUE, beganMs);
        return new RecordQuery(first, last, origin, at, wanted, limit, beganMs);
    }

    /** The part of one record that is wanted as a file; null for the whole record as the page shows it. */
    static @Nullable PartName part(HttpServerRequest request) throws BadRequestException {
        String name = request.getParam("part");
        if (choice(request, "as", Form.STORED) == Form.STORED) {
            return PartName.parse(name == null ? "value" : name)
                    .orElseThrow(() -> new BadRequestException(
                            BAD_REQUEST, "part=" + name + " is not key, value, record, or header-0 to header-9999"));
        }
        if (name != null) {
            throw new BadRequestException(BAD_REQUEST, "as=shown has all parts, so it takes no part");
        }
        return null;
    }

    private static long at(HttpServerRequest request, Origin origin, long nowMs) throws BadRequestException {
        long at = ApiRoutes.number(request, "at", -1, 0, Long.MAX_VALUE);
        if (request.getParam("since") != null) {
            if (origin != Origin.TIME || at >= 0) {
                throw new BadRequestException(BAD_REQUEST, "since needs from=time, and takes the place of at");
            }
            return Math.max(0, timeMs(request, "since", nowMs, TimeReader::begin));
        }
        if ((origin == Origin.OFFSET || origin == Origin.TIME) != (at >= 0)) {
            throw new BadRequestException(
                    BAD_REQUEST, "from=offset and from=time need at=NUMBER, and no other search takes it");
        }
        return at;
    }

    private static RecordQuery.Wanted wanted(HttpServerRequest request, long firstMs, long nowMs)
            throws BadRequestException {
        String text = request.getParam("text", "");
        if (text.length() > RecordQuery.MAX_TEXT_CHARS) {
            throw new BadRequestException(
                    BAD_REQUEST, "the text has over " + RecordQuery.MAX_TEXT_CHARS + " characters");
        }
        long untilMs =
                request.getParam("until") == null ? Long.MAX_VALUE : timeMs(request, "until", nowMs, TimeReader::end);
        if (untilMs < firstMs) {
            throw new BadRequestException(BAD_REQUEST, "the search would end before the time at which it begins");
        }
        long sinceMs = request.getParam("since") == null ? Long.MIN_VALUE : firstMs; // "at" only says where to begin
        return new RecordQuery.Wanted(
                text, choice(request, "in", RecordQuery.Scope.ALL), matching(request), sinceMs, untilMs);
    }

    private static RecordQuery.Matching matching(HttpServerRequest request) throws BadRequestException {
        if (choice(request, "as", Form.STORED) == Form.SHOWN) {
            return choice(request, "case", Case.IGNORE) == Case.IGNORE
                    ? RecordQuery.Matching.SHOWN_IN_ANY_CASE
                    : RecordQuery.Matching.SHOWN;
        }
        if (choice(request, "case", Case.EXACT) == Case.IGNORE) {
            throw new BadRequestException(BAD_REQUEST, "case=ignore needs as=shown");
        }
        return RecordQuery.Matching.STORED;
    }

    private static long timeMs(
            HttpServerRequest request, String parameter, long nowMs, BiFunction<TimeReader, String, Instant> reading)
            throws BadRequestException {
        TimeReader reader = new TimeReader(zone(request), Instant.ofEpochMilli(nowMs));
        String text = String.valueOf(request.getParam(parameter));
        try {
            return reading.apply(reader, text).toEpochMilli();
        } catch (DateTimeException e) {
            throw new BadRequestException(BAD_REQUEST, parameter + ": \"" + text + "\" " + e.getMessage());
        }
    }

    private static @Nullable ZoneId zone(HttpServerRequest request) throws BadRequestException {
        String name = request.getParam("zone");
        if (name == null) {
            return null;
        }
        try {
            return ZoneId.of(ZONES.getOrDefault(name.toLowerCase(Locale.ROOT), name.toUpperCase(Locale.ROOT)));
        } catch (DateTimeException e) {
            throw new BadRequestException(BAD_REQUEST, "zone=" + name + " is no name such as UTC or Europe/Berlin");
        }
    }

    /** Null for a first step. */
    static @Nullable SearchCursor cursor(HttpServerRequest request, TopicView topic) throws BadRequestException {
        String text = request.getParam("cursor");
        if (text == null) {
            return null;
        }
        SearchCursor cursor;
        try {
            cursor = SearchCursor.parse(text);
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(BAD_REQUEST, "the cursor is not the \"next\" of an earlier answer");
        }
        requireSame(topic, cursor.topicId());
        return cursor;
    }

    static void checkTopicId(HttpServerRequest request, TopicView topic) throws BadRequestException {
        try {
            requireSame(
                    topic,
                    Uuid.fromString(request.getParam("topicId", topic.id().toString())));
        } catch (IllegalArgumentException e) {
            throw new BadRequestException(
                    BAD_REQUEST, "topicId is not the id of a topic, which has 22 characters of Base64");
        }
    }

    private static void requireSame(TopicView topic, Uuid topicId) throws BadRequestException {
        if (!topicId.equals(topic.id())) {
            throw new BadRequestException(
                    CONFLICT, "the search began in another topic, or this one was deleted and created again");
        }
    }

    private static <E extends Enum<E>> E choice(HttpServerRequest request, String parameter, E otherwise)
            throws BadRequestException {
        Map<String, E> choices = new LinkedHashMap<>();
        EnumSet.allOf(otherwise.getDeclaringClass())
                .forEach(each -> choices.put(each.name().toLowerCase(Locale.ROOT), each));
        String text = request.getParam(parameter);
        E chosen = text == null ? otherwise : choices.get(text);
        if (chosen == null) {
            throw new BadRequestException(
                    BAD_REQUEST, parameter + "=" + text + " is not one of " + String.join(", ", choices.keySet()));
        }
        return chosen;
    }
}
