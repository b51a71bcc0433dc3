package io.highwater.broker.observe.history;

import io.highwater.broker.config.TopicSettings;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TopicTraffic;
import io.highwater.broker.metrics.WriteTimes;
import io.highwater.broker.observe.history.BrokerHistory.Election;
import io.highwater.broker.observe.history.BrokerHistory.Mark;
import io.highwater.broker.observe.history.BrokerHistory.Metadata;
import io.highwater.broker.observe.history.BrokerHistory.Rates;
import io.highwater.broker.observe.history.BrokerHistory.Sample;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageListener;
import io.highwater.controlplane.PartitionChange;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Fills the {@link History} from counters and metadata. A sample asks no other node, takes no partition's lock, and
 * walks the partitions only after they have changed. One thread samples, and that of the metadata loader adds marks.
 */
public final class HistorySampler implements ImageListener {
    /** Over a longer time, a rate would be drawn where it did not hold. */
    private static final long MAX_INTERVAL_MS = 2 * History.STEP_MS;

    private final int nodeId;
    private final History history;
    private final Metrics metrics;
    private final TopicSettings settings;
    private final WriteTimes writeTimes;
    private final AtomicBoolean hasChanged = new AtomicBoolean(true);
    private @Nullable PartitionCounts partitions;
    private List<Integer> running = List.of();
    private long sampledAtMs;

    // Owned by the thread of the metadata loader.
    private long changedOffset = -1;
    private int lastEpoch = -1;

    /** The first sample has the traffic from now on. */
    public HistorySampler(int nodeId, History history, Metrics metrics, TopicSettings settings) {
        this.nodeId = nodeId;
        this.history = history;
        this.metrics = metrics;
        this.settings = settings;
        writeTimes = new WriteTimes(metrics.network());
        sampledAtMs = history.nowMs();
    }

    /** Until the next sample. Brokers whose clocks agree sample together, so that a moved leader counts once. */
    public static long delayMs(long wallMs) {
        long delayMs = History.STEP_MS - Math.floorMod(wallMs, History.STEP_MS);
        return delayMs < History.STEP_MS / 2 ? delayMs + History.STEP_MS : delayMs;
    }

    @Override
    public void onChange(ImageChange change) {
        hasChanged.set(true);
        changedOffset = change.after().offset();
        if (change.before().offset() < 0) {
            return; // the first change has all that ever happened
        }
        for (int id : change.changedBrokers()) {
            boolean runs = runs(change.after().broker(id));
            if (runs != runs(change.before().broker(id))) {
                mark(runs ? Mark.UNFENCED : Mark.FENCED, id, change);
            }
        }
        int elections = 0;
        for (PartitionChange each : change.changedPartitions()) {
            PartitionView before = each.before();
            int leader = each.after().leader();
            elections += before != null && leader != before.leader() && leader != PartitionView.NO_LEADER ? 1 : 0;
        }
        if (elections > 0) {
            mark(Mark.ELECTIONS, elections, change);
        }
    }

    @Override
    public void onController(int controller, int epoch) {
        if (lastEpoch >= 0 && epoch != lastEpoch) {
            history.add(new Election(history.nowMs(), controller, epoch, changedOffset));
        }
        lastEpoch = epoch;
    }

    /** Adds a sample. The controller is the active one, or -1. */
    public void sample(Supplier<ClusterImage> newest, int controller) {
        boolean mustCount = hasChanged.getAndSet(false); // first, or a change in between would be missed
        ClusterImage image = newest.get();
        if (mustCount) {
            partitions = PartitionCounts.of(image, settings);
            running = image.brokers().stream()
                    .filter(HistorySampler::runs)
                    .map(BrokerView::id)
                    .toList();
        }
        boolean isCurrent = controller >= 0 && running.contains(nodeId);
        Metadata metadata = new Metadata(image.offset(), controller, running, isCurrent ? partitions : null);

        long nowMs = history.nowMs();
        long intervalMs = Math.max(1, nowMs - sampledAtMs);
        sampledAtMs = nowMs;
        Map<Uuid, Rates> topics = new HashMap<>();
        TopicTraffic.Growth total = metrics.traffic().takeGrowth((name, growth) -> {
            TopicView topic = image.topic(name);
            if (topic != null) {
                topics.put(topic.id(), rates(growth, intervalMs));
            }
        });
        WriteTimes.Quantiles writes = writeTimes.take();
        if (intervalMs > MAX_INTERVAL_MS) {
            // A pause makes the sample overdue, so it comes at once. After a sleep, its timer goes on waiting.
            long wokeAtMs = history.wokeAtMs();
            history.add(new Mark(wokeAtMs > nowMs - intervalMs ? wokeAtMs : nowMs, Mark.PAUSED, nodeId, -1, -1));
            history.add(new Sample(nowMs, metadata, null, null), new TopicRates(Map.of()));
        } else {
            history.add(new Sample(nowMs, metadata, rates(total, intervalMs), writes), new TopicRates(topics));
        }
    }

    private void mark(String kind, int number, ImageChange change) {
        history.add(new Mark(
                history.nowMs(),
                kind,
                number,
                change.before().offset(),
                change.after().offset()));
    }

    private static boolean runs(@Nullable BrokerView broker) {
        return broker != null && !broker.fenced();
    }

    private static Rates rates(TopicTraffic.Growth growth, long intervalMs) {
        double seconds = intervalMs / 1e3;
        return new Rates((float) (growth.recordsIn() / seconds), (float) (growth.bytesIn() / seconds), (float)
                (growth.bytesOut() / seconds));
    }
}
