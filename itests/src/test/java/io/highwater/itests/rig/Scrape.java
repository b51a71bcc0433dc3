package io.highwater.itests.rig;

import io.highwater.testkit.TestBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One response of a broker's {@code /metrics}: the value of each series, with its labels in the original order. */
public record Scrape(String text, Map<String, Double> series) {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    public static Scrape of(TestBroker broker) {
        return at(broker.httpPort());
    }

    /** Reads the metrics of the broker with that HTTP port. */
    public static Scrape at(int port) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/metrics"))
                .build();
        try {
            return parse(
                    CLIENT.send(request, HttpResponse.BodyHandlers.ofString()).body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Scrape parse(String text) {
        Map<String, Double> series = new LinkedHashMap<>();
        text.lines().filter(line -> !line.startsWith("#")).forEach(line -> {
            int end = line.lastIndexOf(' ');
            series.put(
                    line.substring(0, end),
                    Double.valueOf(line.substring(end + 1).replace("Inf", "Infinity")));
        });
        return new Scrape(text, series);
    }

    /** The value of a series; fails if it does not exist. */
    public double value(String name) {
        Double value = series.get(name);
        if (value == null) {
            throw new AssertionError("no series " + name);
        }
        return value;
    }

    /** The value of a partition's series of a family, 0 if it does not exist. */
    public double of(String family, String topic, int partition) {
        return series.getOrDefault(family + "{topic=\"" + topic + "\",partition=\"" + partition + "\"}", 0.0);
    }

    /** The sum of all series of a family. */
    public double sum(String family) {
        return series.entrySet().stream()
                .filter(each -> each.getKey().startsWith(family + "{"))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    /** What {@code promtool check metrics} says about the text. */
    public List<String> promtoolWarnings() throws IOException {
        Path file = Files.writeString(Files.createTempFile("highwater", ".txt"), text);
        try {
            Process promtool = new ProcessBuilder("promtool", "check", "metrics")
                    .redirectInput(file.toFile())
                    .redirectErrorStream(true)
                    .start();
            return promtool.inputReader().lines().toList();
        } finally {
            Files.delete(file);
        }
    }
}
