package io.highwater.benchmark;

import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.load.IdleLoad;
import io.highwater.benchmark.load.LightLoad;
import io.highwater.benchmark.load.PlainReplication;
import io.highwater.benchmark.measure.Alternation;
import java.util.List;

/**
 * What a cluster on a laptop or in CI costs. The scenarios follow each other on the same nodes, from their start on.
 * Their floor is plain replication: threads that pass the same records over loopback and append them to files.
 *
 * @param length the factor for times
 */
record LightSections(double length) {
    static final String THREE_NODES = "light";
    static final List<String> NAMES = List.of(THREE_NODES, "idle-node");

    Section threeNodes() {
        return new Section(
                THREE_NODES,
                3,
                false,
                false,
                List.of(
                        idle("idle-new", "idle, newly started", 0),
                        new Scenario(
                                "first",
                                "100 records/s, the first 80 s",
                                new Alternation(0, 0, 1, 0),
                                cluster -> new LightLoad(cluster, 0, 80 * length)),
                        new Scenario(
                                "warm",
                                "100 records/s, after 100 s at 2,000",
                                turns(),
                                cluster -> PlainReplication.beside(
                                        new LightLoad(cluster, 100 * length, 5), cluster, LightLoad.PER_SECOND)),
                        idle("idle-warm", "idle, warm", 0),
                        idle("waiting", "idle, ten waiting consumers", 10)));
    }

    Section oneNode() {
        return new Section(NAMES.get(1), 1, false, false, List.of(idle("idle-new", "one idle node, newly started", 0)));
    }

    private Scenario idle(String name, String title, int groups) {
        return new Scenario(name, title, turns(), cluster -> new IdleLoad(cluster, groups));
    }

    private Alternation turns() {
        return new Alternation(1, 0, (int) Math.ceil(5 * length), 0);
    }
}
