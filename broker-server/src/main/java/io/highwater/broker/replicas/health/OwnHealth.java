package io.highwater.broker.replicas.health;

import io.highwater.broker.inspection.BrokerCondition;
import io.highwater.broker.inspection.Cause;
import io.highwater.broker.inspection.Condition;
import io.highwater.broker.inspection.HealthAnswer;
import io.highwater.broker.inspection.NodeHealth;
import io.highwater.broker.replicas.ImageMembership;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.QuorumState;
import io.highwater.replication.Membership;
import io.highwater.replication.health.BrokerHistory;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.replication.health.ServiceLevel;
import io.highwater.replication.health.Verdict;
import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** This broker's health, for all that act on it or show it. Only {@link HealthWatch} changes it. Any thread. */
public final class OwnHealth implements Membership {
    /** A broker flaps if it has had this many recent setbacks. */
    private static final int FLAPS_FROM = 3;

    /** Long enough to learn of the successors, and of the outcome of the writes that were waiting. */
    private static final long RECENT_DOUBT_MS = 10_000;

    private final ControlPlane controlPlane;
    private final Clock clock;
    private final Supplier<List<Integer>> refusingBrokers;
    private final Membership registered;
    private final FollowerLinks links = new FollowerLinks();
    private final BrokerHistory history = new BrokerHistory(BrokerHistory.FIRST_WAIT_MS);
    private volatile boolean isStopping;
    private volatile long recentDoubtUntilMs = Long.MIN_VALUE;
    private volatile Latest latest = new Latest(Verdict.WELL, Long.MAX_VALUE, Set.of(), null);

    /**
     * The last judgement.
     *
     * @param leaseEndMs see {@link io.highwater.replication.health.BrokerHealth#leaseEndMs}
     * @param unreachableLeaders the brokers that this one cannot fetch from
     * @param whyNotReady a sentence about "it"; null if the broker can serve
     */
    public record Latest(
            Verdict verdict,
            long leaseEndMs,
            Set<Integer> unreachableLeaders,
            @Nullable String whyNotReady) {}

    /** The supplier lists the brokers that refuse the login of this one. */
    public OwnHealth(ControlPlane controlPlane, Supplier<List<Integer>> refusingBrokers, Clock clock) {
        this.clock = clock;
        this.controlPlane = controlPlane;
        this.refusingBrokers = refusingBrokers;
        this.registered = new ImageMembership(controlPlane::image);
    }

    public Latest latest() {
        return latest;
    }

    void set(Latest now) {
        long nowMs = clock.monotonicMs();
        if (mayBeReplaced(nowMs)) {
            recentDoubtUntilMs = nowMs + RECENT_DOUBT_MS;
        }
        latest = now;
    }

    void onStopping() {
        isStopping = true;
    }

    /** Records the progress of followers. */
    public FollowerLinks links() {
        return links;
    }

    /** How often the brokers have dropped out, as far as this one has seen. */
    public BrokerHistory history() {
        return history;
    }

    /** What it tells other brokers. */
    public HealthAnswer answer() {
        Latest now = latest;
        return new HealthAnswer(
                conditionOf(now), now.verdict().report().unreachable(), Set.copyOf(refusingBrokers.get()));
    }

    /** Why it does not serve, unless a disk hangs: that has its own condition. */
    public List<Condition> conditions() {
        Latest now = latest;
        String why = now.whyNotReady();
        if (why == null || conditionOf(now) == BrokerCondition.DISK_HANGS) {
            return List.of();
        }
        Cause cause = now.verdict().isCutOff() ? Cause.BROKER_CUT_OFF : Cause.BROKER_HANDED_OVER;
        return List.of(Condition.of(cause, "this broker", Condition.Severity.WAITING, why));
    }

    /** What it shows to people. */
    public NodeHealth facts() {
        Latest now = latest;
        return new NodeHealth(
                conditionOf(now).name(),
                now.verdict().isAway(),
                controlPlane.activeController() != QuorumState.NONE,
                now.unreachableLeaders().stream().sorted().toList(),
                now.verdict().report().unreachable().stream().sorted().toList(),
                controlPlane.image().brokers().stream()
                        .map(BrokerView::id)
                        .filter(this::flaps)
                        .sorted()
                        .toList());
    }

    private static BrokerCondition conditionOf(Latest now) {
        if (now.verdict().isCutOff()) {
            return BrokerCondition.CUT_OFF;
        }
        return switch (now.verdict().trouble()) {
            case DISK_HANGS -> BrokerCondition.DISK_HANGS;
            case DISK_CRAWLS -> BrokerCondition.DISK_CRAWLS;
            case DISK_FULL -> BrokerCondition.DISK_FULL;
            case UNREACHED, NONE -> {
                if (now.verdict().isAway()) {
                    yield BrokerCondition.HANDED_OVER;
                }
                // The verdict leaves the disks out if they are not to be handed over.
                yield now.whyNotReady() == null ? BrokerCondition.WELL : BrokerCondition.DISK_HANGS;
            }
        };
    }

    /** Whether that broker drops out again and again, and has not yet served for long enough since. */
    public boolean flaps(int brokerId) {
        long nowMs = clock.monotonicMs();
        return history.setbacks(brokerId, nowMs) >= FLAPS_FROM && !history.isSteady(brokerId, nowMs);
    }

    /** Whether it stops or {@link #mayBeReplaced}, or that was so a moment ago. Hot. */
    public boolean wasInDoubt() {
        long nowMs = clock.monotonicMs();
        return isStopping || nowMs < recentDoubtUntilMs || mayBeReplaced(nowMs);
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
        return !silent.isEmpty() && silent.contains(brokerId) && links.isOverdue(brokerId, clock.monotonicMs());
    }

    @Override
    public boolean isCutOff() {
        return latest.verdict().isCutOff();
    }

    @Override
    public boolean mayBeReplaced(long nowMs) {
        return nowMs >= latest.leaseEndMs();
    }

    @Override
    public boolean mayBeFencedEarly() {
        return latest.verdict().mayBeFencedEarly();
    }

    @Override
    public boolean isStopping() {
        return isStopping;
    }

    @Override
    public boolean isLate(int brokerId, long nowMs) {
        return links.isOverdue(brokerId, nowMs);
    }

    @Override
    public boolean redirectsReaders() {
        return latest.verdict().service() == ServiceLevel.REDIRECTS_READERS;
    }

    @Override
    public boolean mayBeStale() {
        return controlPlane.whyBehind() != null;
    }
}
