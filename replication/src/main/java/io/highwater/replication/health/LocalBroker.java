package io.highwater.replication.health;

import io.highwater.replication.DiskHealth;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** The broker of a {@link HealthLoop}: its detectors, and what performs the verdicts. Called on the loop's thread. */
public interface LocalBroker {
    /** What has become of a question to another broker. */
    enum Answer {
        PENDING,
        WELL,
        UNWELL,
        FAILED
    }

    /**
     * What all its partitions show together.
     *
     * @param followers the brokers that are in sync in a partition that this one leads
     * @param returning those that wait to lead again where this one has a replica
     * @param hasUnreplicatedWrites see {@link HealthReport}
     */
    record Overview(Set<Integer> followers, Set<Integer> returning, boolean hasUnreplicatedWrites) {}

    /** Looks at all partitions, so it is called only once a second. The sets may have any broker, also this one. */
    Overview overview();

    /** The worst of its disks, after so much more time. */
    DiskHealth.State disk(long elapsedMs);

    /** See {@link io.highwater.replication.DiskHealth#isCalm}. */
    boolean areDisksCalm();

    /** Whether a log directory refuses records. */
    boolean isFull();

    /** The leaders that it cannot fetch from. */
    Set<Integer> unreachableLeaders();

    ControllerContact controller();

    /** Those in the response to its last heartbeat. */
    Reports reports();

    /** The other brokers that are neither fenced nor shutting down. */
    Set<Integer> otherActiveBrokers();

    /** All its replicas. */
    List<Copy> copies(DiskHealth.State disk, long nowMs);

    /** Asks another broker whether it is well. The result tells the answer so far, and never waits. */
    Supplier<Answer> ask(int brokerId);

    /**
     * Renews the broker's session, and then brings its replicas' roles up to all that the controller has decided. The
     * result tells how far that is, and never waits: WELL means done.
     */
    Supplier<Answer> confirmRoles();

    /** Publishes a verdict with its {@link BrokerHealth#leaseEndMs}, and does what it says. */
    void perform(Verdict verdict, long leaseEndMs, long nowMs);

    /** Tells all its leaders that these followers are silent. */
    void tellLeaders(Set<Integer> silentFollowers);
}
