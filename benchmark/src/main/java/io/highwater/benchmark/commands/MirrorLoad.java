package io.highwater.benchmark.commands;

import io.highwater.benchmark.commands.TimedScripts.Cost;
import io.highwater.benchmark.load.FollowLoad;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.load.Orders;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Copies keyed JSON records to an empty topic: with MirrorMaker 2, and with {@code highwater copy}. The ratios count
 * MirrorMaker's time and CPU only from its first copied record on, but those of {@code copy} from its start.
 */
public final class MirrorLoad implements MeasuredLoad {
    /** How the source was written. */
    public enum Batches {
        LARGE("large lz4 batches", 1000, Map.of("compression.type", "lz4", "batch.size", 256 << 10, "linger.ms", 1000)),
        TINY("batches of up to 3 records", 1, Map.of("batch.size", 1100));

        private final String title;

        /** So many records in a row go to one partition. */
        private final int run;

        @SuppressWarnings("ImmutableEnumChecker") // Map.of
        private final Map<String, Object> settings;

        Batches(String title, int run, Map<String, Object> settings) {
            this.title = title;
            this.run = run;
            this.settings = settings;
        }

        public String title() {
            return title;
        }
    }

    private final MeasuredCluster cluster;
    private final MeasuredTopic source;
    private final int records;

    public MirrorLoad(MeasuredCluster cluster, Batches batches, int records, int partitions) throws Exception {
        this.cluster = cluster;
        this.records = records;
        source = FilledTopic.of(
                cluster,
                partitions,
                records,
                batches.settings,
                (topic, number) -> new ProducerRecord<>(
                        topic, number / batches.run % partitions, Orders.key(number), Orders.value(number)));
    }

    @Override
    public Turn turn() throws Exception {
        MirrorMaker.Run theirs = new MirrorMaker(cluster).copy(source, records);
        Cost copying = theirs.fromFirstRecord();
        Cost ours = copy();
        return new Turn()
                .value("MirrorMaker, s", theirs.seconds())
                .value("MirrorMaker from its first record, s", copying.seconds())
                .value("`copy`, s", ours.seconds())
                .quotient("ratio of the rates", copying.seconds(), ours.seconds())
                .quotient("ratio of their CPU", ours.cpuSeconds(), copying.cpuSeconds());
    }

    /** Each copy was counted in its turn. */
    @Override
    public void verify() throws Exception {
        MeasuredLoad.expect("records in " + source.name(), records, source.records());
    }

    private Cost copy() throws Exception {
        MeasuredTopic target = cluster.createTopic(source.partitionCount(), Map.of());
        TimedScripts scripts = new TimedScripts(cluster.node(1));
        Cost cost =
                scripts.run(FollowLoad.HEAP + " " + scripts.highwater("copy " + source.name() + " " + target.name()));
        MeasuredLoad.expect("records in " + target.name(), records, target.records());
        cluster.deleteTopics(List.of(target.name()));
        return cost;
    }
}
