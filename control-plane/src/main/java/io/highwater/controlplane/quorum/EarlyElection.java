package io.highwater.controlplane.quorum;

import io.highwater.controlplane.Hosts;
import io.highwater.scheduling.Threads;
import io.highwater.storage.system.SystemError;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes this voter a candidate as soon as the process of the active controller has ended, instead of after {@code
 * controller.quorum.fetch.timeout.ms}. It has ended if the connection to it has broken and its listener refuses
 * connections {@value #REFUSALS} times in a row; otherwise the library's timeouts decide. The election itself follows
 * the library's rules: voters that still receive responses from the leader vote against the candidate (ADR 12).
 */
final class EarlyElection implements AutoCloseable {
    /** The number of refused connections in a row. */
    static final int REFUSALS = 2;

    /**
     * The maximum number of attempts. On a busy machine, the listener of a killed process is closed long after its
     * connections.
     */
    static final int MAX_DIALS = 10;

    /** The timeout of an attempt to connect. A timeout does not count as a refusal: the network may lose packets. */
    static final int CONNECT_TIMEOUT_MS = 1_000;

    /**
     * The delay between the candidatures of two voters, enough for a request and its response on a busy machine. Two
     * candidates at the same time would split the votes, and then wait for {@code
     * controller.quorum.election.timeout.ms}.
     */
    static final long TURN_MS = 150;

    /**
     * The delay between two candidatures of this voter. At the first one, the others may not have noticed yet that the
     * leader has gone.
     */
    static final long ATTEMPT_MS = 400;

    /** The maximum number of candidatures. Afterwards the library's timeouts are over as well. */
    static final int MAX_ATTEMPTS = 10;

    private static final Logger LOG = LoggerFactory.getLogger(EarlyElection.class);

    private final int nodeId;
    private final List<Integer> voters;
    private final long graceMs;
    private final ControlExecutor executor;
    private final Supplier<LeaderAndEpoch> leader;
    private final Candidate candidate;

    /**
     * The leader that last answered a Fetch; -1 after its process has ended. Another leader may only be unreachable
     * from here.
     */
    private volatile int reachedId = -1;

    private @Nullable Thread probe;
    private LeaderAndEpoch probed = LeaderAndEpoch.UNKNOWN;
    private LeaderAndEpoch stoodAgainst = LeaderAndEpoch.UNKNOWN;
    private boolean closed;

    /** Makes this voter a candidate. */
    @FunctionalInterface
    interface Candidate {
        /**
         * Asks the others for their votes now, because this leader has gone. Ignored if there is another leader.
         */
        void stand(int leaderId, int leaderEpoch);
    }

    /**
     * @param voters ids of all voters in the configuration; empty if only the metadata log has them
     * @param graceMs {@code highwater.controller.disconnect.grace.ms}: the time between two attempts to connect;
     *     negative to switch this off
     * @param leader the current leader according to the library
     */
    EarlyElection(
            int nodeId,
            List<Integer> voters,
            long graceMs,
            ControlExecutor executor,
            Supplier<LeaderAndEpoch> leader,
            Candidate candidate) {
        this.nodeId = nodeId;
        this.voters = voters;
        this.graceMs = graceMs;
        this.executor = executor;
        this.leader = leader;
        this.candidate = candidate;
    }

    /** Another controller has answered a Fetch as the leader. Any thread. */
    void onFetched(Node peer) {
        if (reachedId != peer.id() && leader.get().isLeader(peer.id())) {
            reachedId = peer.id();
        }
    }

    /**
     * Another controller could not be asked, or its connection ended before the answer. Any thread; returns at once.
     */
    synchronized void onUnreachable(Node peer) {
        LeaderAndEpoch lost = leader.get();
        if (closed || graceMs < 0 || !lost.isLeader(peer.id()) || reachedId != peer.id() || lost.equals(probed)) {
            return;
        }
        probed = lost;
        Thread thread = Threads.create("highwater-" + nodeId + "-leader-probe", () -> probe(lost, peer));
        probe = thread;
        thread.start();
    }

    /**
     * The leader resigns. The library makes the first of its successors a candidate at once, and the others much later.
     */
    void onResigned(int leaderId, int leaderEpoch, int placeAmongSuccessors) {
        LeaderAndEpoch resigned = new LeaderAndEpoch(OptionalInt.of(leaderId), leaderEpoch);
        if (graceMs >= 0 && placeAmongSuccessors > 0 && leader.get().equals(resigned)) {
            standAfter(placeAmongSuccessors * TURN_MS, resigned);
        }
    }

    private void probe(LeaderAndEpoch lost, Node peer) {
        boolean gone = false;
        try {
            int refusals = 0;
            for (int dial = 0; dial < MAX_DIALS && !gone && leader.get().equals(lost); dial++) {
                if (dial > 0) {
                    Thread.sleep(graceMs);
                }
                refusals = refuses(peer) ? refusals + 1 : 0;
                gone = refusals == REFUSALS;
            }
        } catch (InterruptedException closing) {
            return;
        }
        if (gone) {
            LOG.info(
                    "the active controller {} is gone: its connection ended and {} refuses connections; standing for"
                            + " election",
                    peer.id(),
                    Hosts.withPort(peer.host(), peer.port()));
            standAfter(turn(peer.id()) * TURN_MS, lost);
        } else {
            forget(lost);
        }
    }

    /**
     * How many voters become candidates before this one. If the others are not known, the node id is used, because ids
     * are usually consecutive.
     */
    private long turn(int goneId) {
        return voters.isEmpty()
                ? nodeId % 3
                : voters.stream().filter(id -> id < nodeId && id != goneId).count();
    }

    /** It is alive, or that is unknown. The next broken connection is checked again. */
    private synchronized void forget(LeaderAndEpoch lost) {
        if (lost.equals(probed)) {
            probed = LeaderAndEpoch.UNKNOWN;
        }
    }

    private static boolean refuses(Node peer) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(peer.host(), peer.port()), CONNECT_TIMEOUT_MS);
            return false;
        } catch (IOException e) {
            return SystemError.CONNECTION_REFUSED.causes(e);
        }
    }

    private synchronized void standAfter(long delayMs, LeaderAndEpoch former) {
        if (!closed && !former.equals(stoodAgainst)) {
            stoodAgainst = former;
            reachedId = -1;
            executor.after(delayMs, () -> stand(former, 1));
        }
    }

    private void stand(LeaderAndEpoch former, int attempt) {
        int leaderId = former.leaderId().orElseThrow();
        if (leader.get().equals(former) && reachedId != leaderId && attempt <= MAX_ATTEMPTS) {
            candidate.stand(leaderId, former.epoch());
            executor.after(ATTEMPT_MS, () -> stand(former, attempt + 1));
        }
    }

    /** Does not wait for a running attempt to connect. */
    @Override
    public synchronized void close() {
        closed = true;
        if (probe != null) {
            probe.interrupt();
        }
    }
}
