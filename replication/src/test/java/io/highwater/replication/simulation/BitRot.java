package io.highwater.replication.simulation;

import java.util.Random;

/** Damages batches on random disks: often the newest ones, and often the same on several replicas. */
final class BitRot {
    private BitRot() {}

    static void start(SimulatedCluster cluster, long untilMs) {
        cluster.timeline.after(100 + cluster.random.nextInt(2_000), () -> {
            if (cluster.timeline.nowMs() < untilMs) {
                strike(cluster, cluster.random);
                start(cluster, untilMs);
            }
        });
    }

    private static void strike(SimulatedCluster cluster, Random random) {
        long end = cluster.brokers
                .get(random.nextInt(cluster.brokers.size()))
                .log()
                .logEndOffset();
        long first = end - 1 - random.nextInt(random.nextBoolean() ? 3 : 100);
        for (SimulatedBroker broker : cluster.brokers) {
            int count = random.nextBoolean() ? 0 : 1 + random.nextInt(5);
            for (long offset = first; offset < first + count && broker.log().has(offset); offset++) {
                cluster.say("-- offset %d of %d is damaged", offset, broker.id);
                broker.log().damage(offset);
            }
        }
    }
}
