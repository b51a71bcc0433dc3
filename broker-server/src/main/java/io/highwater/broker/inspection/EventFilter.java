package io.highwater.broker.inspection;

import io.highwater.broker.inspection.journal.JournalEntry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which events are asked for.
 *
 * @param partition of one partition only; null for all
 * @param kind the name of a {@link JournalEntry.Kind}; null for all
 * @param sinceNumber of the journal's events: this one and later ones; -1 for the newest ones
 * @param sinceWallMs not before that, in milliseconds since 1970; 0 for all
 * @param limit at most so many
 * @param kinds several such names, of which an event has one; empty for all
 */
public record EventFilter(
        @Nullable PartitionName partition,
        @Nullable String kind,
        long sinceNumber,
        long sinceWallMs,
        int limit,
        List<String> kinds) {
    /** More at once are not answered. */
    public static final int MOST = 2_000;

    /** With one kind, several with commas between them, or null for all. */
    public EventFilter(
            @Nullable PartitionName partition, @Nullable String kind, long sinceNumber, long sinceWallMs, int limit) {
        this(
                partition,
                kind != null && kind.contains(",") ? null : kind,
                sinceNumber,
                sinceWallMs,
                limit,
                kind != null && kind.contains(",") ? List.of(kind.split(",", -1)) : List.of());
    }

    /** Whether events of the kind with this name are wanted. */
    public boolean acceptsKind(String name) {
        return (kind == null || kind.equals(name)) && (kinds.isEmpty() || kinds.contains(name));
    }

    /** The same with another place to begin. */
    public EventFilter from(long number) {
        return new EventFilter(partition, kind, number, sinceWallMs, limit, kinds);
    }

    /** Whether it is one of these. */
    public boolean accepts(JournalEntry entry) {
        return entry.wallMs() >= sinceWallMs
                && acceptsKind(entry.kind().name())
                && (partition == null || partition.asKafkas().equals(entry.partition()));
    }
}
