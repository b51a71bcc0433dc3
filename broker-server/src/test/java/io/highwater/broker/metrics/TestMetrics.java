package io.highwater.broker.metrics;

import io.highwater.broker.inspection.Sight;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Metrics as a broker with the default settings has them. */
public final class TestMetrics {
    public static final Dialects USUAL = Dialects.of(List.of("j", "ke"));

    private TestMetrics() {}

    /** What Prometheus would read. */
    public static String scrape(Metrics metrics) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        metrics.scrape((bytes, length) -> text.write(bytes, 0, length), Sight.whole());
        return text.toString(StandardCharsets.UTF_8);
    }
}
