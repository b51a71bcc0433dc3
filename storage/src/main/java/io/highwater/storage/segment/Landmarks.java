package io.highwater.storage.segment;

import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Some positions of batches that walks have seen. They stand in for a wrong offset index. Any thread. */
public final class Landmarks {
    private static final int SPACING_BYTES = 256 << 10;

    private final NavigableMap<Long, Integer> positions = new ConcurrentSkipListMap<>();

    Landmarks() {}

    /** A good batch; only a few are remembered. */
    public void add(long firstOffset, int position, int sizeBytes) {
        if (position / SPACING_BYTES != (position + sizeBytes) / SPACING_BYTES) {
            positions.put(firstOffset, position);
        }
    }

    /** Where a walk to an offset may begin. After a truncation it may be wrong, so the walk has to confirm it. */
    public int positionBefore(long offset) {
        Map.Entry<Long, Integer> known = positions.floorEntry(offset);
        return known == null ? 0 : known.getValue();
    }
}
