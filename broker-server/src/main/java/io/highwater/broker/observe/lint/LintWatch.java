package io.highwater.broker.observe.lint;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.inspection.TopicAcks;
import io.highwater.broker.metrics.SeriesSource;
import io.highwater.broker.metrics.SeriesWriter;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Looks once a minute for what makes records less safe, logs each new finding once, and counts them at each scrape. One
 * broker of the cluster counts each finding, so that the sum over brokers is right: the leader of the topic's first
 * partition, or for the whole cluster the active broker with the lowest id. {@link #look} by one thread at a time.
 */
public final class LintWatch implements SeriesSource {
    /** Between two looks. */
    public static final long PERIOD_MS = 60_000;

    /** At one look. */
    private static final int MOST_LOGGED = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(LintWatch.class);
    private static final String NAME = "highwater_durability_lint_findings";

    private final BrokerStatus status;
    private final Supplier<ClusterImage> image;
    private final TopicSettings settings;
    private final LongSupplier wallClockMs;
    private Set<LintFinding> known = Set.of();

    /** Has not looked yet. */
    public LintWatch(
            BrokerStatus status, Supplier<ClusterImage> image, TopicSettings settings, LongSupplier wallClockMs) {
        this.status = status;
        this.image = image;
        this.settings = settings;
        this.wallClockMs = wallClockMs;
    }

    /** Looks once. */
    public void look() {
        Set<LintFinding> found = new LinkedHashSet<>(ours());
        List<LintFinding> news =
                found.stream().filter(each -> !known.contains(each)).toList();
        for (LintFinding finding : news.subList(0, Math.min(news.size(), MOST_LOGGED))) {
            LOG.atLevel(isWarning(finding) ? Level.WARN : Level.INFO)
                    .log("Durability: {}. To mend it: {}", finding.text(), finding.fix());
        }
        if (news.size() > MOST_LOGGED) {
            LOG.warn("Durability: {} more findings are at /api/lint", news.size() - MOST_LOGGED);
        }
        known = found;
    }

    private List<LintFinding> ours() {
        ClusterImage now = image.get();
        Map<String, TopicAcks> acks = new TreeMap<>();
        status.weakAcks().forEach(seen -> acks.put(seen.topic(), seen));
        List<LintFinding> all = new DurabilityLint(now, settings, acks, wallClockMs.getAsLong()).findings();
        return all.stream().filter(finding -> isOurs(now, finding)).toList();
    }

    private static boolean isWarning(LintFinding finding) {
        return finding.severity().equals("warning");
    }

    private boolean isOurs(ClusterImage now, LintFinding finding) {
        PartitionView first = finding.topic() == null ? null : now.partition(finding.topic(), 0);
        if (first != null && first.leader() != PartitionView.NO_LEADER) {
            return first.leader() == status.nodeId();
        }
        return now.brokers().stream()
                        .filter(BrokerView::active)
                        .mapToInt(BrokerView::id)
                        .min()
                        .orElse(-1)
                == status.nodeId();
    }

    @Override
    public void writeTo(SeriesWriter out) {
        if (out.isForMBeans()) {
            return;
        }
        List<LintFinding> found = new ArrayList<>(ours());
        // Each node counts its own, which it has logged as errors.
        status.notLoaded().forEach(sentence -> found.add(LintFinding.notLoaded(status.nodeId(), sentence)));
        writeCounts(out.gauge(NAME, "What makes records less safe, see /api/lint"), found);
        writeCounts(
                out.gauge("highwater_durability_lint_warnings", "Findings of /api/lint that need action"),
                found.stream().filter(LintWatch::isWarning).toList());
    }

    private static void writeCounts(SeriesWriter family, List<LintFinding> found) {
        for (LintRule rule : LintRule.values()) {
            String label = rule.label();
            family.sample(
                    found.stream().filter(each -> each.rule().equals(label)).count(), "rule", label);
        }
    }
}
