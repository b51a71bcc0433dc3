package io.highwater.benchmark.network;

import io.highwater.benchmark.nodes.RoutedCluster;

/** Starts one cluster, and prints a line for each {@link Outage}. Only {@link IsolatedRun} runs it. */
public final class OutagesMain {
    static final String MEASURED = "measured ";
    static final String FAILED = "failed ";

    private OutagesMain() {}

    /** Its own words are the names of the outages. */
    public static void main(String[] words) {
        IsolatedProcess.run(words, process -> {
            RoutedCluster cluster = process.cluster();
            ClusterAdmin admin = new ClusterAdmin(cluster);
            admin.awaitBrokers();
            for (int i = 0; i < process.words().size(); i++) {
                try {
                    Outage outage = Outage.named(process.words().get(i));
                    OutageFigures figures = new OutageTrial(cluster, admin, outage, i).run();
                    System.out.println(MEASURED + figures.text());
                } catch (Exception e) {
                    System.out.println(FAILED + cluster.crash().orElse(e.toString()));
                    throw e;
                }
            }
        });
    }
}
