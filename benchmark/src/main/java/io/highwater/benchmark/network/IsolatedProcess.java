package io.highwater.benchmark.network;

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
record IsolatedProcess(RoutedCluster cluster, List<String> words) {
    interface Work {
        void run(IsolatedProcess process) throws Exception;
    }

    /** Ends the process when the work ends or the input closes. */
    static void run(String[] words, Work work) {
        new Thread(IsolatedProcess::haltWhenInputCloses).start();
        try {
            RoutedCluster cluster = new RoutedCluster(Path.of(words[0]), Path.of(words[1]), Integer.parseInt(words[2]));
            try {
                cluster.start(new Product(
                        words[3], words[4].lines().toList(), words[5].lines().toList()));
                work.run(new IsolatedProcess(cluster, List.of(words).subList(6, words.length)));
            } catch (Exception e) {
                throw cluster.crash().<Exception>map(IOException::new).orElse(e);
            }
        } catch (Exception | Error e) {
            System.err.print(Utils.stackTrace(e));
        } finally {
            Runtime.getRuntime().halt(0);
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
