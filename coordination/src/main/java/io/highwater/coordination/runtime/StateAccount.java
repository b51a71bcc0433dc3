package io.highwater.coordination.runtime;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The weight of the records that one group or transactional id has now. Any thread; guarded by itself. */
public final class StateAccount {
    private final BytesByKey records = new BytesByKey();

    /** Of the records that share something. */
    private final Map<Long, long[]> sharedNames = new HashMap<>(2);

    private final Map<Long, Shared> shared = new HashMap<>(2);
    private long bytes;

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

    /** The records of one request, which share nothing. For one thread. */
    public final class Additions {
        private final BytesByKey named = new BytesByKey();

        /** As {@link StateAccount#growth}, but a key that was named before replaces nothing. */
        public long growth(ByteBuffer key, long weightBytes) {
            long rest = StateKey.of(key).rest();
            return named.put(rest, 1) == 0 ? Math.max(0, weightBytes - recordBytes(rest)) : weightBytes;
        }
    }

    /** Replaces the record with this key, and returns the change of {@link #bytes}. */
    synchronized long put(long key, RecordWeight weight) {
        long before = bytes;
        bytes += weight.bytes() - records.put(key, weight.bytes());
        if (!sharedNames.isEmpty()) {
            unshare(sharedNames.remove(key));
        }
        if (weight.bytes() > 0 && !weight.shared().isEmpty()) {
            long[] names = new long[weight.shared().size()];
            int next = 0;
            for (Map.Entry<String, Long> each : weight.shared().entrySet()) {
                names[next] = StateKey.hash(each.getKey());
                share(names[next++], each.getValue());
            }
            sharedNames.put(key, names);
        }
        return bytes - before;
    }

    private synchronized long recordBytes(long key) {
        return records.get(key);
    }

    private void share(long name, long sharedBytes) {
        Shared known = shared.get(name);
        shared.put(name, known == null ? new Shared(sharedBytes, 1) : new Shared(known.bytes(), known.users() + 1));
        bytes += known == null ? sharedBytes : 0;
    }

    private void unshare(long @Nullable [] names) {
        if (names == null) {
            return;
        }
        for (long name : names) {
            Shared known = shared.remove(name);
            if (known != null && known.users() > 1) {
                shared.put(name, new Shared(known.bytes(), known.users() - 1));
            } else if (known != null) {
                bytes -= known.bytes();
            }
        }
    }
}
