package io.highwater.benchmark.network;

import io.highwater.benchmark.nodes.RoutedCluster;
import java.util.List;

/** Starts one cluster, and prints a line for each fault. Only {@link IsolatedRun} runs it. */
public final class TrialsMain {
    static final String MEASURED = "measured ";
    static final String FAILED = "failed ";

    private static final int FIRST_WARM_UP_SECONDS = 10;
    private static final int WARM_UP_SECONDS = 1;

    private TrialsMain() {}

    /** Its own words are the names of the faults. */
    public static void main(String[] words) {
        IsolatedProcess.run(words, process -> measure(process.startCluster(List.of()), process.words()));
    }

    private static void measure(RoutedCluster cluster, List<String> faults) throws Exception {
        ClusterAdmin admin = new ClusterAdmin(cluster);
        admin.createTopics();
        int warmUpSeconds = FIRST_WARM_UP_SECONDS;
        for (String fault : faults) {
            try {
                Figures figures = new FaultTrial(cluster, admin, NetworkFault.named(fault)).run(warmUpSeconds);
                System.out.println(MEASURED + figures.text());
            } catch (Exception e) {
                System.out.println(FAILED + cluster.crash().orElse(e.toString()));
                throw e;
            }
            warmUpSeconds = WARM_UP_SECONDS;
        }
    }
}
