package io.highwater.benchmark.commands;

import io.highwater.benchmark.commands.TimedScripts.Cost;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.load.Orders;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Copies keyed JSON records to a new topic: with a pipe of two kcats, and with {@code highwater copy}. */
public final class CopyLoad implements MeasuredLoad {
    private final MeasuredCluster cluster;
    private final TimedScripts scripts;
    private final MeasuredTopic source;
    private final int records;

    public CopyLoad(MeasuredCluster cluster, int records, int partitions) throws Exception {
        this.cluster = cluster;
        this.records = records;
        scripts = new TimedScripts(cluster.node(1));
        source = FilledTopic.of(cluster, partitions, records, Orders::value);
    }

    @Override
    public Turn turn() throws Exception {
        String kcat = "kcat -q -K: -b " + cluster.node(1).address();
        Cost pipe = copy(target -> kcat + " -Cet " + source.name() + " | " + kcat + " -Pt " + target);
        Cost ours = copy(target -> scripts.highwater("copy " + source.name() + " " + target));
        return TimedScripts.compare(new Turn(), "two kcats", pipe, "`copy`", ours);
    }

    /** Each copy was counted in its turn. */
    @Override
    public void verify() throws Exception {
        MeasuredLoad.expect("records in " + source.name(), records, source.records());
    }

    private Cost copy(UnaryOperator<String> scriptForTarget) throws Exception {
        MeasuredTopic target = cluster.createTopic(source.partitionCount(), Map.of());
        Cost cost = scripts.run(scriptForTarget.apply(target.name()));
        MeasuredLoad.expect("records in " + target.name(), records, target.records());
        cluster.deleteTopics(List.of(target.name()));
        return cost;
    }
}
