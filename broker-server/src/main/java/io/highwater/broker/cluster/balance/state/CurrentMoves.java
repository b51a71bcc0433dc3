package io.highwater.broker.cluster.balance.state;

import io.highwater.broker.cluster.balance.plan.MoveStatus;
import io.highwater.broker.limits.quota.ThrottledCopies;
import io.highwater.broker.metrics.SeriesSource;
import io.highwater.broker.metrics.SeriesWriter;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageChange;
import io.highwater.controlplane.ImageListener;
import io.highwater.text.Phrases;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link StoredMoves} of the newest metadata. The throttle of moves follows from them alone, so there is none to set
 * or to remove, and those of the operator stay as they are.
 */
public final class CurrentMoves implements ImageListener, ThrottledCopies, SeriesSource {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentMoves.class);

    private volatile StoredMoves stored = StoredMoves.of(ClusterImage.empty());
    private volatile Map<TopicPartition, List<Integer>> adding = Map.of();

    @Override
    public void onChange(ImageChange change) {
        if (!change.changedConfigs().contains(StoredMoves.RESOURCE)) {
            return;
        }
        StoredMoves now = StoredMoves.of(change.after());
        if (!now.unreadable().isEmpty() && !now.unreadable().equals(stored.unreadable())) {
            LOG.warn(
                    "the balancer ignores these stored settings, which are not in its format: {}",
                    Phrases.printable(now.unreadable().toString()));
        }
        Map<TopicPartition, List<Integer>> copies = new HashMap<>();
        now.status()
                .running()
                .forEach(move -> copies.put(new TopicPartition(move.topic(), move.partition()), move.adding()));
        stored = now;
        adding = copies;
    }

    /** They may be a moment older than the newest image. */
    public StoredMoves stored() {
        return stored;
    }

    @Override
    public boolean includes(TopicPartition partition, int follower) {
        Map<TopicPartition, List<Integer>> now = adding;
        return !now.isEmpty() && now.getOrDefault(partition, List.of()).contains(follower);
    }

    @Override
    public long bytesPerSecond() {
        return stored.status().bytesPerSecond();
    }

    @Override
    public void writeTo(SeriesWriter out) {
        StoredMoves now = stored;
        MoveStatus status = now.status();
        out.gauge("highwater_balance_moves_running", "Partitions that the balancer copies; the same on each broker")
                .sample(status.running().size());
        out.gauge("highwater_balance_moves_left", "Partitions that the balancer copies or has yet to move")
                .sample(status.movesLeft());
        out.gauge("highwater_balance_left_bytes", "Bytes that these moves still copy")
                .sample(status.bytesLeft());
        out.gauge("highwater_balance_stalled", "1 if the balancer has work, and none of it can start or advance")
                .sample(status.stalled() ? 1 : 0);
        out.gauge(
                        "highwater_balance_drained_brokers",
                        "Brokers that are being drained, or were and are still registered")
                .sample(now.drains().size());
    }
}
