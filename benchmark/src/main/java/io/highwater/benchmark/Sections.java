package io.highwater.benchmark;

import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.load.ConsumeLoad;
import io.highwater.benchmark.load.FailoverLoad;
import io.highwater.benchmark.load.FailoverLoad.Outage;
import io.highwater.benchmark.load.FailoverLoad.Victim;
import io.highwater.benchmark.load.FixedRateLoad;
import io.highwater.benchmark.load.PipelineLoad;
import io.highwater.benchmark.load.PlainReplication;
import io.highwater.benchmark.load.ProduceLoad;
import io.highwater.benchmark.load.StartLoad;
import io.highwater.benchmark.load.TransactionLoad;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.report.FigureRow;
import java.util.List;
import java.util.stream.Stream;

/**
 * All that is measured. A new scenario is a {@link MeasuredLoad} and a line here.
 *
 * @param length the factor for times and repetitions
 * @param size the factor for what grows
 */
record Sections(double length, double size) {
    static final String START = "start";
    static final String HUNG_DISK = "hung-disk";

    List<Section> all() {
        return Stream.of(
                        usual(),
                        List.of(new DiskSection(length).section()),
                        new BusyDiskSections(length, size).all(),
                        new ExactlyOnceSections(length).all(),
                        List.of(new LargeSection(size).section()))
                .flatMap(List::stream)
                .toList();
    }

    private List<Section> usual() {
        return List.of(
                new Section("one-node", 1, false, false, oneNode()),
                new Section("tls", 1, true, false, List.of(produce(28, 12), consume())),
                new Section(
                        "replicas",
                        3,
                        false,
                        false,
                        List.of(
                                produce(50, 15),
                                new Scenario(
                                        "small-records",
                                        "produce 100 bytes to 16 partitions",
                                        timed(10, 10),
                                        cluster -> new ProduceLoad(cluster, 100, 16)),
                                new Scenario(
                                        "pipeline",
                                        "64 KiB batches, with a consumer",
                                        timed(15, 15),
                                        PipelineLoad::new),
                                new Scenario(
                                        "latency-1000",
                                        "1,000 records/s",
                                        timed(15, 12),
                                        cluster -> PlainReplication.beside(
                                                new FixedRateLoad(cluster, 1000, 1, 1), cluster, 1000)))),
                new Section(
                        START,
                        1,
                        false,
                        true,
                        List.of(
                                new Scenario(
                                        "empty", "first record", repeated(5), cluster -> new StartLoad(cluster, false)),
                                new Scenario(
                                        "small",
                                        "one core, 256 MiB, read by a group",
                                        repeated(5),
                                        cluster -> new StartLoad(cluster, true)))),
                new Section("failover", 3, false, false, failovers()),
                new Section(
                        HUNG_DISK,
                        3,
                        false,
                        false,
                        List.of(
                                failover("disk of a leader", Victim.LEADER, Outage.HUNG_DISK),
                                failover("disk of the controller", Victim.ACTIVE_CONTROLLER, Outage.HUNG_DISK))),
                new ApplicationsSection(length, size).section(),
                new LibrdkafkaSection(length, size).section(),
                new BackupSection(length, size).section(),
                new CommandsSection(length, size).section(),
                new MirrorSection(length, size).section(),
                new LightSections(length).threeNodes(),
                new LightSections(length).oneNode());
    }

    private List<Scenario> oneNode() {
        return List.of(
                produce(30, 20),
                consume(),
                new Scenario(
                        "small-records",
                        "produce 100 bytes",
                        timed(4, 8),
                        cluster -> new ProduceLoad(cluster, 100, 12)),
                latency(20_000, 10),
                latency(1000, 3),
                new Scenario(
                        "transactions", "transactions", timed(12, 10), cluster -> new TransactionLoad(cluster, false)),
                new Scenario(
                        "offsets",
                        "transactions with offsets",
                        timed(6, 8),
                        cluster -> new TransactionLoad(cluster, true)),
                new Scenario(
                        "many-producers",
                        "100 producers, 1,000 partitions, 1,000 records/s",
                        timed(8, 8),
                        cluster -> new FixedRateLoad(cluster, 1000, 1000, 100)));
    }

    private List<Scenario> failovers() {
        return List.of(
                failover("leader killed", Victim.LEADER, Outage.KILL),
                failover("controller killed", Victim.ACTIVE_CONTROLLER, Outage.KILL),
                failover("clean stop", Victim.LEADER, Outage.CLEAN_STOP),
                failover("leader frozen", Victim.LEADER, Outage.FREEZE),
                failover("controller frozen", Victim.ACTIVE_CONTROLLER, Outage.FREEZE));
    }

    private Scenario produce(int warmUpSeconds, int seconds) {
        return new Scenario(
                "produce", "produce", timed(warmUpSeconds, seconds), cluster -> new ProduceLoad(cluster, 1024, 12));
    }

    private Scenario consume() {
        return new Scenario("consume", "consume", timed(8, 10), ConsumeLoad::new);
    }

    private Scenario latency(int perSecond, int warmUpSeconds) {
        return new Scenario(
                "latency-" + perSecond,
                FigureRow.number(perSecond) + " records/s",
                timed(warmUpSeconds, 12),
                cluster -> new FixedRateLoad(cluster, perSecond, 1, 1));
    }

    private Scenario failover(String title, Victim victim, Outage outage) {
        boolean isInChart = victim == Victim.LEADER && outage == Outage.KILL;
        return new Scenario(
                title.replace(' ', '-'),
                title,
                repeated(isInChart ? 3 : 1),
                cluster -> new FailoverLoad(cluster, victim, outage));
    }

    private Alternation timed(int warmUpSeconds, int seconds) {
        return new Alternation(1, warmUpSeconds * length, 1, seconds * length);
    }

    private Alternation repeated(int rounds) {
        return new Alternation(0, 0, (int) Math.ceil(rounds * length), 0);
    }
}
