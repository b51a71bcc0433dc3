package io.highwater.broker.replicas.health;

import io.highwater.broker.replicas.ImageMembership;
import io.highwater.broker.time.Clock;
import io.highwater.controlplane.ControlPlane;
import io.highwater.replication.Membership;
import io.highwater.replication.health.BrokerHistory;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.replication.health.Verdict;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** This broker's health, for all that act on it or show it. Only {@link HealthWatch} changes it. Any thread. */
public final class OwnHealth implements Membership {
    private final ControlPlane controlPlane;
    private final Membership registered;
    private final FollowerLinks links = new FollowerLinks();
    private final BrokerHistory history = new BrokerHistory(BrokerHistory.FIRST_WAIT_MS);
    private volatile Latest latest = new Latest(Verdict.WELL, Set.of(), null);

    /**
     * The last judgement.
     *
     * @param unreachableLeaders the brokers that this one cannot fetch from
     * @param whyNotReady a sentence about "it"; null if the broker can serve
     */
    public record Latest(
            Verdict verdict,
            Set<Integer> unreachableLeaders,
            @Nullable String whyNotReady) {}

    public OwnHealth(ControlPlane controlPlane) {
        this.controlPlane = controlPlane;
        this.registered = new ImageMembership(controlPlane::image);
    }

    public Latest latest() {
        return latest;
    }

    void set(Latest now) {
        latest = now;
    }

    /** To be told of the followers' fetches. */
    public FollowerLinks links() {
        return links;
    }

    /** How often the brokers have dropped out, as far as this one has seen. */
    public BrokerHistory history() {
        return history;
    }

    /** Why a client's request is to close its connection; null if it is served. Hot. */
    public @Nullable String whyClientsMustLeave() {
        Latest now = latest;
        return now.verdict().sendsClientsAway() ? now.whyNotReady() : null;
    }

    @Override
    public boolean isActive(int brokerId) {
        return registered.isActive(brokerId);
    }

    @Override
    public long brokerEpoch(int brokerId) {
        return registered.brokerEpoch(brokerId);
    }

    @Override
    public boolean isSilent(int brokerId) {
        Set<Integer> silent = latest.verdict().silentFollowers();
        return !silent.isEmpty() && silent.contains(brokerId) && links.isOverdue(brokerId, Clock.SYSTEM.monotonicMs());
    }

    @Override
    public boolean isCutOff() {
        return latest.verdict().isCutOff();
    }

    @Override
    public boolean mayBeStale() {
        return controlPlane.whyBehind() != null;
    }
}
