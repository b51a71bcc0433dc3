package io.highwater.benchmark;

import io.highwater.benchmark.Section.OnCluster;
import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.load.AddBrokerLoad;
import io.highwater.benchmark.load.ColdReadLoad;
import io.highwater.benchmark.load.ConsumeLoad;
import io.highwater.benchmark.load.FailoverLoad;
import io.highwater.benchmark.load.FailoverLoad.Outage;
import io.highwater.benchmark.load.FailoverLoad.Victim;
import io.highwater.benchmark.load.FixedRateLoad;
import io.highwater.benchmark.load.GrowingGroups;
import io.highwater.benchmark.load.GrowingPartitions;
import io.highwater.benchmark.load.GrowingProducerIds;
import io.highwater.benchmark.load.GrowingSegments;
import io.highwater.benchmark.load.GrowthLoad;
import io.highwater.benchmark.load.IdleConsumerLoad;
import io.highwater.benchmark.load.PipelineLoad;
import io.highwater.benchmark.load.PlainReplication;
import io.highwater.benchmark.load.PlanLoad;
import io.highwater.benchmark.load.ProduceLoad;
import io.highwater.benchmark.load.ScrubLoad;
import io.highwater.benchmark.load.SearchLoad;
import io.highwater.benchmark.load.ShareConsumeLoad;
import io.highwater.benchmark.load.StartLoad;
import io.highwater.benchmark.load.TransactionLoad;
import io.highwater.benchmark.load.VerifyLoad;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.report.FigureRow;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * All that is measured. A new scenario is a {@link MeasuredLoad} and a line here.
 *
 * @param length the factor for times and repetitions
 * @param size the factor for what grows
 */
record Sections(double length, double size) {
    static final String START = "start";
    static final String WAITS = "waits";
    static final String COLD_DISK = "cold-disk";
    static final String HUNG_DISK = "hung-disk";
    static final String VERIFY = "verify";
    static final String SCRUB = "scrub";
    static final String ADD_BROKER = "add-broker";
    static final String PLAN = "plan";
    static final String SEARCH = "search";

    private static final int GROWTH_TURNS = 10;

    List<Section> all() {
        return Stream.of(
                        usual(),
                        new DiskSections(length, size).all(),
                        new BusyDiskSections(length, size).all(),
                        new ExactlyOnceSections(length).all(),
                        new LargeSections(size).all())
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
                        "share-groups",
                        1,
                        false,
                        false,
                        List.of(new Scenario("consume", "accept 100 bytes", timed(40, 20), ShareConsumeLoad::new))),
                new Section(
                        COLD_DISK,
                        1,
                        false,
                        false,
                        List.of(new Scenario("consume", "consume", timed(20, 25), ColdReadLoad::new))),
                new Section(
                        SCRUB,
                        1,
                        false,
                        false,
                        List.of(new Scenario("produce", "produce", timed(30, 30), ScrubLoad::new))),
                new Section(
                        VERIFY,
                        1,
                        false,
                        false,
                        List.of(new Scenario("directory", "2.6 GB", new Alternation(0, 0, 1, 0), VerifyLoad::new))),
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
                new Section(
                        WAITS,
                        1,
                        false,
                        false,
                        List.of(new Scenario(
                                "idle-consumer",
                                "an idle consumer",
                                new Alternation(1, 0, (int) Math.ceil(9 * length), 0),
                                IdleConsumerLoad::new))),
                new Section("failover", 3, false, false, failovers()),
                new Section(
                        HUNG_DISK,
                        3,
                        false,
                        false,
                        List.of(
                                failover("disk of a leader", Victim.LEADER, Outage.HUNG_DISK),
                                failover("disk of the controller", Victim.ACTIVE_CONTROLLER, Outage.HUNG_DISK))),
                new Section(
                        ADD_BROKER,
                        4,
                        false,
                        false,
                        List.of(new Scenario(
                                "fourth",
                                "a fourth broker",
                                new Alternation((int) (3 * length), 0, (int) Math.ceil(3 * length), 0),
                                AddBrokerLoad::new))),
                new Section(PLAN, 1, false, false, List.of(plan())),
                new Section("growth", 1, false, true, growths()),
                new ApplicationsSection(length, size).section(),
                new LibrdkafkaSection(length, size).section(),
                new FleetSection(length, size).section(),
                new TieringSection(length, size).section(),
                new TieringSection(length, size).s3(),
                new BackupSection(length, size).section(),
                new Section(SEARCH, 1, false, true, List.of(search("million", 1), search("four-million", 4))),
                new LightSections(length).threeNodes(),
                new LightSections(length).oneNode());
    }

    private Scenario search(String name, int millions) {
        int records = new LargeSections(size).scaled(millions * 1_000_000);
        return new Scenario(
                name,
                String.format(Locale.ROOT, "%,d records", records),
                new Alternation(1, 30 * length, 1, 40 * length, 1),
                cluster -> new SearchLoad(cluster, records));
    }

    private Scenario plan() {
        int partitions = new LargeSections(size).scaled(100_000);
        return new Scenario(
                "partitions",
                "100 brokers, " + LargeSections.title(partitions),
                repeated(3),
                cluster -> new PlanLoad(cluster, partitions));
    }

    private List<Scenario> oneNode() {
        return List.of(
                produce(30, 20),
                consume(),
                new Scenario(
                        "small-records", "produce 100 bytes", timed(4, 8), cluster -> new ProduceLoad(cluster, 100)),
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

    private List<Scenario> growths() {
        return List.of(
                growth("groups", 50_000, GrowingGroups::new),
                growth("partitions", 5000, GrowingPartitions::new),
                growth("segments", 10_000, GrowingSegments::new),
                growth("producer ids", 200_000, GrowingProducerIds::new));
    }

    private Scenario produce(int warmUpSeconds, int seconds) {
        return new Scenario(
                "produce", "produce", timed(warmUpSeconds, seconds), cluster -> new ProduceLoad(cluster, 1024));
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

    /** The first tenth is the warm-up. */
    private Scenario growth(String things, int count, OnCluster<GrowthLoad.Growing> growing) {
        int stepsPerTurn = (int) Math.max(1, Math.round(count * size / GROWTH_TURNS / GrowthLoad.STEP));
        return new Scenario(
                things.replace(' ', '-'),
                FigureRow.number(stepsPerTurn * GrowthLoad.STEP * GROWTH_TURNS) + " " + things,
                new Alternation(1, 0, GROWTH_TURNS - 1, 0),
                cluster -> new GrowthLoad(cluster, growing.open(cluster), stepsPerTurn));
    }

    private Alternation timed(int warmUpSeconds, int seconds) {
        return new Alternation(1, warmUpSeconds * length, 1, seconds * length);
    }

    private Alternation repeated(int rounds) {
        return new Alternation(0, 0, (int) Math.ceil(rounds * length), 0);
    }
}
