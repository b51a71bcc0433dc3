package io.highwater.broker.replicas.diskwatch;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.inspection.journal.JournalEntry;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.Partitions;
import io.highwater.broker.time.Clock;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ControlPlane;
import io.highwater.replication.DiskHandover;
import io.highwater.replication.DiskHealth.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Looks at all disks ten times a second, and gives up or takes back the broker's work. It takes no partition's lock. */
public final class DiskWatch implements AutoCloseable {

    /** After so long, the broker assumes that others lead: the controller's answer may never reach it. */
    private static final long CONFIRMED_AFTER_MS = 1_500;

    /** A controller that has resigned can win the next election. If it does so often, no other one may be able to. */
    private static final int MAX_RESIGNATIONS = 5;

    private static final long RESIGN_EVERY_MS = 3_000;

    private final LiveConfig config;
    private final Partitions partitions;
    private final ControlPlane controlPlane;
    private final Consumer<Boolean> wantFence;
    private final PeerDisks peers;
    private final OwnReplicas replicas;
    private final DiskReports reports;
    private final DiskHandover handover = new DiskHandover();
    private final List<WatchedDisk> disks = new ArrayList<>();
    private @Nullable Repeater thread;
    private Consumer<Boolean> turnClientsAway = away -> {};
    private volatile @Nullable String handedOverFor;

    private long lastTickMs;
    private long handedOverAtMs;
    private int resignations;
    private long resignedAtMs;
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
        this.replicas = new OwnReplicas(config.current().nodeId(), partitions, controlPlane);
        this.reports = new DiskReports((disk, kind, text) -> addEvent(journal, disk, kind, text));
    }

    /** Starts the threads. The argument ends and refuses connections without their event loops, or stops that. */
    public void start(Consumer<Boolean> newTurnClientsAway) {
        turnClientsAway = newTurnClientsAway;
        partitions.disks().forEach(disk -> disks.add(new WatchedDisk(disk, disks.size() + 1)));
        lastTickMs = Clock.SYSTEM.monotonicMs();
        thread = new Repeater("highwater-disk-watch", WatchedDisk.TICK_MS, this::onTick, () -> {});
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
        boolean wasAway = handover.isAway();
        handover.onTick(
                state, () -> replicas.copies(handover.isAway() || isLogDirectoryStalled(settings), nowMs), nowMs);
        replicas.giveUp(handover.givenUp(), nowMs);
        String trouble = worst == null ? null : worst.trouble();
        if (handover.isAway() != wasAway) {
            onDecided(trouble, nowMs);
        }
        followHandover(state, nowMs);
        if (handover.neededBy() != null && !hasToldWhyItStays) {
            reports.warn(
                    trouble + ", but this broker keeps " + handover.neededBy() + " and all other partitions that have"
                            + " too few other in-sync replicas on brokers that say that their disks are well");
        }
        hasToldWhyItStays = handover.neededBy() != null;
    }

    private void onDecided(@Nullable String trouble, long nowMs) {
        wantFence.accept(handover.hasHandedOver());
        handedOverFor = handover.hasHandedOver() ? "it has given up its work because " + trouble : null;
        if (!handover.isAway()) {
            reports.warn("this broker takes back its work: its disks work again, or a partition needs it");
            return;
        }
        handedOverAtMs = nowMs;
        resignations = 0;
        String step = handover.hasHandedOver()
                ? "asks to be fenced"
                : "gives up " + handover.givenUp().size() + " of its replicas";
        reports.warn(trouble + ": this broker " + step + ", so that others take over. It returns when its"
                + " disks have worked for " + handover.returnAfterMs() / 1_000 + " s");
    }

    /** Only once others lead: before, clients would come back here, and a new controller would have to be found first. */
    private void followHandover(State state, long nowMs) {
        boolean isConfirmed =
                handover.hasHandedOver() ? controlPlane.lifecycle().fenced() : replicas.areOut();
        boolean isAway = handover.isAway() && (isConfirmed || nowMs - handedOverAtMs >= CONFIRMED_AFTER_MS);
        turnClientsAway.accept(isAway && state == State.HANGS); // or they would wait for their timeouts
        boolean mayResign =
                resignations == 0 || (resignations < MAX_RESIGNATIONS && nowMs - resignedAtMs >= RESIGN_EVERY_MS);
        if (isAway && mayResign && controlPlane.isActiveController()) {
            resignations++;
            resignedAtMs = nowMs;
            controlPlane.resign();
        }
    }

    /** If only the metadata log stalls, the partitions that need this broker work, and their clients must not be turned away. */
    private boolean isLogDirectoryStalled(BrokerConfig settings) {
        return partitions.disks().stream()
                .anyMatch(disk -> disk.state().isStalled() && settings.logDirs().contains(disk.path()));
    }

    private List<Integer> otherBrokers() {
        return controlPlane.image().brokers().stream()
                .filter(broker ->
                        broker.active() && broker.id() != config.current().nodeId())
                .map(BrokerView::id)
                .toList();
    }

    /** Each event belongs to a replica. One for each replica would push all others out of the journal. */
    private void addEvent(Journal journal, DirectoryDisk disk, JournalEntry.Kind kind, String text) {
        Stream.concat(
                        partitions.byDirectory().getOrDefault(disk.path(), List.of()).stream(),
                        partitions.hosted().stream())
                .findFirst()
                .ifPresent(replica -> journal.add(
                        kind, replica.topicPartition(), replica.role().leaderEpoch(), text));
    }
}
