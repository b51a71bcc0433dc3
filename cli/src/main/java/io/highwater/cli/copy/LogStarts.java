package io.highwater.cli.copy;

import io.highwater.cli.records.TimestampRule;
import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.jspecify.annotations.Nullable;

/** Checks and sets where the targets begin that have the offsets of their sources. For one thread. */
final class LogStarts {
    private final ClusterAccess source;
    private final Leaders writers;
    private @Nullable Map<TopicPartition, Long> targetSizes;

    LogStarts(ClusterAccess source, Leaders writers) {
        this.source = source;
        this.writers = writers;
    }

    /** Deletes all below these offsets from the targets that take deletions. Returns the flows whose login may not. */
    List<Flow> advance(Map<Flow, Long> starts) throws IOException, InterruptedException {
        Map<TopicIdPartition, Long> allowed = new HashMap<>();
        List<Flow> refused = new ArrayList<>();
        for (var each : starts.entrySet()) {
            Flow flow = each.getKey();
            if (!CopyTarget.takesDeletions(flow.job)) {
                continue;
            }
            if (writers.may(flow.job.target.name(), AclOperation.DELETE)) {
                allowed.put(flow.target(), each.getValue());
            } else {
                refused.add(flow);
            }
        }
        writers.cluster().startAt(allowed);
        return refused;
    }

    /** The starts of those sources that begin later than their targets, as far as these are written. */
    Map<Flow, Long> laterInSource(List<Flow> flows) throws IOException, InterruptedException {
        var ofSources = startsOf(source, flows.stream().map(flow -> flow.source).toList());
        var ofTargets =
                startsOf(writers.cluster(), flows.stream().map(Flow::target).toList());
        Map<Flow, Long> later = new HashMap<>();
        for (Flow flow : flows) {
            long start = Math.min(ofSources.getOrDefault(flow.source, 0L), flow.written.next());
            if (start > ofTargets.getOrDefault(flow.target(), 0L)) {
                later.put(flow, start);
            }
        }
        return later;
    }

    /**
     * Tells the job if its target has deleted records that the source must keep, or that a group has yet to read. The two
     * sides have other segments, so the same retention can delete a record on the target first.
     */
    void check(Flow flow, LogBounds log, long targetStart, Map<String, GroupOffsets> groups)
            throws IOException, InterruptedException {
        if (targetStart <= log.start()) {
            return;
        }
        TopicPartition partition = flow.source.topicPartition();
        groups.forEach((group, found) -> {
            OffsetAndMetadata next = found.offsets().get(partition);
            if (next != null && next.offset() >= log.start() && next.offset() < targetStart) {
                flow.job.onDifference(
                        deletion(flow, next.offset(), targetStart) + "the group " + group + " has yet to read");
            }
        });
        Config settings = Objects.requireNonNull(flow.job.sides.sourceSettings());
        long retentionMs = TimestampRule.of(settings).retentionMs();
        long oldestMs = retentionMs < 0 ? 0 : Math.max(0, Clock.SYSTEM.wallMs() - retentionMs);
        long first = source.offsets(
                        List.of(flow.source), OffsetSpec.forTimestamp(oldestMs), IsolationLevel.READ_COMMITTED)
                .getOrDefault(flow.source, -1L);
        long retentionBytes =
                Long.parseLong(settings.get(TopicConfig.RETENTION_BYTES_CONFIG).value());
        if (first >= 0 && first < targetStart && (retentionBytes < 0 || sizeOf(flow) < retentionBytes)) {
            flow.job.onDifference(deletion(flow, first, targetStart) + "the source keeps");
        }
    }

    private long sizeOf(Flow flow) throws IOException, InterruptedException {
        if (targetSizes == null) {
            if (!writers.cluster().mayDescribe()) {
                throw new IOException("cannot check that " + flow.job.target.name()
                        + " has its retention.bytes: this login lacks Describe on the target's cluster");
            }
            targetSizes = writers.cluster().logSizes();
        }
        return targetSizes.getOrDefault(flow.target().topicPartition(), 0L);
    }

    private static String deletion(Flow flow, long from, long to) {
        return "the copy of " + flow.source.topicPartition() + " has deleted the offsets " + from + " to " + (to - 1)
                + ", which ";
    }

    private static Map<TopicIdPartition, Long> startsOf(ClusterAccess cluster, List<TopicIdPartition> partitions)
            throws IOException, InterruptedException {
        return cluster.offsets(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
    }
}
