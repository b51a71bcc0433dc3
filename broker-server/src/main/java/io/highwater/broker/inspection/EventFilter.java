package io.highwater.broker.inspection;

import io.highwater.broker.inspection.journal.JournalEntry;
import org.jspecify.annotations.Nullable;

/**
 * Which events are asked for.
 *
 * @param partition of one partition only; null for all
 * @param kind names of {@link JournalEntry.Kind}s with commas between them; null for all
 * @param sinceNumber of the journal's events: this one and later ones; -1 for the newest ones
 * @param sinceWallMs not before that, in milliseconds since 1970; 0 for all
 * @param limit at most so many
 */
public record EventFilter(
        @Nullable PartitionName partition, @Nullable String kind, long sinceNumber, long sinceWallMs, int limit) {
    /** More at once are not answered. */
    public static final int MOST = 2_000;

    /** The same with another place to begin. */
    public EventFilter from(long number) {
        return new EventFilter(partition, kind, number, sinceWallMs, limit);
    }

    /** Whether it is one of these. */
    public boolean accepts(JournalEntry entry) {
        return entry.wallMs() >= sinceWallMs
                && (kind == null
                        || ("," + kind + ",").contains("," + entry.kind().name() + ","))
                && (partition == null || partition.asKafkas().equals(entry.partition()));
    }
}
