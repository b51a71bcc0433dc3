package io.highwater.benchmark.network;

import io.highwater.benchmark.nodes.Layout;
import io.highwater.benchmark.nodes.Product;
import io.highwater.benchmark.nodes.RoutedCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.utils.Utils;

/**
 * The inside of an {@link IsolatedRun}, which cleans up after it.
 *
 * @param words those of the command line that are for the main class alone
 */
record IsolatedProcess(RoutedCluster cluster, Product product, Product other, List<String> words) {
    interface Work {
        void run(IsolatedProcess process) throws Exception;
    }

    /** Ends the process when the work ends or the input closes. */
    static void run(String[] words, Work work) {
        new Thread(IsolatedProcess::haltWhenInputCloses).start();
        try {
            RoutedCluster cluster = new RoutedCluster(
                    Path.of(words[0]), Path.of(words[1]), Layout.valueOf(words[2]), Integer.parseInt(words[3]));
            try {
                work.run(new IsolatedProcess(
                        cluster,
                        product(words, 4),
                        product(words, 7),
                        List.of(words).subList(10, words.length)));
            } catch (Exception e) {
                throw cluster.crash().<Exception>map(IOException::new).orElse(e);
            }
        } catch (Exception | Error e) {
            System.err.print(Utils.stackTrace(e));
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    /** Each setting is {@code name=value}. */
    RoutedCluster startCluster(List<String> settings) throws Exception {
        cluster.start(product, other, settings);
        return cluster;
    }

    private static Product product(String[] words, int from) {
        return new Product(
                words[from],
                words[from + 1].lines().toList(),
                words[from + 2].lines().toList());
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
