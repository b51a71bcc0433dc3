package io.highwater.benchmark.network;

import io.highwater.benchmark.load.KeyedRateLoad;
import io.highwater.benchmark.load.LibrdkafkaClient;
import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.Layout;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.OpenClients;
import io.highwater.benchmark.nodes.Poll;
import io.highwater.benchmark.nodes.RoutedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.NewTopic;

/** Starts one cluster whose nodes are as far apart as zones, and measures librdkafka. Only {@link IsolatedRun} runs it. */
public final class ZonesMain {
    public static final int ROUND_TRIP_MS = 2;

    public static final List<Row> ROWS = List.of(
            new Row(12, 5_000, LibrdkafkaClient.Until.ACKNOWLEDGED),
            new Row(100, 5_000, LibrdkafkaClient.Until.ACKNOWLEDGED),
            new Row(1, 5_000, LibrdkafkaClient.Until.ACKNOWLEDGED),
            new Row(12, 500, LibrdkafkaClient.Until.READ_BY_GROUP));

    private static final int WARM_UP_SECONDS = 90;
    private static final int SECONDS = 10;

    public record Row(int partitions, int perSecond, LibrdkafkaClient.Until until) {}

    private ZonesMain() {}

    /** Its own word is the factor for times. Prints what {@link #turns} reads. */
    public static void main(String[] words) {
        IsolatedProcess.run(words, process -> {
            double length = Double.parseDouble(process.words().get(0));
            List<String> settings =
                    new ArrayList<>(List.of("log.segment.delete.delay.ms=100", "log.initial.task.delay.ms=100"));
            LibrdkafkaClient.NODE_SETTINGS.forEach((name, value) -> settings.add(name + "=" + value));
            RoutedCluster cluster = process.startCluster(settings);
            cluster.shareNamesWithPrograms();
            OpenClients clients = cluster.newClients(Map.of());
            Poll.until(
                    "all brokers to be unfenced",
                    () -> clients.admin().describeCluster().nodes().get().size() == Layout.BROKERS.size());
            // Without the delay, because the JIT compilers wait for a number of requests.
            write(open(clients, "warm-up", ROWS.get(0)), ROWS.get(0), WARM_UP_SECONDS * length);
            delete(clients, "warm-up");
            cluster.router().delay(Layout.BROKERS, ROUND_TRIP_MS);
            StringJoiner figures = new StringJoiner(";", TrialsMain.MEASURED, "");
            for (Row row : ROWS) {
                String topic = "zones-" + ROWS.indexOf(row);
                figures.add(measure(cluster, open(clients, topic, row), row, length));
                delete(clients, topic);
            }
            // The CPU time of a node that ends with the namespace would count as that of other programs.
            for (ProcessHandle child : ProcessHandle.current().children().toList()) {
                if (child.destroyForcibly()) {
                    child.onExit().get(1, TimeUnit.MINUTES);
                }
            }
            System.out.println(figures);
        });
    }

    /** One for each of the {@link #ROWS}. */
    static List<Turn> turns(String printed) {
        return Stream.of(printed.split(";", -1)).map(ZonesMain::turn).toList();
    }

    private static Turn turn(String printed) {
        double[] numbers = Stream.of(printed.split(" ", -1))
                .mapToDouble(Double::parseDouble)
                .toArray();
        Turn turn = Turn.warm(new Stopwatch.Cost(1, 0, numbers[0], 0))
                .value("p50, ms", numbers[1] / 1e3)
                .value("p99, ms", numbers[2] / 1e3);
        return numbers.length > 3
                ? turn.value(LibrdkafkaClient.HIGHEST_RATE, numbers[3]).coarse(LibrdkafkaClient.HIGHEST_RATE)
                : turn;
    }

    private static String measure(RoutedCluster cluster, LibrdkafkaClient client, Row row, double length)
            throws Exception {
        client.write(row.perSecond, 0.2);
        Stopwatch watch = cluster.stopwatch();
        Histogram micros = write(client, row, SECONDS * length);
        Stopwatch.Cost cost = watch.stop();
        String highest = row.until == LibrdkafkaClient.Until.ACKNOWLEDGED
                ? " " + client.confirmRate(client.estimateRate(), length)
                : "";
        client.verify();
        return cost.brokerJit() / cost.seconds() + " " + micros.getValueAtPercentile(50) + " "
                + micros.getValueAtPercentile(99) + highest;
    }

    private static Histogram write(LibrdkafkaClient client, Row row, double seconds) throws Exception {
        Histogram micros = Turn.latencies();
        long startNanos = System.nanoTime();
        do {
            micros.add(client.write(row.perSecond, KeyedRateLoad.TURN_SECONDS).latencies());
        } while (System.nanoTime() - startNanos < seconds * 1e9);
        return micros;
    }

    private static LibrdkafkaClient open(OpenClients clients, String name, Row row) throws Exception {
        NewTopic described = new NewTopic(name, row.partitions, (short) Layout.BROKERS.size())
                .configs(LibrdkafkaClient.shortLog(row.partitions));
        clients.admin().createTopics(List.of(described)).all().get();
        MeasuredTopic topic = new MeasuredTopic(clients.admin(), name, row.partitions);
        Poll.until("the leaders of " + name, () -> topic.records() == 0);
        return new LibrdkafkaClient(clients, topic, row.until);
    }

    private static void delete(OpenClients clients, String topic) throws Exception {
        clients.closeAll(); // a producer would create it again
        clients.admin().deleteTopics(List.of(topic)).all().get();
    }
}
