package io.highwater.broker.cluster.balance;

import io.highwater.broker.cluster.balance.plan.BalanceRequests;
import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.cluster.balance.plan.BalanceSettings;
import io.highwater.broker.cluster.balance.plan.ClusterState;
import io.highwater.broker.cluster.balance.plan.Move;
import io.highwater.broker.cluster.balance.plan.MoveScheduler;
import io.highwater.broker.cluster.balance.plan.MoveScheduler.Round;
import io.highwater.broker.cluster.balance.plan.MoveStatus;
import io.highwater.broker.cluster.balance.plan.PartitionFacts;
import io.highwater.broker.cluster.balance.state.CurrentMoves;
import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.inspection.LeaderChangeField;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageListener;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Repeater;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rounds of the {@link MoveScheduler} while there is work. One broker does that, the one that the stored setting
 * {@code runner} names. When it is fenced or restarts, another one writes its own name there.
 *
 * <p>Kafka has no conditional reassignment. So a round can replace one that another tool has started in the same
 * moment, and a broker that was paused in the middle of a round can send that round's moves late. Both only move
 * replicas: the controller keeps their number unless a new factor was requested, and removes an old one only when the
 * new ones are in sync.
 */
public final class Balancer implements ImageListener, AutoCloseable {
    static final Logger LOG = LoggerFactory.getLogger(Balancer.class);
    private static final String UNPREPARED = "the leader has not confirmed that its followers have all records";

    private static final long TICK_MS = 250;

    /** Between rounds while nothing is to do. A new request or a broker's change ends it. */
    private static final long IDLE_MS = 10_000;

    /** Between rounds while nothing can be done. */
    private static final long STALLED_MS = 2_000;

    /** A round is followed by a pause this many times as long as it took to read and plan. */
    private static final int PAUSE_FACTOR = 4;

    /** Progress alone is stored no more often. */
    private static final long PROGRESS_MS = 2_000;

    /** Brokers offer to run one after another, in the order of their ids. This is the longest wait. */
    private static final int MAX_CLAIM_TICKS = 20;

    /** In one round. The controller writes at most 10,000 records for one request. */
    private static final int MAX_ENDED_FACTORS = 5_000;

    private final int nodeId;
    private final ControlPlane controlPlane;
    private final CurrentMoves moves;
    private final ClusterReader reader;
    private final ControllerCalls controller;
    private final Clock clock;
    private final Repeater thread;
    private final AtomicBoolean hasNews = new AtomicBoolean();

    private final MoveScheduler scheduler = new MoveScheduler();
    private int ticksWithoutRunner;
    private long nextRoundMs = Long.MIN_VALUE;
    private long storedMs;
    private List<Object> lastOrders = List.of();
    private @Nullable String lastFailure;

    /**
     * Does nothing before {@link #start}.
     *
     * @param flaps whether a broker drops out again and again
     */
    public Balancer(
            ControlPlane controlPlane,
            LiveConfig config,
            CurrentMoves moves,
            PeerRequests surveys,
            PeerRequests pings,
            IntPredicate flaps,
            Clock clock) {
        this.nodeId = config.current().nodeId();
        this.controlPlane = controlPlane;
        this.moves = moves;
        this.clock = clock;
        this.thread = new Repeater("highwater-balancer", this::tick, () -> {}, clock);
        this.reader = new ClusterReader(controlPlane::image, config, surveys, pings, flaps, clock);
        this.controller = new ControllerCalls(controlPlane, clock);
        config.onChange(now -> thread.runWithin(TICK_MS));
    }

    /** The handlers of the commands. */
    public BalanceApi api() {
        return new BalanceApi(controlPlane, reader, controller);
    }

    /** Starts its thread. */
    public void start() {
        thread.start();
    }

    @Override
    public void onChange(ImageChange change) {
        if (!change.changedBrokers().isEmpty()) {
            reader.onBrokers(change.after());
            hasNews.set(true);
        }
        controller.onChange(change);
        thread.runWithin(TICK_MS);
    }

    @Override
    public void close() {
        thread.stopNow();
    }

    /** A broker that does not run the balancer has nothing to do until settings or metadata change. */
    private long tick() {
        long startMs = clock.monotonicMs();
        try {
            try {
                step();
            } catch (BalanceException e) {
                onFailure(String.valueOf(e.getMessage()), null);
            } catch (RuntimeException e) {
                onFailure("the balancer has failed: " + e, e);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        boolean isInvolved = ticksWithoutRunner > 0 || isRunner(controlPlane.image());
        long nextMs = Math.max(clock.monotonicMs() + TICK_MS, hasNews.get() ? startMs : nextRoundMs);
        return isInvolved || nextRoundMs > startMs ? nextMs - startMs : IDLE_MS;
    }

    private void onFailure(String reason, @Nullable RuntimeException bug) throws InterruptedException {
        if (!reason.equals(lastFailure) && !thread.isStopped()) {
            LOG.warn("replicas cannot be moved for now: {}", reason, bug);
        }
        lastFailure = reason;
        nextRoundMs = clock.monotonicMs() + STALLED_MS;
        MoveStatus before = StoredMoves.of(controlPlane.image()).status();
        MoveStatus failed = before.stalledBy(reason);
        try {
            if (isRunner(controlPlane.image()) && !failed.equals(before)) {
                controller.store(StoredMoves.changes(failed));
            }
        } catch (BalanceException | RuntimeException e) { // an exception would end all later ticks
            LOG.debug("the failure cannot be stored either: {}", e.toString());
        }
    }

    private void step() throws BalanceException, InterruptedException {
        StoredMoves stored = moves.stored();
        BalanceSettings settings = reader.settings();
        List<Object> orders = List.of(stored.requests(), settings);
        boolean isDue = hasNews.getAndSet(false) || !orders.equals(lastOrders) || clock.monotonicMs() >= nextRoundMs;
        lastOrders = orders;
        ClusterImage image = controlPlane.image();
        BrokerView self = image.broker(nodeId);
        if (!isDue
                || self == null
                || !self.active()
                || self.brokerEpoch() != controlPlane.lifecycle().brokerEpoch()) {
            return;
        }
        boolean hasWork = settings.automatic()
                || !stored.requests().equals(BalanceRequests.NONE)
                || !stored.factorRequests().isEmpty()
                || !stored.minimums().isEmpty()
                || !stored.status().equals(MoveStatus.IDLE);
        if (!isRunner(image)) {
            offerToRun(image, self, hasWork);
        } else if (hasWork) {
            runRound(settings);
        } else {
            controller.store(Collections.singletonMap(StoredMoves.RUNNER, null));
        }
    }

    private boolean isRunner(ClusterImage image) {
        BrokerView self = image.broker(nodeId);
        return self != null && isRunner(image, self);
    }

    private static boolean isRunner(ClusterImage image, BrokerView broker) {
        return broker.active()
                && StoredMoves.runner(broker)
                        .equals(image.config(StoredMoves.RESOURCE).get(StoredMoves.RUNNER));
    }

    /** If two offer at once, the metadata log decides: the later name stands. */
    private void offerToRun(ClusterImage image, BrokerView self, boolean hasWork)
            throws BalanceException, InterruptedException {
        if (!hasWork || image.brokers().stream().anyMatch(broker -> isRunner(image, broker))) {
            ticksWithoutRunner = 0;
            return;
        }
        long before = image.brokers().stream()
                .filter(broker -> broker.active() && broker.id() < nodeId)
                .count();
        if (ticksWithoutRunner++ >= Math.min(MAX_CLAIM_TICKS, 4 * before)) {
            controller.store(Collections.singletonMap(StoredMoves.RUNNER, StoredMoves.runner(self)));
            LOG.info("this broker runs the balancer");
            hasNews.set(true);
        }
    }

    private void runRound(BalanceSettings settings) throws BalanceException, InterruptedException {
        long startMs = clock.monotonicMs();
        ClusterState cluster = reader.read();
        StoredMoves stored = StoredMoves.of(controlPlane.image());
        long readMs = clock.monotonicMs();
        Round round = scheduler.onRound(
                cluster, stored.requests(), settings, stored.status().running(), readMs);
        long endMs = clock.monotonicMs();
        if (!isRunner(controlPlane.image())) {
            return;
        }
        perform(round, stored);
        new LoweredMinimums(controlPlane, reader, controller).restore(cluster);
        lastFailure = null;

        MoveStatus status = round.status();
        boolean waits = status.stalled()
                || (status.movesLeft() == 0 && stored.drains().values().stream().anyMatch(Drain::unregister));
        long pauseMs = waits
                ? STALLED_MS
                : status.movesLeft() == 0
                                && !round.balanced()
                                && stored.factorRequests().isEmpty()
                        ? IDLE_MS
                        : 0;
        // Waiting for a silent broker is no work.
        long workMs = Math.min(readMs - startMs, 1_000) + endMs - readMs;
        nextRoundMs =
                endMs + Math.max(Math.min(pauseMs, Math.max(TICK_MS, settings.deadAfterMs())), PAUSE_FACTOR * workMs);
    }

    private void perform(Round round, StoredMoves stored) throws BalanceException, InterruptedException {
        for (int broker : round.unregister()) {
            controller.unregister(broker);
            LOG.info("broker {} is empty and down, and was unregistered", broker);
        }
        MoveStatus before = stored.status();
        MoveStatus status = round.status();
        long nowMs = clock.monotonicMs();
        if (status.hasNewsSince(before) || (!status.equals(before) && nowMs - storedMs >= PROGRESS_MS)) {
            controller.store(StoredMoves.changes(status));
            storedMs = nowMs;
            logProblems(status, before);
        }
        if (!round.start().isEmpty() || !round.cancel().isEmpty()) {
            reassign(round);
        }
        Map<String, @Nullable String> ended = new HashMap<>();
        round.endedDrains().forEach(broker -> ended.put(StoredMoves.drain(broker), null));
        stored.endedFactorRequests(round.endedFactors(), controlPlane.image()).stream()
                .limit(MAX_ENDED_FACTORS)
                .forEach(request -> ended.put(request.name(), null));
        if (round.balanced()) {
            int unelected = 0;
            for (List<PartitionFacts> some : round.elect().stream()
                    .gather(Gatherers.windowFixed(LeaderChangeField.MAX_PARTITIONS))
                    .toList()) {
                List<PartitionFacts> ready = reader.prepareLeaderChange(some);
                controller.elect(ready);
                unelected += some.size() - ready.size();
            }
            ended.put(
                    StoredMoves.BALANCE,
                    !status.problems().isEmpty()
                            ? status.problems().get(0).sentence()
                            : unelected == 0
                                    ? StoredMoves.DONE
                                    : "Not all preferred leaders lead: " + UNPREPARED + ".");
            LOG.info("the request to balance has ended");
        }
        if (!ended.isEmpty()) {
            controller.store(ended);
        }
    }

    private void reassign(Round round) throws InterruptedException {
        Set<PartitionFacts> unprepared = prepareLeaders(round);
        unprepared.forEach(partition -> scheduler.onRefused(partition, UNPREPARED, clock.monotonicMs()));
        List<Move> start = round.start().stream()
                .filter(move -> !unprepared.contains(move.partition()))
                .toList();
        List<PartitionFacts> cancel = round.cancel().stream()
                .filter(each -> !unprepared.contains(each))
                .toList();
        List<PartitionFacts> all = new ArrayList<>(cancel);
        start.forEach(move -> all.add(move.partition()));
        Function<PartitionFacts, @Nullable String> refusal;
        try {
            Map<TopicPartition, String> refused = controller.reassign(start, cancel);
            refusal = partition -> refused.get(new TopicPartition(partition.topic(), partition.index()));
        } catch (BalanceException e) {
            refusal = partition -> e.getMessage();
        }
        for (PartitionFacts partition : all) {
            String reason = refusal.apply(partition);
            if (reason != null) {
                scheduler.onRefused(partition, reason, clock.monotonicMs());
            }
        }
        cancel.forEach(partition -> LOG.info("cancelling the move of {}", partition.name()));
        for (Move move : start) {
            if (!move.adding().isEmpty() || move.changesFactor()) {
                PartitionFacts partition = move.partition();
                LOG.info(
                        "moving {} from {} to {}: {} bytes",
                        partition.name(),
                        partition.replicas(),
                        move.to(),
                        move.bytes());
            }
        }
    }

    /**
     * A move that only removes the leader changes it at once, and so does the cancelling of one whose new replica leads. In
     * any other move, the leader itself picks the moment. Returns the partitions that are not ready for that.
     */
    private Set<PartitionFacts> prepareLeaders(Round round) throws InterruptedException {
        Set<PartitionFacts> deposed = new LinkedHashSet<>();
        round.cancel().stream()
                .filter(each -> each.adding().contains(each.leader()))
                .forEach(deposed::add);
        round.start().stream()
                .filter(move -> move.adding().isEmpty()
                        && move.removing().contains(move.partition().leader()))
                .forEach(move -> deposed.add(move.partition()));
        reader.prepareLeaderChange(
                        deposed.stream().limit(LeaderChangeField.MAX_PARTITIONS).toList())
                .forEach(deposed::remove);
        return deposed;
    }

    private static void logProblems(MoveStatus status, MoveStatus before) {
        Set<String> known =
                before.problems().stream().map(MoveStatus.Problem::reason).collect(Collectors.toSet());
        status.problems().stream()
                .filter(problem -> !known.contains(problem.reason()))
                .forEach(problem -> LOG.warn("{}", Phrases.printable(problem.sentence())));
    }
}
