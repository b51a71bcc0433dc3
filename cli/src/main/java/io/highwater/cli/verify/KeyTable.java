package io.highwater.cli.verify;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * For each key of a compacted partition, the offset of the value that a reader of each replica ends up with. Holds only the keys with the lowest hashes; the others need further passes.
 */
final class KeyTable {
    private static final long ABSENT = -1;

    private final List<ReplicaSource> replicas;
    private final int maxKeys;
    private final NavigableMap<UUID, long[]> offsets = new TreeMap<>();

    /** The last hash of the previous pass. */
    private @Nullable UUID after;

    KeyTable(List<ReplicaSource> replicas, int maxKeys) {
        this.replicas = replicas;
        this.maxKeys = maxKeys;
    }

    void put(int replica, Record record) {
        if (!record.hasKey()) {
            return; // compaction removes it
        }
        UUID key = hash(record);
        if (after == null || key.compareTo(after) > 0) {
            offsets.computeIfAbsent(key, unused -> absentEverywhere())[replica] =
                    record.hasValue() ? record.offset() : ABSENT;
            if (offsets.size() > maxKeys) {
                offsets.pollLastEntry();
            }
        }
    }

    /**
     * Reports the keys that differ for another reason than a write, a compaction or retention during the pass.
     *
     * @param endOffset up to which the pass has read
     * @return whether another pass is needed
     */
    boolean endPass(long endOffset, Differences differences) throws IOException {
        after = offsets.size() == maxKeys ? offsets.lastKey() : null;
        offsets.values().removeIf(held -> Arrays.stream(held).allMatch(offset -> offset == held[0]));
        // In this order: if compaction takes a newer record before it is seen, it has taken the older one too.
        for (int i = 0; i < replicas.size() && !offsets.isEmpty(); i++) {
            dropWrittenAgain(i, endOffset);
        }
        for (int i = 0; i < replicas.size() && !offsets.isEmpty(); i++) {
            dropRemoved(i);
        }
        offsets.values().forEach(held -> differences.add(newest(held), () -> describe(held)));
        offsets.clear();
        return after != null;
    }

    private void dropWrittenAgain(int replica, long from) throws IOException {
        try (var cursor = new ReplicaCursor(replicas.get(replica), IsolationLevel.READ_COMMITTED, from)) {
            for (; cursor.offset() != ReplicaCursor.END; cursor.advance()) {
                if (cursor.record().hasKey()) {
                    offsets.remove(hash(cursor.record()));
                }
            }
        }
    }

    private void dropRemoved(int replica) throws IOException {
        ReplicaSource source = replicas.get(replica);
        NavigableMap<Long, UUID> keys = new TreeMap<>();
        offsets.forEach((key, held) -> keys.put(held[replica], key));
        keys.remove(ABSENT);
        if (!keys.isEmpty()) {
            try (var cursor = new ReplicaCursor(source, IsolationLevel.READ_COMMITTED, keys.firstKey())) {
                for (long last = keys.lastKey(); cursor.offset() <= last; cursor.advance()) {
                    keys.remove(cursor.offset());
                }
            }
            keys.values().forEach(offsets::remove);
        }
        long startOffset = source.logStartOffset();
        offsets.values().removeIf(held -> newest(held) < startOffset);
    }

    private String describe(long[] held) {
        return IntStream.range(0, held.length)
                .mapToObj(i -> (held[i] == ABSENT ? "no value" : "offset " + held[i]) + " on broker "
                        + replicas.get(i).brokerId())
                .collect(Collectors.joining(", ", "the key ends with ", ""));
    }

    private long[] absentEverywhere() {
        long[] held = new long[replicas.size()];
        Arrays.fill(held, ABSENT);
        return held;
    }

    private static long newest(long[] held) {
        return Arrays.stream(held).max().orElseThrow();
    }

    private static UUID hash(Record record) {
        return UUID.nameUUIDFromBytes(Utils.toArray(record.key()));
    }
}
