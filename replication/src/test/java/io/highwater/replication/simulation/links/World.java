package io.highwater.replication.simulation.links;

import io.highwater.replication.health.HealthReport;
import io.highwater.replication.health.Verdict;
import io.highwater.replication.simulation.Timeline;
import io.highwater.replication.simulation.links.Metadata.Placed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The nodes, the links between them, and the writers of one run. */
final class World {
    static final List<Integer> BROKERS = List.of(1, 2, 3);
    static final long HEARTBEAT_MS = 700;
    static final long SESSION_MS = 9_000;

    /** Like that of a machine, the clock does not begin at 0. */
    private static final long START_MS = 1_000_000;

    final Timeline time = new Timeline();
    final Random random;
    final List<Integer> voters;

    /** False if only Kafka's timeouts decide. Silent connections are replaced in both modes. */
    final boolean isEarly;

    final boolean isTraced;
    final List<Writer> writers = new ArrayList<>();

    /** Also those that a test has added. */
    final List<Writer> clients = new ArrayList<>();

    private final Scenario.Loss loss;
    private final boolean[][] isBroken = new boolean[4][4];
    private final Node[] nodes = new Node[4];
    private final List<Ledger> ledgers = new ArrayList<>();
    private Metadata committed;
    private long lastNumber;
    private int leaderChanges;

    World(Scenario scenario, boolean isEarly, boolean isTraced) {
        this.random = new Random(scenario.toString().hashCode());
        this.voters = scenario.isCombined() ? BROKERS : List.of(0);
        this.isEarly = isEarly;
        this.isTraced = isTraced;
        this.loss = scenario.loss();
        this.committed = Metadata.first(scenario.hasSingles());
        committed.partitions().forEach(partition -> ledgers.add(new Ledger()));
        runFor(START_MS);
        for (int id = scenario.isCombined() ? 1 : 0; id < nodes.length; id++) {
            nodes[id] = new Node(this, id, null);
        }
        Arrays.stream(nodes).filter(Objects::nonNull).forEach(Node::start);
        writers.addAll(startWriters(Writer.Kind.IDEMPOTENT));
    }

    /** One for each partition with three replicas. */
    List<Writer> startWriters(Writer.Kind kind) {
        List<Writer> started =
                BROKERS.stream().map(id -> new Writer(this, id - 1, kind)).toList();
        started.forEach(writer -> time.after(random.nextInt(300), writer::write));
        return started;
    }

    void runFor(long ms) {
        long untilMs = time.nowMs() + ms;
        boolean goesOn = true;
        while (goesOn) {
            goesOn = time.step(untilMs);
        }
    }

    // Faults.

    /** Mends all others. */
    void breakLinks(String links) {
        say("-- broken links: [%s]", links);
        for (int from = 0; from < nodes.length; from++) {
            for (int to = 0; to < nodes.length; to++) {
                isBroken[from][to] = links.contains(from + "" + to);
            }
        }
    }

    void begin(Scenario.Second fault, int id) {
        say("-- %s of %d", fault, id);
        if (fault == Scenario.Second.KILL) {
            nodes[id].kill();
            disconnectClients(id);
        } else {
            nodes[id].broker().setDiskFault(fault);
        }
    }

    void end(Scenario.Second fault, int id) {
        say("-- end of %s of %d", fault, id);
        if (fault == Scenario.Second.KILL) {
            nodes[id] = new Node(this, id, nodes[id]);
            nodes[id].start();
        } else {
            nodes[id].broker().setDiskFault(Scenario.Second.NONE);
        }
    }

    /** Whether a packet of a connection from {@code client} to {@code server} arrives. */
    boolean passes(int client, int server, boolean isFromClient) {
        boolean takesClientsLink = isFromClient || loss == Scenario.Loss.CONNECTIONS;
        return takesClientsLink ? !isBroken[client][server] : !isBroken[server][client];
    }

    boolean connects(int client, int server) {
        return nodes[server].isAlive() && passes(client, server, true) && passes(client, server, false);
    }

    void disconnectClients(int id) {
        clients.forEach(writer -> writer.onDisconnected(id));
    }

    // What has happened.

    void onCommitted(Metadata next) {
        if (!committed.isBehind(next)) {
            return;
        }
        for (int partition = 0; partition < ledgers.size(); partition++) {
            Placed placed = next.partitions().get(partition);
            leaderChanges +=
                    placed.state().leaderEpoch() - committed.state(partition).leaderEpoch();
            if (isTraced && !placed.equals(committed.partitions().get(partition))) {
                say("partition %d: %s, lost %s", partition, placed.state(), placed.lost());
            }
        }
        committed = next;
    }

    /** What is still not as it was before the faults, apart from who leads; null if nothing. */
    @Nullable
    String whyUnsettled() {
        for (int id : BROKERS) {
            BrokerSide broker = nodes[id].broker();
            Verdict verdict = broker.watch.verdict();
            if (!committed.isActive(id) || !broker.isRegistered(id, broker.session.epoch())) {
                return id + " is fenced";
            }
            HealthReport report = verdict.report();
            if (!report.equals(new HealthReport(true, false, report.hasUnreplicatedWrites(), Set.of()))
                    || !verdict.silentFollowers().isEmpty()) {
                return id + " has " + verdict;
            }
            for (Replica replica : broker.replicas.values()) {
                Placed placed = committed.partitions().get(replica.partition);
                if (placed.state().leader() < 0
                        || !placed.state().inSync().contains(id)
                        || !placed.lost().isEmpty()) {
                    return "partition " + replica.partition + " is " + placed;
                }
                if (!placed.state().equals(replica.state())
                        || !ledger(replica.partition).isIn(replica.log)) {
                    return id + " is behind in partition " + replica.partition;
                }
            }
        }
        return null;
    }

    Metadata committed() {
        return committed;
    }

    int leaderChanges() {
        return leaderChanges;
    }

    Node node(int id) {
        return nodes[id];
    }

    Ledger ledger(int partition) {
        return ledgers.get(partition);
    }

    long nextNumber() {
        return ++lastNumber;
    }

    @SuppressWarnings("AnnotateFormatMethod")
    void say(String format, Object... values) {
        if (isTraced) {
            System.out.println((time.nowMs() - START_MS) + " " + format.formatted(values));
        }
    }
}
