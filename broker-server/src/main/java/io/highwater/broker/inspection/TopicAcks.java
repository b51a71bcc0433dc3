package io.highwater.broker.inspection;

/**
 * When clients last wrote to a topic without asking for the copies, in milliseconds since 1970; 0 for never since the
 * start.
 *
 * @param topic its name
 * @param noneAtMs with acks=0
 * @param leaderAtMs with acks=1
 * @param unseenUntilMs the start of a broker that had records of it then, and does not know how those were written
 */
public record TopicAcks(String topic, long noneAtMs, long leaderAtMs, long unseenUntilMs) {
    /** So long a write counts. */
    public static final long REMEMBERED_MS = 3_600_000;

    /** The later of both times, for each kind of acks. */
    public TopicAcks latest(TopicAcks other) {
        return new TopicAcks(
                topic,
                Math.max(noneAtMs, other.noneAtMs),
                Math.max(leaderAtMs, other.leaderAtMs),
                Math.max(unseenUntilMs, other.unseenUntilMs));
    }
}
