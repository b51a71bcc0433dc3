package io.highwater.benchmark;

import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.load.NewReplicaLoad;
import io.highwater.benchmark.load.RemoteHistory;
import io.highwater.benchmark.load.RemoteReadLoad;
import io.highwater.benchmark.load.S3ReadLoad;
import io.highwater.benchmark.load.WideReadLoad;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.report.FigureRow;
import java.util.List;

/**
 * The sections of tiered storage. The reads come first, so that both sizes of history meet warm brokers.
 *
 * @param length the factor for times and repetitions
 * @param size the factor for the history
 */
record TieringSection(double length, double size) {
    static final String NAME = "tiering";
    static final String S3 = "tiering-s3";

    Section section() {
        int segmentsPerTurn = segments(512);
        Scenario read = new Scenario(
                "read",
                "remote read",
                new Alternation(1, 10 * length, 1, 15 * length),
                cluster -> new RemoteReadLoad(cluster, segmentsPerTurn));
        return new Section(NAME, 2, false, false, List.of(read, wide(1, 8), wide(8, 2), history(1), history(10)));
    }

    Section s3() {
        Scenario read = new Scenario(
                "read",
                "remote read",
                new Alternation(1, 20 * length, 1, 15 * length),
                cluster -> new S3ReadLoad(cluster, segments(256)));
        return new Section(S3, 1, false, false, List.of(read));
    }

    private Scenario wide(int consumers, int partitionMib) {
        return new Scenario(
                "wide-" + consumers,
                consumers + " × " + WideReadLoad.PARTITIONS + " partitions",
                new Alternation(1, 10 * length, 2, 15 * length),
                cluster -> new WideReadLoad(cluster, consumers, partitionMib * size));
    }

    private Scenario history(int gib) {
        int segments = segments(gib << 10);
        return new Scenario(
                "history-" + gib,
                FigureRow.number(segments * RemoteHistory.SEGMENT_MIB / 1024.0) + " GiB stored",
                new Alternation(1, 0, (int) Math.ceil(4 * length), 0),
                cluster -> new NewReplicaLoad(cluster, segments));
    }

    private int segments(int mib) {
        return (int) Math.max(1, Math.round(mib * size / RemoteHistory.SEGMENT_MIB));
    }
}
