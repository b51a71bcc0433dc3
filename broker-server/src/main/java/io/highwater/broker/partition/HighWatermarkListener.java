package io.highwater.broker.partition;

/**
 * Gets notice when a leader commits records. Called on any thread, without the partition's lock. Two calls can come in
 * the wrong order, so a listener must use the highest value. Must return quickly.
 */
public interface HighWatermarkListener {
    /** Everything below {@code highWatermark} (exclusive) is committed. */
    void onHighWatermark(long highWatermark);
}
