package io.highwater.benchmark;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.network.IsolatedRun;
import io.highwater.benchmark.network.ZonesMain;
import io.highwater.benchmark.nodes.Layout;
import io.highwater.benchmark.nodes.Product;
import io.highwater.benchmark.report.FigureRow;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The loads of {@link LibrdkafkaSection} with a round trip of 2 ms between the nodes, on one cluster after the other.
 *
 * @param length the factor for times
 */
record ZonesSection(double length, Path logs, SectionRunner runner) {
    static final String NAME = "librdkafka-zones";

    List<FigureRow> run() throws Exception {
        List<Turn> ours = measure(runner.highwater());
        List<Turn> theirs = measure(runner.baseline());
        List<FigureRow> rows = new ArrayList<>();
        for (int i = 0; i < ZonesMain.ROWS.size(); i++) {
            ZonesMain.Row row = ZonesMain.ROWS.get(i);
            rows.addAll(FigureRow.of(
                    LibrdkafkaSection.title(row.partitions(), row.perSecond(), row.until()),
                    new Alternation.Rounds(List.of(theirs.get(i)), List.of(ours.get(i)))));
        }
        return rows;
    }

    private List<Turn> measure(Product product) throws Exception {
        runner.progress().print(NAME + ": measuring " + product.name() + ", for minutes");
        Path own = logs.resolve(NAME + "-" + product.name().replace(' ', '-'));
        return new IsolatedRun(product, product, Layout.COMBINED, runner.firstPort(), own).inZones(length);
    }
}
