package io.highwater.cli.demo;

import io.highwater.cli.local.ClusterFolder;
import io.highwater.cli.local.ShellWords;
import java.util.stream.Collectors;

/** What the demo prints when it runs. */
public final class DemoGuide {
    private DemoGuide() {}

    public static String of(ClusterFolder folder, String typedDir) {
        String self = ShellWords.quotedIfNeeded(System.getProperty("highwater.command", "highwater"));
        String targets = folder.ids().stream()
                .map(id -> ClusterFolder.HOST + ":" + folder.httpPort(id))
                .collect(Collectors.joining(", "));
        return """

            Three brokers serve a small shop: the topics orders, payments (transactions), customers (compacted) and page-views.

            Look at
              the cluster      %1$s/
              its topics       %1$s/#/topics
              its groups       %1$s/#/groups                   One of them lags.
              the orders       %1$s/#/topics/orders/records    Search for order-0042.

            Try in another terminal, in this folder
              %2$s why group analytics --bootstrap-server %3$s
              %2$s cluster kill 2 --dir %4$s
              %2$s why --bootstrap-server %3$s
              %2$s cluster start 2 --dir %4$s

            Connect
              your clients     %5$s
              Prometheus       %6$s

            Ctrl-C stops the demo and deletes its data.
            """.formatted(folder.url(1), self, folder.address(1), typedDir, folder.bootstrapServers(), targets);
    }
}
