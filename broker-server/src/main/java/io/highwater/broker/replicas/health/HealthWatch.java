package io.highwater.broker.replicas.health;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.inspection.LeaderChangeField;
import io.highwater.broker.peer.HealthFields;
import io.highwater.broker.peer.PeerRequest;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.peer.Registrations;
import io.highwater.broker.replicas.LeaderChanges;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.replicas.diskwatch.DiskWatch;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.QuorumState;
import io.highwater.replication.DiskHealth.State;
import io.highwater.replication.health.ControllerContact;
import io.highwater.replication.health.Copy;
import io.highwater.replication.health.HealthLoop;
import io.highwater.replication.health.LocalBroker;
import io.highwater.replication.health.Reports;
import io.highwater.replication.health.Verdict;
import io.highwater.scheduling.Repeater;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Runs the {@link HealthLoop}, and connects it to the parts of this broker. */
public final class HealthWatch implements LocalBroker, AutoCloseable {
    private final int nodeId;
    private final LiveConfig config;
    private final Partitions partitions;
    private final ControlPlane controlPlane;
    private final OwnHealth own;
    private final DiskWatch disks;
    private final Supplier<Set<Integer>> unreachableLeaders;
    private final PeerRequests requests;
    private final OwnReplicas replicas;
    private final HealthLog log;
    private final LeaderChanges leaderChanges;

    /** The id of the controller's last question about a change of leaders. */
    private volatile long askedChange = LeaderChangeField.NONE.id();

    private @Nullable Repeater thread;
    private Consumer<Boolean> turnClientsAway = away -> {};
    private Runnable disconnectClients = () -> {};
    private CompletableFuture<?> reported = new CompletableFuture<>();
    private @Nullable ClusterImage lastImage;

    /**
     * What reports to the watch, beside the followers' fetches and the control plane.
     *
     * @param unreachableLeaders of the fetchers
     * @param requests for other brokers, on an event loop that appends nothing
     */
    public record Detectors(DiskWatch disks, Supplier<Set<Integer>> unreachableLeaders, PeerRequests requests) {}

    /**
     * @param workers for what takes the locks of partitions
     * @param warn must not wait for the log file
     */
    public HealthWatch(
            LiveConfig config,
            Partitions partitions,
            ControlPlane controlPlane,
            OwnHealth own,
            Detectors detectors,
            Executor workers,
            Consumer<String> warn) {
        this.nodeId = config.current().nodeId();
        this.config = config;
        this.partitions = partitions;
        this.controlPlane = controlPlane;
        this.own = own;
        this.disks = detectors.disks();
        this.unreachableLeaders = detectors.unreachableLeaders();
        this.requests = detectors.requests();
        this.replicas = new OwnReplicas(nodeId, partitions, controlPlane, workers);
        this.log = new HealthLog(warn);
        this.leaderChanges = new LeaderChanges(partitions, workers);
    }

    /**
     * Starts the threads.
     *
     * @param newTurnClientsAway ends and refuses connections without their event loops, or stops that
     * @param newDisconnectClients ends the open connections whose clients lose and duplicate nothing by that
     */
    public void start(Consumer<Boolean> newTurnClientsAway, Runnable newDisconnectClients) {
        disconnectClients = newDisconnectClients;
        turnClientsAway = newTurnClientsAway;
        disks.start();
        controlPlane.lifecycle().attach(LeaderChangeField.NONE.write());
        report(Verdict.WELL);
        int sessionTimeoutMs = config.current().getInt("broker.session.timeout.ms");
        HealthLoop loop = new HealthLoop(
                nodeId, sessionTimeoutMs, this, own.links(), partitions.clock().monotonicMs());
        thread = new Repeater("highwater-health-watch", () -> onTick(loop), () -> {}, partitions.clock());
        thread.start();
    }

    /** From now on, the leaders of this broker acknowledge nothing that their successors could lack. Any thread. */
    public void onStopping() {
        own.onStopping();
    }

    @Override
    public void close() {
        if (thread != null) {
            thread.stop();
        }
        disks.close();
    }

    private long onTick(HealthLoop loop) {
        long nowMs = partitions.clock().monotonicMs();
        ClusterImage image = controlPlane.image();
        if (image != lastImage) {
            lastImage = image;
            own.history().onBrokers(Registrations.of(image), nowMs);
        }
        prepareLeaderChange();
        return loop.onTick(config.current().watchesLinks(), nowMs);
    }

    /** The controller repeats its question in each response until it has the answer. */
    private void prepareLeaderChange() {
        LeaderChangeField asked = Objects.requireNonNullElse(
                LeaderChangeField.read(controlPlane.lifecycle().received()), LeaderChangeField.NONE);
        if (asked.id() != askedChange) {
            askedChange = asked.id();
            var unused = leaderChanges.prepare(asked).thenAccept(answer -> {
                if (answer.id() == askedChange) {
                    controlPlane.lifecycle().attach(answer.write());
                }
            });
        }
    }

    @Override
    public Overview overview() {
        return replicas.overview(partitions.clock().wallMs());
    }

    @Override
    public State disk(long elapsedMs) {
        BrokerConfig settings = config.current();
        State worst = disks.onTick(
                elapsedMs,
                settings.getBoolean("highwater.disk.writeback.enable"),
                controlPlane.image().brokers().size() == 1);
        return settings.getBoolean("highwater.disk.handover.enable") ? worst : State.WELL;
    }

    @Override
    public boolean areDisksCalm() {
        return disks.isCalm();
    }

    @Override
    public boolean isFull() {
        return partitions.isAnyDirectoryFull();
    }

    @Override
    public Set<Integer> unreachableLeaders() {
        return unreachableLeaders.get();
    }

    @Override
    public ControllerContact controller() {
        boolean isReachable = controlPlane.activeController() != QuorumState.NONE;
        return new ControllerContact(
                isReachable,
                controlPlane.isActiveController(),
                !isReachable && controlPlane.isNeededForQuorum(),
                controlPlane.lifecycle().fenced(),
                replicas.areOut(),
                reported.isDone());
    }

    @Override
    public Reports reports() {
        return HealthFields.read(controlPlane.lifecycle().received());
    }

    /** If only the metadata log stalls, the partitions that need this broker work, and their clients must not be turned away. */
    @Override
    public List<Copy> copies(State disk, long nowMs) {
        boolean onlyMetadataStall =
                disk.isStalled() && !disks.isAnyStalled(config.current().logDirs());
        return replicas.copies(own.latest().verdict().isAway() || !onlyMetadataStall, nowMs);
    }

    /** A broker of Kafka counts as well if it answers. */
    @Override
    public Supplier<Answer> ask(int brokerId) {
        var noTopics = PeerRequest.of(new DescribeLogDirsRequestData(), DescribeLogDirsResponseData.class);
        Future<Answer> answer = requests.send(brokerId, noTopics)
                .map(described -> isWell(described) ? Answer.WELL : Answer.UNWELL)
                .otherwise(Answer.FAILED);
        return () -> answer.isComplete() ? answer.result() : Answer.PENDING;
    }

    @Override
    public Supplier<Answer> confirmRoles() {
        return new RoleConfirmation(controlPlane, controlPlane.lifecycle()::renewSession, partitions::applied);
    }

    /** A directory that is offline does not count: its replicas have left their ISRs. */
    private static boolean isWell(DescribeLogDirsResponseData described) {
        return described.errorCode() == Errors.NONE.code()
                && described.results().stream().noneMatch(each -> each.errorCode() == Errors.REQUEST_TIMED_OUT.code());
    }

    @Override
    public void perform(Verdict verdict, long leaseEndMs, long nowMs) {
        Verdict before = own.latest().verdict();
        log.onVerdict(verdict, disks.trouble());
        String hung = disks.whyNotReady();
        own.set(new OwnHealth.Latest(
                verdict, leaseEndMs, unreachableLeaders(), hung == null ? log.whyNotReady() : hung));
        partitions.parked().wake(); // also for the same verdict: the lease is new, and followers may be late no more
        if (verdict.wantsFence() != before.wantsFence()) {
            controlPlane.lifecycle().wantFence(verdict.wantsFence());
        }
        if (!verdict.report().equals(before.report())) {
            report(verdict);
        }
        replicas.giveUp(verdict.givenUp(), verdict.pausesGivenUp(), nowMs);
        turnClientsAway.accept(verdict.closesListeners());
        if (verdict.sendsClientsAway() && !before.sendsClientsAway()) {
            disconnectClients.run(); // waiting requests end with their connections
        }
        if (verdict.resigns()) {
            controlPlane.resign();
        }
    }

    private void report(Verdict verdict) {
        controlPlane.lifecycle().attach(HealthFields.write(new Reports(Map.of(nodeId, verdict.report()))));
        if (verdict.report().hasUnreplicatedWrites()) {
            reported = controlPlane.lifecycle().renewSession().toCompletableFuture();
        }
    }

    @Override
    public void tellLeaders(Set<Integer> silentFollowers) {
        replicas.tellLeaders(silentFollowers, own);
    }

    @Override
    public Set<Integer> otherActiveBrokers() {
        return controlPlane.image().brokers().stream()
                .filter(broker -> broker.active() && broker.id() != nodeId)
                .map(BrokerView::id)
                .collect(Collectors.toSet());
    }
}
