package io.highwater.benchmark.network;

import static io.highwater.benchmark.nodes.RoutedCluster.BROKERS;

import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.benchmark.nodes.OpenClients;
import io.highwater.benchmark.nodes.RoutedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One run of an {@link Outage}, with a new topic and new producers. */
final class OutageTrial {
    private static final Logger LOG = LoggerFactory.getLogger(OutageTrial.class);

    private final RoutedCluster cluster;
    private final Outage outage;
    private final int controller;
    private final int leader;
    private final int follower;
    private final OutageTopic topic;
    private final List<NumberedWriter> writers = new ArrayList<>();

    /** By the number, the two nodes that are not the active controller take turns as the leader. */
    OutageTrial(RoutedCluster cluster, ClusterAdmin admin, Outage outage, int number) throws Exception {
        this.cluster = cluster;
        this.outage = outage;
        cluster.startStoppedNodes();
        admin.awaitBrokers();
        controller = admin.activeController();
        List<Integer> others = BROKERS.stream().filter(id -> id != controller).toList();
        leader = others.get(number % 2);
        follower = others.get(1 - number % 2);
        topic = new OutageTopic(admin, outage.name() + "." + number, List.of(leader, follower, controller));
    }

    OutageFigures run() throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        OpenClients clients = cluster.newClients(Map.of());
        topic.awaitInSync(BROKERS.size());
        for (NumberedWriter.Client client : outage.clients()) {
            writers.add(new NumberedWriter(client, clients, topic.name(), threads));
        }
        awaitFlow();
        topic.awaitInSync(BROKERS.size());
        if (!topic.isLedBy(leader)) { // it was not ready when the topic was created
            topic.elect(leader);
            awaitFlow();
        }
        LOG.warn("{}: begins; leader {}, controller {}", topic.name(), leader, controller);
        int replicasLeft = strike();
        LOG.warn("{}: waiting for the recovery", topic.name());
        awaitFlow();
        topic.awaitInSync(replicasLeft);
        for (NumberedWriter writer : writers) {
            writer.stop();
        }
        awaitAnswers();
        Map<String, List<List<Integer>>> stored = topic.read(clients);
        OutageFigures figures = new OutageFigures(
                !topic.isLedBy(leader),
                writers.stream().map(writer -> writer.damage(stored)).toList());
        LOG.warn("{}: {}", topic.name(), figures.text());
        clients.closeAll();
        threads.shutdown();
        topic.delete();
        return figures;
    }

    /** Returns how many replicas can be in sync afterwards. */
    private int strike() throws Exception {
        return switch (outage.kind()) {
            case CUT -> {
                cluster.router().cutOff(leader, BROKERS);
                TimeUnit.SECONDS.sleep(outage.seconds());
                cluster.router().heal();
                yield 3;
            }
            case FREEZE -> {
                freeze(List.of(cluster.node(leader)));
                yield 3;
            }
            case FREEZE_OTHERS -> {
                freeze(List.of(cluster.node(follower), cluster.node(controller)));
                yield 3;
            }
            case ELECTION -> {
                for (int i = 0; i < Outage.ELECTIONS; i++) {
                    elect(i % 2 == 0 ? follower : leader, i % 2 == 0 ? leader : follower);
                }
                yield 3;
            }
            case REASSIGNMENT -> {
                topic.reassign(List.of(follower, controller));
                yield 2;
            }
            case STOP -> {
                cluster.node(leader).stop();
                yield 2;
            }
        };
    }

    private void freeze(List<MeasuredNode> nodes) throws InterruptedException {
        nodes.forEach(MeasuredNode::pause);
        TimeUnit.SECONDS.sleep(outage.seconds());
        nodes.forEach(MeasuredNode::resume);
    }

    private void elect(int next, int former) throws Exception {
        topic.reassign(List.of(next, former, controller));
        topic.elect(next);
        awaitFlow();
    }

    /** Returns when the writers have caught up, and have written for another second. */
    private void awaitFlow() throws Exception {
        awaitAnswers();
        TimeUnit.SECONDS.sleep(1);
        awaitAnswers();
    }

    private void awaitAnswers() throws Exception {
        for (NumberedWriter writer : writers) {
            writer.awaitAnswers();
        }
    }
}
