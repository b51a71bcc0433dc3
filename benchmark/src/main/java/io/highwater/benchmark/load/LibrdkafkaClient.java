package io.highwater.benchmark.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.benchmark.measure.RateSearch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.OpenClients;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** librdkafka with its default settings, in a Python process, writes keyed records of 300 bytes to one topic. */
public final class LibrdkafkaClient {
    public static final int MAX_P99_MS = 100;
    public static final String HIGHEST_RATE = "records/s with p99 under " + MAX_P99_MS + " ms";

    /** With these settings, the nodes enforce {@link #shortLog} in time. */
    public static final Map<String, Object> NODE_SETTINGS = Map.of("log.retention.check.interval.ms", 1_000);

    private static final String PYTHON = System.getenv().getOrDefault("PYTHON", "python3");

    private static final int CONFIRMATION_SECONDS = 30;
    private static final int SHORT_LOG_BYTES = 256 << 20;

    private final MeasuredTopic topic;
    private final Process process;
    private long sent;

    /** When the latency of a record ends. */
    public enum Until {
        ACKNOWLEDGED,
        READ_BY_GROUP
    }

    /** The latencies are in microseconds, of at most 5,000 records a second */
    public record Writes(long records, double clientCpuSeconds, Histogram latencies) {}

    /** Returns when each partition has a record. The process ends with the other clients. */
    public LibrdkafkaClient(OpenClients clients, MeasuredTopic topic, Until until) throws IOException {
        this.topic = topic;
        String partitions = Integer.toString(topic.partitionCount());
        process = start(
                "keyed_client.py",
                clients,
                List.of(topic.name(), partitions, until == Until.ACKNOWLEDGED ? "acked" : "read"));
        result();
    }

    /** Runs a script of this package with the servers and these words. The process ends with the other clients. */
    public static Process start(String script, OpenClients clients, List<String> words) throws IOException {
        List<String> command = new ArrayList<>(List.of(PYTHON, "-c", source(script), clients.servers()));
        command.addAll(words);
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        clients.alsoClose(() -> process.destroyForcibly().onExit().join());
        return process;
    }

    /** Says how to get the client, if this machine lacks it. */
    public static Optional<String> obstacle() throws InterruptedException {
        return obstacle(PYTHON);
    }

    static Optional<String> obstacle(String python) throws InterruptedException {
        String advice =
                ". Run 'python3 -m venv DIR && DIR/bin/pip install confluent-kafka', and set PYTHON=DIR/bin/python";
        try {
            Process check = new ProcessBuilder(python, "-c", "import confluent_kafka")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return check.waitFor() == 0 ? Optional.empty() : Optional.of(python + " lacks confluent-kafka" + advice);
        } catch (IOException e) {
            return Optional.of(python + " cannot be run" + advice);
        }
    }

    /** Returns when all records have arrived. */
    public Writes write(int perSecond, double seconds) throws IOException {
        int records = (int) Math.ceil(perSecond * seconds);
        Writes writes = ask(perSecond, records, Integer.MAX_VALUE);
        MeasuredLoad.expect("records sent", records, writes.records);
        return writes;
    }

    /** The settings of a topic that keeps only its active segments, because a trial can write more than memory holds. */
    public static Map<String, String> shortLog(int partitions) {
        return Map.of("segment.bytes", Integer.toString(SHORT_LOG_BYTES / partitions), "retention.bytes", "1");
    }

    /** The highest rate whose p99 is under {@link #MAX_P99_MS} for a second. */
    public int estimateRate() throws IOException {
        return RateSearch.estimate(perSecond -> sustains(perSecond, 1));
    }

    /**
     * The highest rate whose p99 is under {@link #MAX_P99_MS} for half a minute.
     *
     * @param length shortens that time if it is below 1
     */
    public int confirmRate(int estimate, double length) throws IOException {
        double seconds = CONFIRMATION_SECONDS * Math.min(1, length);
        return RateSearch.confirm(estimate, perSecond -> sustains(perSecond, seconds));
    }

    /** Fails unless the topic has as many records as were sent. */
    public void verify() throws Exception {
        MeasuredLoad.expect("records in " + topic.name(), sent, topic.records());
    }

    private boolean sustains(int perSecond, double seconds) throws IOException {
        int records = (int) Math.ceil(perSecond * seconds);
        Writes writes = ask(perSecond, records, MAX_P99_MS);
        return writes.records == records && writes.latencies.getValueAtPercentile(99) < MAX_P99_MS * 1_000L;
    }

    private Writes ask(int perSecond, int records, int maxP99Ms) throws IOException {
        process.outputWriter(UTF_8)
                .append(perSecond + " " + records + " " + maxP99Ms + "\n")
                .flush();
        return result();
    }

    private Writes result() throws IOException {
        String line = process.inputReader(UTF_8).readLine();
        if (line == null) {
            throw new IOException("the client of librdkafka has ended; see its message above");
        }
        long[] numbers =
                Stream.of(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
        Histogram latencies = Turn.latencies();
        for (int i = 2; i < numbers.length; i++) {
            latencies.recordValue(numbers[i]);
        }
        sent += numbers[0];
        return new Writes(numbers[0], numbers[1] / 1e6, latencies);
    }

    private static String source(String script) throws IOException {
        try (InputStream in = LibrdkafkaClient.class.getResourceAsStream(script)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8);
        }
    }
}
