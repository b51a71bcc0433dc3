package io.highwater.benchmark.network;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.network.RecordTimes.Writer;
import io.highwater.benchmark.nodes.Layout;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.OpenClients;
import io.highwater.benchmark.nodes.Poll;
import io.highwater.benchmark.nodes.RoutedCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One fault on a cluster that is in order, with new clients. */
final class FaultTrial {
    private static final Logger LOG = LoggerFactory.getLogger(FaultTrial.class);

    /** For so long all clients must flow before a fault counts as overcome. */
    private static final int CALM_MS = 4000;

    private final RoutedCluster cluster;
    private final ClusterAdmin admin;
    private final NetworkFault fault;
    private final int controller;
    private final List<Integer> plainBrokers;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final OpenClients clients;
    private final ClusterAdmin.Ends atStart;
    private final TrialClients traffic;
    private long sinceMs;
    private int leaderEpochsBefore;

    /** Starts the nodes that an earlier trial has left stopped, and the clients. */
    FaultTrial(RoutedCluster cluster, ClusterAdmin admin, NetworkFault fault) throws Exception {
        this.cluster = cluster;
        this.admin = admin;
        this.fault = fault;
        cluster.startStoppedNodes();
        admin.restorePreferredLeaders();
        controller = admin.activeController();
        plainBrokers = Layout.BROKERS.stream().filter(id -> id != controller).toList();
        atStart = admin.ends();
        clients = cluster.newClients(Map.of());
        traffic = new TrialClients(clients, threads, admin.newGroupOn(plainBrokers.get(0)), fault.recordBytes());
    }

    Figures run(int warmUpSeconds) throws Exception {
        double othersBefore = otherCpuSeconds();
        long startMs = TrialClients.nowMs();
        awaitFlow(warmUpSeconds * 1000L);
        measureFromNow();
        fault.strike(this);
        LOG.warn("{}: waiting for the recovery", fault.name());
        awaitRecovery();
        traffic.stop();
        long endMs = TrialClients.nowMs();
        double otherCores = Math.max(0, otherCpuSeconds() - othersBefore) / ((endMs - startMs) / 1e3);

        ClusterAdmin.Ends atEnd = admin.ends();
        Set<Integer> stored = traffic.stored(atStart.offsets(), atEnd.offsets());
        clients.closeAll();
        threads.shutdown();
        RecordTimes times = traffic.times();
        return new Figures(
                times.longestWaitMs(Writer.QUICK, sinceMs, endMs),
                times.longestWaitMs(Writer.DEFAULT, sinceMs, endMs),
                times.longestDelayMs(sinceMs, endMs),
                atEnd.leaderEpochs() - leaderEpochsBefore,
                times.lost(Writer.ACKS_ONE, sinceMs, stored),
                times.lost(Writer.QUICK, startMs, stored) + times.lost(Writer.DEFAULT, startMs, stored),
                times.failed(),
                otherCores);
    }

    RoutedCluster cluster() {
        return cluster;
    }

    /** The node that was the active controller at the start. */
    int controller() {
        return controller;
    }

    /** A broker that is not {@link #controller}. It coordinates the reader's group. */
    int victim() {
        return plainBrokers.get(0);
    }

    /** Another broker that is not {@link #controller}. */
    int other() {
        return plainBrokers.get(1);
    }

    /** Puts the cluster in order. What happened before counts only if it lost records with acks=all. */
    void measureFromNow() throws Exception {
        Poll.until("the leaders to stay", () -> {
            boolean wasInOrder = admin.restorePreferredLeaders();
            awaitFlow(wasInOrder ? 0 : CALM_MS);
            return wasInOrder;
        });
        leaderEpochsBefore = admin.ends().leaderEpochs();
        LOG.warn("{}: measuring; controller {}, victim {}, other {}", fault.name(), controller, victim(), other());
        sinceMs = TrialClients.nowMs();
    }

    /** Returns when the clients have flowed for a while, but within these bounds. */
    void holdUntilClientsFlow(int minSeconds, int maxSeconds) throws Exception {
        flowsWithin(CALM_MS, minSeconds, maxSeconds);
    }

    /** Waits until the replicas are in sync, unless a node is stopped, and the clients have flowed for a while. */
    void awaitRecovery() throws Exception {
        if (cluster.startedNodes().size() == cluster.layout().nodes().size()) {
            awaitInSync();
        }
        awaitFlow(CALM_MS);
    }

    void awaitInSync() throws Exception {
        admin.awaitInSync();
    }

    <T> Future<T> after(int seconds, Callable<T> step) {
        return threads.submit(() -> {
            TimeUnit.SECONDS.sleep(seconds);
            return step.call();
        });
    }

    private void awaitFlow(long calmMs) throws Exception {
        if (!flowsWithin(calmMs, 0, Poll.MAX_SECONDS)) {
            throw new IOException("waited " + Poll.MAX_SECONDS + " s for the records of all writers to be read");
        }
    }

    private boolean flowsWithin(long calmMs, int minSeconds, int maxSeconds) throws Exception {
        long startMs = TrialClients.nowMs();
        long stalledMs = startMs;
        for (long nowMs = startMs; nowMs - startMs < maxSeconds * 1000L; nowMs = TrialClients.nowMs()) {
            if (!traffic.flows()) {
                stalledMs = nowMs;
            } else if (nowMs - stalledMs >= calmMs && nowMs - startMs >= minSeconds * 1000L) {
                return true;
            }
            Thread.sleep(50);
        }
        return false;
    }

    private double otherCpuSeconds() throws IOException {
        double seconds = ProcFiles.otherCpuSeconds();
        for (MeasuredNode node : cluster.startedNodes()) {
            seconds -= ProcFiles.cpuSeconds(node.pid());
        }
        return seconds;
    }
}
