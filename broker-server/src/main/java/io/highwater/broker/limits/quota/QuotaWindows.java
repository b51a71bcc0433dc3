package io.highwater.broker.limits.quota;

/**
 * The time over which quotas are measured.
 *
 * @param count {@code quota.window.num}
 * @param sizeSeconds {@code quota.window.size.seconds}
 */
public record QuotaWindows(int count, int sizeSeconds) {
    /** How many seconds of a quota can be used at once: as in Kafka, all windows but the one that has just begun. */
    public int burstSeconds() {
        return (int) Math.min(Integer.MAX_VALUE, Math.max(1L, count - 1) * sizeSeconds);
    }
}
