package io.highwater.broker.diskwatch;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.observe.journal.Journal;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.time.Clock;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.DiskHandover;
import io.highwater.replication.DiskHandover.Copy;
import io.highwater.replication.DiskHealth.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Looks at all disks ten times a second, and gives up or takes back the broker's work. It takes no partition's lock. */
public final class DiskWatch implements AutoCloseable {
    private static final long TICK_MS = 100;

    /** After so long, the broker assumes that it is fenced: the controller's answer may never reach it. */
    private static final long FENCED_AFTER_MS = 1_500;

    private final LiveConfig config;
    private final Partitions partitions;
    private final ControlPlane controlPlane;
    private final Consumer<Boolean> wantFence;
    private final PeerDisks peers;
    private final DiskReports reports;
    private final DiskHandover handover = new DiskHandover();
    private final List<WatchedDisk> disks = new ArrayList<>();
    private @Nullable Repeater thread;
    private Consumer<Boolean> turnClientsAway = away -> {};
    private volatile @Nullable String handedOverFor;

    private long lastTickMs;
    private long handedOverAtMs;
    private boolean hasResigned;
    private boolean hasToldWhyItStays;

    /** @param requests for other brokers, on an event loop that appends nothing */
    public DiskWatch(
            LiveConfig config,
            Partitions partitions,
            ControlPlane controlPlane,
            Consumer<Boolean> wantFence,
            PeerRequests requests,
            Journal journal) {
        this.config = config;
        this.partitions = partitions;
        this.controlPlane = controlPlane;
        this.wantFence = wantFence;
        this.peers = new PeerDisks(requests);
        this.reports = new DiskReports(partitions, journal);
    }

    /** Starts the threads. The argument ends and refuses connections without their event loops, or stops that. */
    public void start(Consumer<Boolean> newTurnClientsAway) {
        turnClientsAway = newTurnClientsAway;
        partitions.disks().forEach(disk -> disks.add(new WatchedDisk(disk, disks.size() + 1)));
        lastTickMs = Clock.SYSTEM.monotonicMs();
        thread = new Repeater("highwater-disk-watch", TICK_MS, this::onTick, () -> {});
    }

    /** Why the broker cannot serve; null if no disk is the cause. One that only crawls still serves. Any thread. */
    public @Nullable String whyNotReady() {
        return partitions.disks().stream()
                .filter(disk -> disk.state() == State.HANGS)
                .map(DirectoryDisk::trouble)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(handedOverFor);
    }

    @Override
    public void close() {
        if (thread != null) {
            thread.stop();
        }
        disks.forEach(WatchedDisk::stop);
        reports.close();
    }

    private void onTick() {
        long nowMs = Clock.SYSTEM.monotonicMs();
        BrokerConfig settings = config.current();
        for (WatchedDisk each : disks) {
            each.disk().writeBack().turn(settings.getBoolean("highwater.disk.writeback.enable"));
            each.onTick(nowMs - lastTickMs);
            reports.look(each.disk());
        }
        lastTickMs = nowMs;
        DirectoryDisk worst = partitions.disks().stream()
                .max(Comparator.comparing(DirectoryDisk::state))
                .orElse(null);
        State state =
                worst != null && settings.getBoolean("highwater.disk.handover.enable") ? worst.state() : State.WELL;
        if (state != State.WELL && !handover.hasHandedOver()) {
            peers.ask(otherBrokers(), handover, nowMs);
        }
        boolean hadHandedOver = handover.hasHandedOver();
        handover.onTick(state, this::copies, nowMs);
        String trouble = worst == null ? null : worst.trouble();
        if (handover.hasHandedOver() != hadHandedOver) {
            onDecided(trouble, nowMs);
        }
        followHandover(state, nowMs);
        if (handover.neededBy() != null && !hasToldWhyItStays) {
            reports.warn(trouble + ", but this broker keeps its work for now: " + handover.neededBy()
                    + " has too few other in-sync replicas on brokers that say that their disks are well");
        }
        hasToldWhyItStays = handover.neededBy() != null;
    }

    private void onDecided(@Nullable String trouble, long nowMs) {
        wantFence.accept(handover.hasHandedOver());
        if (handover.hasHandedOver()) {
            handedOverFor = "it has given up its work because " + trouble;
            handedOverAtMs = nowMs;
            hasResigned = false;
            reports.warn(trouble + ": this broker asks to be fenced, so that others take over. It returns when its"
                    + " disks have worked for " + handover.returnAfterMs() / 1_000 + " s");
        } else {
            handedOverFor = null;
            reports.warn("this broker asks to be unfenced: its disks work again, or a partition needs it");
        }
    }

    /** Only once it is fenced: before, clients would come back here, and a new controller would have to be found first. */
    private void followHandover(State state, long nowMs) {
        boolean isAway = handover.hasHandedOver()
                && (controlPlane.lifecycle().fenced() || nowMs - handedOverAtMs >= FENCED_AFTER_MS);
        turnClientsAway.accept(isAway && state == State.HANGS); // or they would wait for their timeouts
        if (isAway && !hasResigned && controlPlane.isActiveController()) {
            hasResigned = true;
            controlPlane.resign();
        }
    }

    private List<Integer> otherBrokers() {
        return controlPlane.image().brokers().stream()
                .filter(broker ->
                        broker.active() && broker.id() != config.current().nodeId())
                .map(BrokerView::id)
                .toList();
    }

    private List<Copy> copies() {
        ClusterImage image = controlPlane.image();
        int nodeId = config.current().nodeId();
        List<Copy> copies = new ArrayList<>();
        for (Partition partition : partitions.hosted()) {
            PartitionView view = image.partition(
                    partition.topicId(), partition.topicPartition().partition());
            if (view != null && !partition.isGone()) {
                int minInSync = partition.log().settings().replication().minInSyncReplicas();
                copies.add(new Copy(
                        partition.topicPartition().toString(),
                        view.inSyncReplicas().stream()
                                .filter(id -> id != nodeId)
                                .toList(),
                        Math.max(1, Math.min(minInSync, view.replicas().size()))));
            }
        }
        return copies;
    }
}
