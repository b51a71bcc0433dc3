package io.highwater.benchmark.network;

import io.highwater.benchmark.nodes.Layout;
import io.highwater.benchmark.nodes.Product;
import io.highwater.benchmark.nodes.RoutedCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.utils.Utils;

/** Starts one cluster, and prints a line for each fault. Only {@link IsolatedRun} runs it, and cleans up after it. */
public final class TrialsMain {
    static final String MEASURED = "measured ";
    static final String FAILED = "failed ";

    private static final int FIRST_WARM_UP_SECONDS = 10;
    private static final int WARM_UP_SECONDS = 1;

    private TrialsMain() {}

    public static void main(String[] words) {
        new Thread(TrialsMain::haltWhenInputCloses).start();
        try {
            RoutedCluster cluster = new RoutedCluster(
                    Path.of(words[0]), Path.of(words[1]), Layout.valueOf(words[2]), Integer.parseInt(words[3]));
            measure(
                    cluster,
                    product(words, 4),
                    product(words, 7),
                    List.of(words).subList(10, words.length));
        } catch (Exception | Error e) {
            System.err.print(Utils.stackTrace(e));
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    private static Product product(String[] words, int from) {
        return new Product(
                words[from],
                words[from + 1].lines().toList(),
                words[from + 2].lines().toList());
    }

    private static void measure(RoutedCluster cluster, Product product, Product other, List<String> faults)
            throws Exception {
        ClusterAdmin admin;
        try {
            cluster.start(product, other);
            admin = new ClusterAdmin(cluster);
            admin.createTopics();
        } catch (Exception e) {
            throw cluster.crash().<Exception>map(IOException::new).orElse(e);
        }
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

    private static void haltWhenInputCloses() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            System.err.println("cannot read the input: " + e);
        }
        Runtime.getRuntime().halt(1);
    }
}
