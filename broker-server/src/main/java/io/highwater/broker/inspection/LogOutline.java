package io.highwater.broker.inspection;

import org.jspecify.annotations.Nullable;

/**
 * What a leader says about the age and the future of a partition's records. The sentences name the partition.
 *
 * @param writtenAgoMs since the last append, or since the creation of a log that has had none; -1 if that is not known
 * @param oldestMs the timestamp of its first record; -1 if that is not known
 * @param hasAborts whether it has aborted transactions
 * @param deletion about the last one; null if this leader has not made it
 * @param retention about {@code retention.ms}, or that nothing is deleted by age
 * @param size about {@code retention.bytes}; null without that limit
 * @param compaction null unless the topic is compacted
 * @param createdAgoMs since this replica's directory was created; null if that is not known
 * @param tail null if the last batches are corrupt
 */
public record LogOutline(
        long writtenAgoMs,
        long oldestMs,
        boolean hasAborts,
        @Nullable Sentence deletion,
        @Nullable Sentence retention,
        @Nullable Sentence size,
        @Nullable Sentence compaction,
        @Nullable Long createdAgoMs,
        @Nullable Tail tail) {
    /** Without the sentences, which name settings of the topic. */
    public LogOutline withoutSettings() {
        return new LogOutline(writtenAgoMs, oldestMs, hasAborts, null, null, null, null, createdAgoMs, tail);
    }

    /**
     * What is known of the last offsets below the high watermark.
     *
     * @param markersFrom only markers of transactions follow from this offset on
     * @param abortedFrom only markers and aborted records follow from this one on
     */
    public record Tail(long markersFrom, long abortedFrom) {}

    /** Of all partitions of a topic, an answer has the sentence with the highest rank. */
    public record Sentence(long rank, String text) {}
}
