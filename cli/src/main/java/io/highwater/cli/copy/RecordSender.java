package io.highwater.cli.copy;

import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.LaneWriter;
import io.highwater.cli.transfer.Leaders;
import io.highwater.cli.transfer.LogBounds;
import io.highwater.cli.transfer.NewBatch;
import io.highwater.cli.transfer.Packer;
import io.highwater.cli.transfer.RawRecord;
import io.highwater.cli.transfer.Step;
import io.highwater.cli.transfer.TargetRules;
import io.highwater.storage.log.MoveState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;

/** Appends single records to any partitions, as a producer that lasts for one run. For one thread. */
final class RecordSender {
    private static final Comparator<TopicIdPartition> ORDER =
            Comparator.comparing(TopicIdPartition::topicId).thenComparingInt(TopicIdPartition::partition);

    final long producerId = CopyNames.randomProducer();

    private final Leaders leaders;
    private final Function<TopicIdPartition, TargetRules> rulesOf;
    private final LaneWriter writer;
    private final Map<TopicIdPartition, Lane> lanes = new HashMap<>();

    /** Keeps what a later run needs to repeat a step. */
    interface IntentStore {
        void put(Intent intent) throws IOException, InterruptedException;
    }

    RecordSender(Leaders leaders, Function<TopicIdPartition, TargetRules> rulesOf) {
        this.leaders = leaders;
        this.rulesOf = rulesOf;
        this.writer = new LaneWriter(leaders);
    }

    /** Returns its offset when it is committed. */
    long send(TopicIdPartition partition, RawRecord record) throws IOException, InterruptedException {
        send(Map.of(partition, List.of(record)), false, null, unused -> {});
        return writer.placeOf(Objects.requireNonNull(lanes.get(partition))).lastOffset();
    }

    /**
     * Returns when all records are committed.
     *
     * @param earlier of a run that may have written any part of them
     */
    void send(
            Map<TopicIdPartition, List<RawRecord>> records,
            boolean hasTimeOfRun,
            @Nullable Intent earlier,
            IntentStore store)
            throws IOException, InterruptedException {
        List<TopicIdPartition> partitions =
                records.keySet().stream().sorted(ORDER).toList();
        if (earlier != null && earlier.sequences().size() == partitions.size()) {
            Step same = pack(
                    records,
                    IntStream.range(0, partitions.size())
                            .mapToObj(index -> earlier.laneOf(index, partitions.get(index)))
                            .toList());
            if (Intent.fingerprintOf(same, hasTimeOfRun) == earlier.fingerprint()) {
                LaneWriter repeater = new LaneWriter(leaders);
                repeater.open(same.batches().keySet());
                repeater.write(same);
                return;
            }
        }
        List<Lane> added = new ArrayList<>();
        for (LogBounds log : leaders.cluster()
                .bounds(partitions.stream()
                        .filter(each -> !lanes.containsKey(each))
                        .toList())) {
            added.add(new Lane(
                    log.partition(),
                    producerId,
                    Lane.Kind.SHARED,
                    MoveState.NONE,
                    Lane.Place.behind(log.highWatermark())));
        }
        writer.open(added);
        added.forEach(lane -> lanes.put(lane.partition(), lane));
        List<Lane> own = partitions.stream()
                .map(each -> Objects.requireNonNull(lanes.get(each)))
                .toList();
        Step step = pack(records, own);
        if (earlier != null) {
            leaders.console()
                    .note("The last step of the interrupted run cannot be repeated exactly, so up to " + step.records()
                            + " records are written twice.");
        }
        store.put(new Intent(
                producerId,
                Intent.fingerprintOf(step, hasTimeOfRun),
                own.stream().map(Lane::stored).toList(),
                own.stream().map(lane -> writer.placeOf(lane).end()).toList()));
        writer.write(step);
    }

    /** Fails if a partition has lost a record that it had acknowledged. */
    void confirm() throws IOException, InterruptedException {
        writer.confirm(lanes.values());
    }

    private Step pack(Map<TopicIdPartition, List<RawRecord>> records, List<Lane> into) throws IOException {
        Map<Lane, List<NewBatch>> batches = new LinkedHashMap<>();
        for (Lane lane : into) {
            Packer packer = new Packer(lane, lane.stored(), rulesOf.apply(lane.partition()), Step.MAX_BYTES);
            for (RawRecord record : records.getOrDefault(lane.partition(), List.of())) {
                packer.add(record);
            }
            batches.put(lane, packer.take());
        }
        return new Step(batches);
    }
}
