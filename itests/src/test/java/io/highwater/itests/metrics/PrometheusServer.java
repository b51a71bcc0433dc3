package io.highwater.itests.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Ports;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A Prometheus process with the configuration of {@code docs/operate/monitor.md}. Only the jobs differ, and alerts fire
 * at once.
 */
public final class PrometheusServer implements AutoCloseable {
    /** Alerts that depend on the machine's speed and disk. */
    public static final Set<String> OF_THE_MACHINE = Set.of(
            "AckWaitSlow",
            "ProduceSlow",
            "EventLoopsBusy",
            "CoordinatorSlow",
            "FlushSlow",
            "DiskSpaceLow",
            "DiskWillFill");

    /** Of a range, of the step of a subquery, or of an offset. */
    private static final Pattern DURATION = Pattern.compile("(?<=[\\[:]|offset )\\d+[smhd]\\b");

    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private final int port;
    private final Path log;
    private final Process process;

    /**
     * A cluster, as Prometheus scrapes it.
     *
     * @param targets host and port of each node
     * @param more further lines of its configuration
     */
    record Job(String name, int intervalSeconds, List<String> targets, List<String> more) {}

    PrometheusServer(Path directory, List<Job> jobs) throws IOException {
        this(directory, jobs, Files.readString(Dashboards.RULES).replaceAll("(?m)^ +for: .*$", ""));
    }

    private PrometheusServer(Path directory, List<Job> jobs, String rules) throws IOException {
        this.log = directory.resolve("log");
        this.port = Ports.free(1).get(0);
        Files.writeString(directory.resolve(Dashboards.RULES.getFileName()), rules);
        Path config = Files.writeString(directory.resolve("prometheus.yml"), settings(jobs));
        this.process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + config,
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.listen-address=127.0.0.1:" + port,
                        "--log.level=warn")
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
    }

    /** One whose alerts wait as long as those of a user do. */
    public static PrometheusServer withShippedRules(Path directory, List<String> targets) throws IOException {
        return new PrometheusServer(
                directory, List.of(new Job("highwater", 15, targets, List.of())), Files.readString(Dashboards.RULES));
    }

    /** The alerts above {@code info} that have fired since the start. Fails if no node was scraped. */
    public Set<String> firedAboveInfo() {
        assertThat(query("", "max_over_time(up[1d])").values()).containsOnly(1.0);
        return query("", "max by (alertname) (max_over_time(ALERTS{alertstate='firing', severity!='info'}[1d]))")
                .keySet();
    }

    private static String settings(List<Job> jobs) throws IOException {
        String page = Files.readString(Path.of("../docs/operate/monitor.md"));
        String[] headAndJob = page.split("```(yaml)?", -1)[1].stripIndent().split("(?<=scrape_configs:\n)", -1);
        assertThat(headAndJob[1]).containsOnlyOnce("targets: ");
        StringBuilder settings =
                new StringBuilder(headAndJob[0].replace("global: {", "global: {evaluation_interval: 5s, "));
        for (Job job : jobs) {
            settings.append(headAndJob[1]
                    .replace("highwater", job.name())
                    .replaceAll("targets: .*", "targets: " + job.targets()));
            settings.append("    scrape_interval: " + job.intervalSeconds() + "s\n");
            job.more().forEach(line -> settings.append(line.indent(4)));
        }
        return settings.toString();
    }

    /**
     * The present result of a panel's query, for the partition orders-0 and all values of the other variables. Fails if
     * Prometheus refuses it.
     *
     * @return the value of each series, by the values of its labels in the order of their names, without {@code instance}
     */
    Map<String, Double> query(String job, String query) {
        JsonObject data = get("query?query=" + expression(job, query, 30, 1));
        Map<String, Double> values = new TreeMap<>();
        for (JsonObject series : Dashboards.objects(data, "result")) {
            series.getJsonObject("metric").remove("instance");
            String labels = new TreeMap<>(series.getJsonObject("metric").getMap())
                    .values().stream().map(Object::toString).collect(Collectors.joining(" "));
            values.put(
                    labels,
                    Double.valueOf(series.getJsonArray("value").getString(1).replace("Inf", "Infinity")));
        }
        return values;
    }

    /** The values that a label has in the lines of a query, over the last ten minutes. */
    Set<String> labelValues(String job, String query, String label) {
        Instant end = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        String range = "query_range?start=" + end.minus(Duration.ofMinutes(10)) + "&end=" + end + "&step=5s";
        return Dashboards.objects(get(range + "&query=" + expression(job, query, 30, 1)), "result").stream()
                .map(series -> series.getJsonObject("metric").getString(label, ""))
                .collect(Collectors.toSet());
    }

    /**
     * Whether a tile or table has a value, or a graph has a line between its last two points.
     *
     * @param speed divides the step, and each duration in the queries
     */
    boolean fills(String job, Panel panel, int speed) {
        int step = panel.stepSeconds();
        long stepMs = step * 1_000L / speed;
        int points = panel.is("stat") || panel.is("table") ? 1 : 2;
        Instant end = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        String range = "query_range?start=" + end.minusMillis((points - 1) * stepMs) + "&end=" + end + "&step=" + stepMs
                + "ms";
        return panel.queries().stream()
                .flatMap(query ->
                        Dashboards.objects(get(range + "&query=" + expression(job, query, step, speed)), "result")
                                .stream())
                .map(series -> series.getJsonArray("values"))
                .anyMatch(values -> values.size() == points && !values.encode().matches(".*(NaN|Inf).*"));
    }

    private static String expression(String job, String query, int stepSeconds, int speed) {
        String expression = query.replace("$job", job)
                .replace("$__rate_interval", 4 * stepSeconds + "s")
                .replace("$__range", "30m")
                .replace("$__interval", stepSeconds + "s")
                .replace("$partition_of", "orders")
                .replace("$partition", "0")
                .replaceAll("\"\\$[a-z]+\"", "\".*\"");
        String scaled = DURATION.matcher(expression).replaceAll(found -> millisOf(found.group()) / speed + "ms");
        return URLEncoder.encode(scaled, StandardCharsets.UTF_8);
    }

    private static long millisOf(String duration) {
        return Duration.parse((duration.endsWith("d") ? "P" : "PT") + duration).toMillis();
    }

    /** The names of the alerts that fire now. */
    Set<String> firing(String job) {
        return Dashboards.objects(get("alerts"), "alerts").stream()
                .filter(each -> each.getString("state").equals("firing"))
                .filter(each -> job.equals(each.getJsonObject("labels").getString("job")))
                .map(each -> each.getJsonObject("labels").getString("alertname"))
                .collect(Collectors.toSet());
    }

    private JsonObject get(String path) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/v1/" + path))
                .build();
        try {
            if (!process.isAlive()) {
                throw new IllegalStateException("Prometheus has ended: " + Files.readString(log));
            }
            HttpResponse<String> answer = CLIENT.send(request, HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() != 200) {
                throw new AssertionError(path + " was answered " + answer.body());
            }
            return new JsonObject(answer.body()).getJsonObject("data");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The output of {@code promtool} with these arguments; fails if it reports an error. */
    static String promtool(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("promtool"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("GOGC", "400"); // or collecting garbage takes much of its time
        Process promtool = builder.start();
        String said = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (promtool.waitFor() != 0) {
            throw new AssertionError(String.join(" ", command) + ": " + said);
        }
        return said;
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(10, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            throw new IllegalStateException(e);
        }
    }
}
