package io.highwater.coordination.runtime;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The weight of the records that one group or transactional id has now. Any thread; guarded by itself. */
public final class StateAccount {
    private static final long[] NO_NAMES = {};

    private final Map<Long, Entry> records = new HashMap<>(2);
    private final Map<Long, Shared> shared = new HashMap<>(2);
    private long bytes;

    private static final class Entry {
        final long bytes;
        final long[] sharedNames;

        Entry(long bytes, long[] sharedNames) {
            this.bytes = bytes;
            this.sharedNames = sharedNames;
        }
    }

    private record Shared(long bytes, int users) {}

    StateAccount() {}

    /** Of all its records, with what they share. */
    public synchronized long bytes() {
        return bytes;
    }

    /** The bytes of what its records share under this name; 0 if none names it. */
    public long sharedBytes(String name) {
        long hash = StateKey.hash(name);
        synchronized (this) {
            Shared known = shared.get(hash);
            return known == null ? 0 : known.bytes();
        }
    }

    /**
     * At most how much this record would add.
     *
     * @param key its owner is not looked at, and may be empty
     */
    public long growth(ByteBuffer key, RecordWeight weight) {
        long added = Math.max(0, weight.bytes() - recordBytes(StateKey.of(key).rest()));
        for (Map.Entry<String, Long> each : weight.shared().entrySet()) {
            added += sharedBytes(each.getKey()) == 0 ? each.getValue() : 0;
        }
        return added;
    }

    /** Replaces the record with this key, and returns the change of {@link #bytes}. */
    synchronized long put(long key, RecordWeight weight) {
        long before = bytes;
        remove(records.remove(key));
        if (weight.bytes() > 0) {
            long[] names = weight.shared().isEmpty()
                    ? NO_NAMES
                    : new long[weight.shared().size()];
            int next = 0;
            for (Map.Entry<String, Long> each : weight.shared().entrySet()) {
                names[next] = StateKey.hash(each.getKey());
                share(names[next++], each.getValue());
            }
            records.put(key, new Entry(weight.bytes(), names));
            bytes += weight.bytes();
        }
        return bytes - before;
    }

    private synchronized long recordBytes(long key) {
        Entry known = records.get(key);
        return known == null ? 0 : known.bytes;
    }

    private void share(long name, long sharedBytes) {
        Shared known = shared.get(name);
        shared.put(name, known == null ? new Shared(sharedBytes, 1) : new Shared(known.bytes(), known.users() + 1));
        bytes += known == null ? sharedBytes : 0;
    }

    private void remove(@Nullable Entry entry) {
        if (entry == null) {
            return;
        }
        bytes -= entry.bytes;
        for (long name : entry.sharedNames) {
            Shared known = shared.remove(name);
            if (known != null && known.users() > 1) {
                shared.put(name, new Shared(known.bytes(), known.users() - 1));
            } else if (known != null) {
                bytes -= known.bytes();
            }
        }
    }
}
