package io.highwater.storage.compaction;

/**
 * What one cleaner thread may use.
 *
 * @param mapBytes memory for the newest offset of each key ({@code log.cleaner.dedupe.buffer.size} by the number of
 *     threads)
 * @param loadFactor the part of it that is filled, 0 to 1 ({@code log.cleaner.io.buffer.load.factor})
 * @param ioBytes size of a buffer for reading; one for writing is as large ({@code log.cleaner.io.buffer.size} by the
 *     number of buffers)
 * @param maxBatchBytes heap for the records of one batch, which Kafka's filter holds all at once
 */
public record CleanerSettings(long mapBytes, double loadFactor, int ioBytes, long maxBatchBytes) {
    /** As many keys as a pass can tell apart. */
    public int mostKeys() {
        return (int) (slots() * loadFactor);
    }

    int slots() {
        return (int) (Math.min(mapBytes, Integer.MAX_VALUE) / OffsetMap.SLOT_BYTES);
    }
}
