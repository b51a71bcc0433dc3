package io.highwater.testkit.http;

import ch.qos.logback.classic.LoggerContext;
import io.highwater.broker.observe.http.Json;
import io.highwater.cli.TestKitPlugin;
import io.highwater.cli.logging.Logging;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.PrintStream;
import java.util.Optional;
import java.util.stream.IntStream;
import org.slf4j.LoggerFactory;

/** Starts the cluster of {@code highwater testkit}, and its HTTP server. */
public final class TestKitProcess implements TestKitPlugin {
    /** The one line on standard output. */
    private record Ready(String url, String bootstrapServers) {}

    /** For the service loader. */
    public TestKitProcess() {}

    @Override
    public AutoCloseable start(Wanted wanted, PrintStream out) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logs
                && !logs.getLogger("io.highwater").isInfoEnabled()) {
            Logging.hideWarningsOfTests(logs);
        }
        System.getProperties().putIfAbsent("highwater.testkit.preload", "false"); // the launcher has a class archive
        HighwaterTestCluster.Builder builder = HighwaterTestCluster.builder()
                .brokers(wanted.brokers())
                .listenOn(wanted.host())
                .advertise(wanted.advertised())
                .ports(IntStream.range(0, wanted.brokers())
                        .map(index -> wanted.firstPort() == 0 ? 0 : wanted.firstPort() + index)
                        .toArray());
        wanted.settings().forEach(builder::config);
        wanted.topics().forEach(builder::topic);
        Optional.ofNullable(wanted.apply()).ifPresent(builder::apply);
        HighwaterTestCluster cluster = builder.start();
        try {
            KitServer server = new KitServer(cluster, wanted.host(), wanted.httpPort());
            out.println(Json.write(new Ready(server.url(), cluster.bootstrapServers())));
            out.flush();
            return () -> {
                server.close();
                cluster.close();
            };
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }
}
