package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.List;
import java.util.Locale;

/** Times the planner of moves, in a new process for each plan. Needs no broker. */
public record PlanLoad(MeasuredCluster cluster, int partitions) implements MeasuredLoad {
    @Override
    public Turn turn() throws Exception {
        Turn turn = new Turn();
        for (int topics : List.of(1, partitions / 100, partitions / 2)) {
            List<String> output = cluster.runWithBrokerClasses(
                    "io.highwater.benchmark.load.PlanTiming", Integer.toString(partitions), Integer.toString(topics));
            turn.value(
                    topics == 1 ? "one topic, s" : String.format(Locale.ROOT, "%,d topics, s", topics),
                    Double.parseDouble(output.get(output.size() - 1)));
        }
        return turn;
    }

    /** The process checks its plan. */
    @Override
    public void verify() {}
}
