package io.highwater.benchmark.network;

import io.highwater.benchmark.load.DistantWrites;
import io.highwater.benchmark.nodes.Layout;
import io.highwater.benchmark.nodes.RoutedCluster;
import java.util.List;
import java.util.Map;

/** Starts one cluster whose nodes are far apart, and prints its MB/s. Only {@link IsolatedRun} runs it. */
public final class DistanceMain {
    public static final int ROUND_TRIP_MS = 80;

    private static final int WARM_UP_SECONDS = 12;
    private static final int SECONDS = 20;

    private DistanceMain() {}

    /** Its own words are the factor for times, and the nodes' settings as {@code name=value}. */
    public static void main(String[] words) {
        IsolatedProcess.run(words, process -> {
            List<String> own = process.words();
            double length = Double.parseDouble(own.get(0));
            RoutedCluster cluster = process.startCluster(own.subList(1, own.size()));
            cluster.router().delay(Layout.BROKERS, ROUND_TRIP_MS);
            DistantWrites writes = new DistantWrites(cluster.newClients(Map.of()));
            System.out.println(
                    TrialsMain.MEASURED + writes.megabytesPerSecond(WARM_UP_SECONDS * length, SECONDS * length));
        });
    }
}
