package io.highwater.storage.damage;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The known damage of one log. Any thread. Changes are made in memory, so they may happen under
 * the partition's lock; {@link #store} writes them. Hot: {@link #isEmpty}.
 */
public final class KnownDamage {
    /** The file in the partition's directory. */
    public static final String FILE_NAME = ".highwater-damage";

    private static final Logger log = LoggerFactory.getLogger(KnownDamage.class);

    private final Path directory;
    private final Object fileMonitor = new Object();

    /** Guarded by this, for writing. */
    private volatile DamageFile now;

    /** Null if the file is unreadable. Guarded by {@link #fileMonitor}, for writing. */
    private volatile @Nullable DamageFile stored;

    /** Guarded by itself. */
    private final SegmentSizes sizes;

    private KnownDamage(Path directory, Collection<String> names, @Nullable DamageFile stored) {
        this.directory = directory;
        this.stored = stored;
        this.now = stored == null ? DamageFile.EMPTY : stored;
        this.sizes = new SegmentSizes(directory, names, now.sizesChecksum());
    }

    /** Reads what a partition's directory with these files has stored. An unreadable file counts as empty: checks find the damage again. */
    public static KnownDamage open(Path directory, Collection<String> names) {
        Path file = directory.resolve(FILE_NAME);
        try {
            return new KnownDamage(
                    directory, names, names.contains(FILE_NAME) ? DamageFile.read(file) : DamageFile.EMPTY);
        } catch (IOException e) {
            log.warn("Cannot read {}; damage has to be found again: {}", file, e.toString());
            return new KnownDamage(directory, names, null);
        }
    }

    /** Whether no damage is known.  */
    public boolean isEmpty() {
        return now.found().isEmpty();
    }

    /** The known damage, ascending by first offset. */
    public List<Damage> list() {
        return now.found();
    }

    /** The first damage with offsets at or behind {@code offset}; null if there is none. */
    public @Nullable Damage from(long offset) {
        return from(offset, null);
    }

    /** The same for one kind of damage, or with null for any. */
    public @Nullable Damage from(long offset, Damage.@Nullable Kind kind) {
        for (Damage damage : now.found()) {
            if ((kind == null || damage.kind() == kind) && damage.endOffset() > offset && !damage.isEmpty()) {
                return damage;
            }
        }
        return null;
    }

    /** Whether an offset is known to be lost. */
    public boolean covers(long offset) {
        return list().stream().anyMatch(damage -> damage.kind() == Damage.Kind.RECORDS && damage.contains(offset));
    }

    /** Adds the parts of a finding that are not known, and returns them. */
    public synchronized List<Damage> add(Damage damage) {
        List<Damage> added = without(damage, now.found());
        set(sorted(now.found(), added));
        return added;
    }

    /** It is repaired. Also removes what retention or a truncation has left of it. */
    public synchronized void remove(Damage damage) {
        set(now.found().stream()
                .flatMap(known -> without(known, List.of(damage)).stream())
                .toList());
    }

    /** Forgets all damage, and returns it. */
    public synchronized List<Damage> forgetAll() {
        List<Damage> all = now.found();
        set(List.of());
        return all;
    }

    /**
     * Batches were replayed past damaged records, which may have the marker of an open transaction. Then the transaction
     * indexes cannot be trusted from its first offset on.
     *
     * @param openFrom the first offsets of the transactions that are open behind the damage
     */
    public synchronized void doubtTransactions(Collection<Long> openFrom, Damage passed) {
        long first = openFrom.stream().min(Comparator.naturalOrder()).orElse(Long.MAX_VALUE);
        if (first >= passed.firstOffset() || passed.isEmpty()) {
            return;
        }
        widen(new Damage(
                Damage.Kind.INDEX,
                passed.segmentBaseOffset(),
                first,
                passed.endOffset(),
                "its damaged records may end a transaction"));
    }

    /** The log now reaches from {@code start} to {@code end} (exclusive). */
    public synchronized void keepWithin(long start, long end) {
        set(within(now.found(), start, end));
    }

    /** Compaction, here or on a leader, may have removed offsets below it. */
    public long gapsBelow() {
        return now.gapsBelow();
    }

    /** Raises {@link #gapsBelow}. */
    public synchronized void allowGapsBelow(long offset) {
        now = new DamageFile(
                now.found(),
                Math.max(offset, now.gapsBelow()),
                now.txnIndexes(),
                now.sizesChecksum(),
                now.removedBelow());
    }

    /** Compaction, here or on the leader that the log was copied from, has removed tombstones or markers only below it. */
    public long removedBelow() {
        return Math.max(0, now.removedBelow());
    }

    /** False if only Kafka or an older release has compacted the log, or nobody. */
    public boolean knowsRemovals() {
        return now.removedBelow() != DamageFile.NO_MARK;
    }

    /** Raises {@link #removedBelow}. */
    public synchronized void noteRemovalsBelow(long offset) {
        setRemovedBelow(Math.max(offset, now.removedBelow()));
    }

    /** Lowers {@link #removedBelow}: the log has nothing from that offset on, or nothing that was compacted. */
    public synchronized void limitRemovalsTo(long offset) {
        setRemovedBelow(Math.min(offset, now.removedBelow()));
    }

    private void setRemovedBelow(long offset) {
        if (offset != now.removedBelow()) {
            now = new DamageFile(now.found(), now.gapsBelow(), now.txnIndexes(), now.sizesChecksum(), offset);
        }
    }

    /** The transaction indexes as they were last noted. Nothing else shows quickly that one is lost or changed. */
    public List<TxnIndexChecksum> txnIndexes() {
        return now.txnIndexes();
    }

    /** Sets {@link #txnIndexes}. */
    public synchronized void expectTxnIndexes(List<TxnIndexChecksum> checksums) {
        now = new DamageFile(now.found(), now.gapsBelow(), checksums, now.sizesChecksum(), now.removedBelow());
    }

    /** The {@link SegmentSizes} as they were last noted. */
    NavigableMap<Long, Integer> sizes() {
        synchronized (sizes) {
            return sizes.all();
        }
    }

    /** Whether sizes have been noted, although they may not count any more. */
    public boolean expectsSizes() {
        return now.sizesChecksum() != SegmentSizes.NONE;
    }

    /**
     * Writes the {@link SegmentSizes}, which count after the next {@link #store}. Waits for the disk.
     *
     * @param change makes them from the former ones, while no segment can be forgotten; null leaves all as it is
     */
    public void noteSizes(Function<Map<Long, Integer>, @Nullable NavigableMap<Long, Integer>> change)
            throws IOException {
        synchronized (sizes) {
            NavigableMap<Long, Integer> wanted = change.apply(sizes.all());
            if (wanted != null) {
                expectSizes(sizes.write(wanted));
            }
        }
    }

    /** Call before the files of the segments from one base offset to another (inclusive) shrink or go. Waits for the disk. */
    public void forgetSizes(long first, long last) throws IOException {
        synchronized (sizes) {
            sizes.forget(first, last);
        }
    }

    private synchronized void expectSizes(long checksum) {
        now = new DamageFile(now.found(), now.gapsBelow(), now.txnIndexes(), checksum, now.removedBelow());
    }

    /** Whether the file is up to date. */
    public boolean isStored() {
        return now.equals(stored);
    }

    /** Writes the file if it is out of date, and waits for the disk. Only while the directory is this log's. */
    public void store() throws IOException {
        synchronized (fileMonitor) {
            DamageFile wanted = now;
            if (!wanted.equals(stored)) {
                wanted.write(directory.resolve(FILE_NAME));
                stored = wanted;
            }
        }
    }

    private void set(List<Damage> found) {
        if (!found.equals(now.found())) {
            now = new DamageFile(found, now.gapsBelow(), now.txnIndexes(), now.sizesChecksum(), now.removedBelow());
        }
    }

    private static List<Damage> sorted(List<Damage> some, List<Damage> more) {
        return Stream.concat(some.stream(), more.stream())
                .sorted(Comparator.comparingLong(Damage::firstOffset))
                .toList();
    }

    private static List<Damage> within(List<Damage> all, long start, long end) {
        return all.stream()
                .flatMap(damage -> Stream.ofNullable(damage.within(start, end)))
                .toList();
    }

    /** @param others ascending */
    private static List<Damage> without(Damage damage, List<Damage> others) {
        if (damage.kind() == Damage.Kind.INDEX || damage.isEmpty()) {
            boolean isAmong = others.stream()
                    .anyMatch(other -> other.kind() == damage.kind()
                            && other.isEmpty() == damage.isEmpty()
                            && other.segmentBaseOffset() == damage.segmentBaseOffset());
            return isAmong ? List.of() : List.of(damage);
        }
        List<Damage> parts = new ArrayList<>();
        long from = damage.firstOffset();
        for (Damage other : others) {
            if (other.kind() == Damage.Kind.RECORDS && !other.isEmpty()) {
                parts.addAll(within(List.of(damage), from, other.firstOffset()));
                from = Math.max(from, other.endOffset());
            }
        }
        parts.addAll(within(List.of(damage), from, damage.endOffset()));
        return parts;
    }

    /** As {@link #add} for damage of an index. If that of its segment is known already, it grows to include this. */
    public synchronized List<Damage> widen(Damage damage) {
        Damage known = now.found().stream()
                .filter(other ->
                        other.kind() == Damage.Kind.INDEX && other.segmentBaseOffset() == damage.segmentBaseOffset())
                .findFirst()
                .orElse(null);
        if (known == null) {
            return add(damage);
        }
        Damage both = new Damage(
                known.kind(),
                known.segmentBaseOffset(),
                Math.min(known.firstOffset(), damage.firstOffset()),
                Math.max(known.endOffset(), damage.endOffset()),
                known.cause());
        set(sorted(now.found().stream().filter(other -> !other.equals(known)).toList(), List.of(both)));
        return List.of();
    }
}
