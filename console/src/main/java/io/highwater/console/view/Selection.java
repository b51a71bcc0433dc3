package io.highwater.console.view;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which topics or groups a reader wants, and which of them first. A list is cut only after this.
 *
 * @param filter a part of the name, in any case; empty for all
 * @param sort a column, after a minus if it descends; null for the list's usual order
 * @param topic only this topic, or the groups that read it; null for all
 * @param group only this group; null for all
 */
public record Selection(
        String filter,
        @Nullable String sort,
        @Nullable String topic,
        @Nullable String group) {
    /** Everything, in the usual order. */
    public static final Selection ALL = new Selection("", null, null, null);

    /** The columns of topics. */
    public static final List<String> TOPIC_SORTS =
            List.of("name", "partitions", "replicas", "records", "size", "rate", "health");

    /** The columns of groups. */
    public static final List<String> GROUP_SORTS = List.of("name", "topics", "type", "state", "members", "lag");

    public Selection {
        filter = filter.toLowerCase(Locale.ROOT);
    }

    /** The same without a filter and a sort. */
    public Selection onlyNames() {
        return new Selection("", null, topic, group);
    }

    /** The column of the sort, without its minus; empty if there is none. */
    public String column() {
        return sort == null ? "" : sort.substring(sort.startsWith("-") ? 1 : 0);
    }

    boolean matches(String name) {
        return filter.isEmpty() || name.toLowerCase(Locale.ROOT).contains(filter);
    }

    /**
     * Sorts as the page does: by the column, and then by name.
     *
     * @param columns all but the name
     */
    <T> List<T> sorted(Stream<T> items, Function<T, String> name, Map<String, Comparator<T>> columns, String usual) {
        String order = Objects.requireNonNullElse(sort, usual);
        boolean descends = order.startsWith("-");
        Comparator<Keyed<T>> byName = Comparator.comparing(Keyed::key);
        Comparator<T> column = columns.get(order.substring(descends ? 1 : 0));
        Comparator<Keyed<T>> first = column == null ? byName : Comparator.comparing(Keyed::item, column);
        return items.map(item -> new Keyed<>(item, keyOf(name.apply(item))))
                .sorted((descends ? first.reversed() : first).thenComparing(byName))
                .map(Keyed::item)
                .toList();
    }

    private record Keyed<T>(T item, String key) {}

    /** Without case, and with its length before each number, so that t2 precedes t10. */
    private static String keyOf(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        StringBuilder key = new StringBuilder();
        int at = 0;
        while (at < lower.length()) {
            int end = at;
            while (end < lower.length() && lower.charAt(end) >= '0' && lower.charAt(end) <= '9') {
                end++;
            }
            if (end == at) {
                key.append(lower.charAt(at++));
                continue;
            }
            while (at < end - 1 && lower.charAt(at) == '0') {
                at++;
            }
            key.append('0').append((char) (end - at)).append(lower, at, end);
            at = end;
        }
        return key.toString();
    }
}
