package io.highwater.replication;

/**
 * The registered brokers in the latest metadata, and how this broker is connected to them. Implementations answer from
 * memory and have no side effects.
 */
public interface Membership {
    /** Whether a broker is registered, not fenced, and not in controlled shutdown. */
    boolean isActive(int brokerId);

    /** The epoch of a broker's current registration, -1 if there is none. */
    long brokerEpoch(int brokerId);

    /**
     * Whether these metadata have the registration of one process. Older ones name the leader epochs of its predecessor,
     * whose last records it may have lost. If it appended there, epoch and offset would name two records.
     */
    default boolean isRegistered(int brokerId, long epochOfProcess) {
        return brokerEpoch(brokerId) == epochOfProcess;
    }

    /** Whether a follower makes no progress with this broker, even if its fetches arrive. Hot. */
    default boolean isSilent(int brokerId) {
        return false;
    }

    /** Whether this broker has lost controller and followers, so that others may lead its partitions. Hot. */
    default boolean isCutOff() {
        return false;
    }

    /** Whether others may lead its partitions already, or soon: it was paused, or is losing its links. Hot. */
    default boolean mayBeReplaced(long nowMs) {
        return false;
    }

    /** Whether the controller may fence it before its session ends, although it runs. Hot. */
    default boolean mayBeFencedEarly() {
        return false;
    }

    /** Whether it is about to give up its leaderships, and to stop. Hot. */
    default boolean isStopping() {
        return false;
    }

    /** Whether a follower's next fetch is overdue. */
    default boolean isLate(int brokerId, long nowMs) {
        return false;
    }

    /** Whether it is cut off, and consumers of partitions that others may lead are to look for them. Hot. */
    default boolean redirectsReaders() {
        return false;
    }

    /** Whether these metadata may be old, because no controller sends new ones. */
    default boolean mayBeStale() {
        return false;
    }
}
