package io.highwater.itests.lifecycle;

import io.highwater.harness.OwnThread;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;

/**
 * Makes the empty logs of a new cluster old. While the brokers are stopped, each replica gets one batch that spans
 * almost 2^31 offsets and holds only its last records, as after a compaction. So offsets, offsets relative to the segment
 * and the sequences of {@link OldProducer} are just below their limits. The state topics get transactional ids with
 * few epochs left, and an expired offset.
 *
 * @param offsetsLeft records that fit below the limit; at least as many as {@code sequencesLeft}
 * @param epochsLeft by transactional id
 * @param stateSettings of both state topics
 */
record AgedLogs(int offsetsLeft, int sequencesLeft, Map<String, Integer> epochsLeft, Map<String, String> stateSettings)
        implements Step {
    /** The group of the expired offset. */
    static final String GROUP = "gone";

    private static final String OFFSETS = Topic.GROUP_METADATA_TOPIC_NAME;
    private static final String TRANSACTIONS = Topic.TRANSACTION_STATE_TOPIC_NAME;
    private static final short RECORD_VERSION = 1;
    private static final long MONTH_MS = Duration.ofDays(30).toMillis();

    @Override
    public void run(TestedCluster tested) throws Exception {
        createStateTopics(tested);
        CompletableFuture.allOf(tested.cluster().brokers().stream()
                        .map(broker -> OwnThread.run(broker::stop))
                        .toArray(CompletableFuture[]::new))
                .join();
        tested.forEachLog(log -> age(tested, log));
        epochsLeft.keySet().stream()
                .collect(Collectors.groupingBy(
                        id -> partitionOf(TRANSACTIONS, id),
                        Collectors.mapping(this::transactionalId, Collectors.toList())))
                .forEach((partition, records) -> write(tested, partition, newBatch(), records));
        write(tested, partitionOf(OFFSETS, GROUP), newBatch(), List.of(expiredOffset()));
        tested.awaitAllReplicas();
    }

    /** The partition of a state topic that holds a group or a transactional id. */
    static TopicPartition partitionOf(String stateTopic, String id) {
        return new TopicPartition(stateTopic, Utils.abs(id.hashCode()) % History.STATE_PARTITIONS);
    }

    private void createStateTopics(TestedCluster tested) throws Exception {
        short replicas = (short) tested.cluster().brokers().size();
        ClientFutures.of(tested.admin()
                .createTopics(Stream.of(OFFSETS, TRANSACTIONS)
                        .map(name -> new NewTopic(name, History.STATE_PARTITIONS, replicas).configs(stateSettings))
                        .toList())
                .all());
        tested.cluster().awaitSameMetadata();
        tested.awaitAllReplicas();
    }

    private void age(TestedCluster tested, ExpectedLog log) {
        SentRecord last = tested.producers()
                .newRecords(new Batch(1, 1, Batch.Producer.IDEMPOTENT, false), null)
                .get(0);
        MemoryRecordsBuilder batch = newBatch();
        batch.setProducerState(OldProducer.ID, (short) 0, offsetsLeft - sequencesLeft, false);
        write(tested, log.name(), batch, List.of(last.toSimpleRecord()));
        log.onAged(lastOffset(), last);
        tested.oldProducer().onAged(log, Integer.MAX_VALUE - sequencesLeft);
    }

    private SimpleRecord transactionalId(String id) {
        TransactionLogValue value = new TransactionLogValue()
                .setProducerId(OldProducer.ID
                        + 1
                        + new TreeSet<>(epochsLeft.keySet()).headSet(id).size())
                .setProducerEpoch((short) (Short.MAX_VALUE - 1 - Objects.requireNonNull(epochsLeft.get(id))))
                .setTransactionPartitions(null)
                .setTransactionStartTimestampMs(-1)
                // In the future, so that the id does not expire before its first use.
                .setTransactionLastUpdateTimestampMs(System.currentTimeMillis() + MONTH_MS);
        return stateRecord(new TransactionLogKey().setTransactionalId(id), value);
    }

    private static SimpleRecord expiredOffset() {
        return stateRecord(
                new OffsetCommitKey().setGroup(GROUP).setTopic("a"),
                new OffsetCommitValue().setCommitTimestamp(System.currentTimeMillis() - MONTH_MS));
    }

    private static SimpleRecord stateRecord(ApiMessage key, ApiMessage value) {
        return new SimpleRecord(
                System.currentTimeMillis(),
                MessageUtil.toCoordinatorTypePrefixedBytes(key),
                MessageUtil.toVersionPrefixedBytes(RECORD_VERSION, value));
    }

    private long lastOffset() {
        return (long) Integer.MAX_VALUE - offsetsLeft;
    }

    /** At offset 0, in leader epoch 0. */
    private static MemoryRecordsBuilder newBatch() {
        return MemoryRecords.builder(
                ByteBuffer.allocate(1024),
                RecordBatch.CURRENT_MAGIC_VALUE,
                Compression.NONE,
                TimestampType.CREATE_TIME,
                0,
                RecordBatch.NO_TIMESTAMP,
                0);
    }

    private void write(
            TestedCluster tested, TopicPartition partition, MemoryRecordsBuilder batch, List<SimpleRecord> records) {
        long offset = lastOffset() - records.size();
        for (SimpleRecord one : records) {
            batch.appendWithOffset(++offset, one);
        }
        byte[] bytes = Utils.toArray(batch.build().buffer());
        try {
            for (Path replica : tested.disks().replicasOf(partition.toString())) {
                Files.write(replica.resolve("%020d.log".formatted(0)), bytes);
                Files.deleteIfExists(replica.resolve("%020d.index".formatted(0))); // the start rebuilds all indexes
                Files.writeString(replica.resolve("leader-epoch-checkpoint"), "0\n1\n0 0\n");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
