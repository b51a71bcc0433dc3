package io.highwater.replication.simulation;

import io.highwater.replication.FetchPosition;
import io.highwater.replication.simulation.Network.Channel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** Causes random faults, one after the other and several at once. */
final class Nemesis {
    private final SimulatedCluster cluster;
    private final Random random;

    /** Each seed has its own weights: some faults are frequent, others never occur. */
    private final Map<Fault, Integer> weights = new EnumMap<>(Fault.class);

    private boolean active = true;

    /** One kind of fault. */
    private enum Fault {
        KILL,
        POWER_LOSS,
        CRASH_LOOP,
        BLACKOUT,
        WIPE,
        PAUSE,
        CUT,
        ISOLATE,
        SLOW_LINK,
        SLOW_PROPOSALS,
        SLOW_NEWS,
        LATE_FETCH,
        FLAPPING,
        CLOCK_JUMP,
        GENTLE_STOP,
        CONTROLLER_PAUSE,
        CONTROLLER_OUT_OF_REACH,
        PREFERRED_ELECTION,
        LOG_HEAD_GOES,
        REASSIGNMENT
    }

    Nemesis(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random;
        for (Fault fault : Fault.values()) {
            weights.put(fault, random.nextInt(3) * random.nextInt(4));
        }
    }

    void reassignOften() {
        weights.put(Fault.REASSIGNMENT, 12);
    }

    void start() {
        cluster.timeline.after(300 + random.nextInt(2_200), this::strike);
    }

    /** Stops the faults and repairs everything. */
    void calm() {
        active = false;
        cluster.say("-- no more faults");
        cluster.network.healAll();
        cluster.controller.resume();
        for (SimulatedBroker broker : cluster.brokers) {
            broker.resume();
        }
        repair();
    }

    /** Repeated, because a broker may still be stopping when the faults end. */
    private void repair() {
        cluster.brokers.forEach(this::restart);
        cluster.timeline.after(500, this::repair);
    }

    private void strike() {
        if (active) {
            inflict(choose());
            start();
        }
    }

    private Fault choose() {
        int total = 1;
        for (int weight : weights.values()) {
            total += weight;
        }
        int dice = random.nextInt(total);
        for (Map.Entry<Fault, Integer> weight : weights.entrySet()) {
            dice -= weight.getValue();
            if (dice < 0) {
                return weight.getKey();
            }
        }
        return Fault.KILL;
    }

    private void inflict(Fault fault) {
        SimulatedBroker victim = victim();
        switch (fault) {
            case KILL -> {
                cluster.say("-- kill %d", victim.id);
                victim.die();
                restartLater(victim);
            }
            case POWER_LOSS -> losePower(victim);
            case CRASH_LOOP -> crashAgain(any(cluster.brokers), 2 + random.nextInt(4));
            case BLACKOUT -> {
                for (SimulatedBroker broker : cluster.brokers) {
                    if (random.nextInt(3) > 0) {
                        losePower(broker);
                    }
                }
            }
            case WIPE -> {
                cluster.say("-- disk of %d is lost", victim.id);
                victim.loseDisk();
                restartLater(victim);
            }
            case PAUSE -> pause(victim);
            case CUT -> cut(victim, other(victim), random.nextBoolean());
            case ISOLATE -> {
                for (SimulatedNode peer : cluster.nodes()) {
                    if (peer != victim && !(peer instanceof SimulatedClient)) {
                        cut(victim, peer, true);
                    }
                }
            }
            case SLOW_LINK -> slowDown(victim, other(victim), Channel.DATA, 400);
            case SLOW_PROPOSALS -> {
                // A known problem: a follower gets in sync, and crashes before the controller has the leader's
                // proposal.
                slowDown(victim, cluster.controller, Channel.PROPOSALS, 5_000);
                crashAgain(other(victim), 2 + random.nextInt(4));
            }
            case SLOW_NEWS -> withLeader(random.nextInt(3) == 0 ? this::unseenCrash : this::lateAnswer);
            case LATE_FETCH -> withLeader(this::lateFetch);
            case FLAPPING -> flap(victim, other(victim), 3 + random.nextInt(10));
            case CLOCK_JUMP -> {
                int jumpMs = 1 + random.nextInt(8_000);
                cluster.say("-- clock of %d jumps by %d ms", victim.id, jumpMs);
                victim.jumpClock(jumpMs);
            }
            case GENTLE_STOP -> {
                if (victim.isUp()) {
                    cluster.say("-- stop %d", victim.id);
                    victim.stopGently();
                    restartLater(victim);
                }
            }
            case CONTROLLER_PAUSE -> pause(cluster.controller);
            case CONTROLLER_OUT_OF_REACH -> cut(victim, cluster.controller, random.nextBoolean());
            case PREFERRED_ELECTION ->
                cluster.controller.deliver(cluster.controller.life(), cluster.controller::preferFirst);
            case LOG_HEAD_GOES -> raiseLogStart();
            case REASSIGNMENT -> {
                // The new followers may get the metadata before the leader does.
                slowDown(cluster.controller, victim, Channel.METADATA, 300);
                cluster.controller.deliver(cluster.controller.life(), () -> cluster.controller.reassign(someBrokers()));
            }
        }
    }

    private void losePower(SimulatedBroker victim) {
        cluster.say("-- power loss at %d", victim.id);
        victim.losePower();
        restartLater(victim);
    }

    private void pause(SimulatedNode victim) {
        cluster.say("-- pause %s", victim.title());
        victim.pause();
        later(5_000, () -> {
            cluster.say("-- resume %s", victim.title());
            victim.resume();
        });
    }

    private void cut(SimulatedNode from, SimulatedNode to, boolean bothWays) {
        cluster.say("-- cut %s to %s%s", from.title(), to.title(), bothWays ? " and back" : "");
        cluster.network.cut(from, to);
        if (bothWays) {
            cluster.network.cut(to, from);
        }
        later(6_000, () -> {
            cluster.network.heal(from, to);
            cluster.network.heal(to, from);
        });
    }

    private void slowDown(SimulatedNode a, SimulatedNode b, Channel channel, int maxDelayMs) {
        int delayMs = 10 + random.nextInt(maxDelayMs);
        cluster.say("-- delay of %d ms between %s and %s for %s", delayMs, a.title(), b.title(), channel);
        cluster.network.slowDown(a, b, channel, delayMs);
        cluster.network.slowDown(b, a, channel, delayMs);
        later(8_000, () -> {
            cluster.network.slowDown(a, b, channel, 0);
            cluster.network.slowDown(b, a, channel, 0);
        });
    }

    private void withLeader(BiConsumer<SimulatedBroker, SimulatedBroker> fault) {
        int leader = cluster.controller.image().partition().leader();
        if (leader != -1 && cluster.brokers.size() > 1) {
            fault.accept(cluster.broker(leader), other(cluster.broker(leader)));
        }
    }

    /**
     * A follower is removed, comes back, and disconnects again when it is about to join. Meanwhile the leader gets the
     * new metadata long before the answer to its proposal, or the other way round.
     */
    private void lateAnswer(SimulatedBroker leader, SimulatedBroker follower) {
        boolean answers = random.nextBoolean();
        cluster.say("-- %d loses %d twice", leader.id, follower.id);
        hearLate(leader, answers ? Channel.PROPOSALS : Channel.METADATA, 500);
        cluster.network.reset(follower, leader);
        follower.pause();
        cluster.timeline.after(Math.max(0, cluster.settings.disconnectGraceMs()) + 50 + random.nextInt(100), () -> {
            follower.resume();
            once(() -> isJoining(leader, follower), 500, () -> {
                hearLate(leader, answers ? Channel.METADATA : Channel.PROPOSALS, 1_000);
                cluster.network.reset(follower, leader);
                cluster.timeline.after(5, () -> cut(follower, leader, true));
            });
        });
    }

    private void hearLate(SimulatedBroker leader, Channel channel, int delayMs) {
        cluster.say("-- delay of %d ms from the controller to %d for %s", delayMs, leader.id, channel);
        cluster.network.slowDown(cluster.controller, leader, channel, delayMs);
        later(8_000, () -> cluster.network.slowDown(cluster.controller, leader, channel, 0));
    }

    private static boolean isJoining(SimulatedBroker leader, SimulatedBroker follower) {
        Leading leading = leader.leading();
        return leading != null
                && !leading.replica().inSyncReplicas().contains(follower.id)
                && leading.replica().maximalInSyncReplicas().contains(follower.id);
    }

    /**
     * The only follower in sync crashes, and is back before the leader knows it. When the leader has committed a record
     * since then, or gets the new metadata, it crashes as well.
     */
    private void unseenCrash(SimulatedBroker leader, SimulatedBroker follower) {
        for (SimulatedBroker third : cluster.brokers) {
            if (third != leader && third != follower) {
                third.die();
                cluster.timeline.after(5_000, () -> restart(third));
            }
        }
        once(() -> inSync(leader).equals(Set.of(leader.id, follower.id)), 1_000, () -> {
            long committed = leader.highWatermark();
            hearLate(leader, Channel.METADATA, 3_000);
            losePower(follower);
            restart(follower);
            once(
                    () -> !inSync(leader).contains(follower.id) || leader.highWatermark() > committed + 2,
                    1_500,
                    () -> losePower(leader));
        });
    }

    /** The in-sync replicas that {@code leader} knows; empty if it does not lead. */
    private static Set<Integer> inSync(SimulatedBroker leader) {
        Leading leading = leader.leading();
        return leading == null ? Set.of() : leading.replica().inSyncReplicas();
    }

    /**
     * The last fetch of a dead process arrives when the next process of the same broker is in sync again, with fewer
     * records. Until then the other followers are disconnected from the leader.
     */
    private void lateFetch(SimulatedBroker leader, SimulatedBroker follower) {
        List<SimulatedBroker> others = new ArrayList<>(cluster.brokers);
        others.removeAll(List.of(leader, follower));
        others.forEach(other -> cut(other, leader, true));
        follower.log().flush();
        cluster.timeline.after(700, () -> {
            Following following = follower.following();
            FetchPosition asked = following == null || !follower.isUp() ? null : following.next();
            if (asked == null || asked.leaderId() != leader.id) {
                return;
            }
            long brokerEpoch = follower.brokerEpoch();
            cluster.say("-- power loss at %d, whose last fetch has not arrived yet", follower.id);
            follower.die();
            follower.log().loseAllUnflushed();
            restart(follower);
            slowDown(leader, follower, Channel.DATA, 200);
            once(
                    () -> follower.isUp()
                            && follower.brokerEpoch() > brokerEpoch
                            && inSync(leader).contains(follower.id),
                    1_500,
                    () -> {
                        cut(follower, leader, true);
                        for (SimulatedBroker other : others) {
                            cluster.network.heal(other, leader);
                            cluster.network.heal(leader, other);
                            cluster.network.reset(other, leader);
                        }
                        cluster.say("-- a fetch of the former process of %d arrives", follower.id);
                        leader.deliver(
                                leader.life(), () -> leader.onFetch(follower.id, brokerEpoch, asked, late -> {}));
                    });
        });
    }

    /** Runs {@code then} as soon as {@code condition} holds, if that happens in time. */
    private void once(BooleanSupplier condition, int attempts, Runnable then) {
        if (active && condition.getAsBoolean()) {
            then.run();
        } else if (active && attempts > 0) {
            cluster.timeline.after(2, () -> once(condition, attempts - 1, then));
        }
    }

    /** The broker starts and soon crashes again. */
    private void crashAgain(SimulatedBroker victim, int times) {
        if (times > 0 && active) {
            cluster.say("-- power loss at %d, once more", victim.id);
            if (random.nextInt(4) == 0) {
                victim.loseDisk();
            } else {
                victim.losePower();
            }
            cluster.timeline.after(1 + random.nextInt(300), () -> restart(victim));
            cluster.timeline.after(1_100 + random.nextInt(1_000), () -> crashAgain(victim, times - 1));
        }
    }

    /** The connection between two nodes breaks several times, for a short or a longer time. */
    private void flap(SimulatedNode a, SimulatedNode b, int times) {
        if (times > 0 && active) {
            cluster.say("-- %s loses its connection to %s", a.title(), b.title());
            int downMs = random.nextInt(600);
            cluster.network.reset(a, b);
            cluster.timeline.after(5, () -> cluster.network.cut(a, b));
            cluster.timeline.after(5 + downMs, () -> cluster.network.heal(a, b));
            cluster.timeline.after(downMs + random.nextInt(800), () -> flap(a, b, times - 1));
        }
    }

    private void raiseLogStart() {
        for (SimulatedBroker broker : cluster.brokers) {
            Leading leading = broker.leading();
            if (broker.isUp() && !broker.isPaused() && leading != null) {
                long limit = Math.min(broker.highWatermark(), cluster.history.oldestNeeded());
                if (limit > broker.log().logStartOffset()) {
                    cluster.say("-- %d deletes all records below %d", broker.id, limit);
                    leading.raiseLogStart(limit);
                }
            }
        }
    }

    private List<Integer> someBrokers() {
        List<Integer> ids = new ArrayList<>();
        cluster.brokers.forEach(broker -> ids.add(broker.id));
        Collections.shuffle(ids, random);
        int least = cluster.minInSync();
        return List.copyOf(ids.subList(0, least + random.nextInt(ids.size() - least + 1)));
    }

    private void restartLater(SimulatedBroker broker) {
        later(5_000, () -> restart(broker));
    }

    private void restart(SimulatedBroker broker) {
        if (!broker.isUp()) {
            broker.start();
        }
    }

    private void later(int maxDelayMs, Runnable action) {
        cluster.timeline.after(random.nextInt(10) == 0 ? 1 : random.nextInt(maxDelayMs), action);
    }

    /** A random broker, mostly the leader, because that has the most effect. */
    private SimulatedBroker victim() {
        int leader = cluster.controller.image().partition().leader();
        return leader != -1 && random.nextBoolean() ? cluster.broker(leader) : any(cluster.brokers);
    }

    private SimulatedBroker other(SimulatedBroker victim) {
        SimulatedBroker other = any(cluster.brokers);
        return other == victim && cluster.brokers.size() > 1 ? other(victim) : other;
    }

    private SimulatedBroker any(List<SimulatedBroker> brokers) {
        return brokers.get(random.nextInt(brokers.size()));
    }
}
