package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.awaitility.Awaitility;

/** Reads all transfers with {@code read_committed} and checks the accounts while no money moves. */
final class Audit implements AutoCloseable {
    private final Admin admin;
    private final List<TopicPartition> partitions = new ArrayList<>();
    private final KafkaConsumer<byte[], byte[]> consumer;

    /** How often each transfer was read: once for each side. */
    private final Map<Long, Integer> sides = new HashMap<>();

    private long total;

    Audit(Admin admin, String servers, String topic, int partitionCount) {
        this.admin = admin;
        for (int i = 0; i < partitionCount; i++) {
            partitions.add(new TopicPartition(topic, i));
        }
        consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", servers, "isolation.level", "read_committed", "fetch.max.wait.ms", "50"),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
    }

    /** To be called while all tellers pause. */
    void check(List<Teller> tellers) {
        Map<TopicPartition, Long> ends = settledEnds();
        Awaitility.await().atMost(Conditions.TIMEOUT).until(() -> {
            consumer.poll(Duration.ofMillis(200)).forEach(record -> {
                Transfer transfer = Transfer.of(record.value());
                sides.merge(transfer.id(), 1, Integer::sum);
                total += transfer.amount();
            });
            return partitions.stream().allMatch(one -> consumer.position(one) >= ends.getOrDefault(one, 0L));
        });
        assertThat(total).as("money that was made or lost").isZero();
        assertThat(sides.values()).as("sides of each transfer").containsOnly(2);
        for (Teller teller : tellers) {
            Set<Long> missing = new HashSet<>(teller.committed);
            missing.removeAll(sides.keySet());
            assertThat(missing).as("committed and not there").isEmpty();
            assertThat(teller.aborted).as("aborted and read").noneMatch(sides::containsKey);
        }
    }

    /** Waits until no transaction is open any more. */
    private Map<TopicPartition, Long> settledEnds() {
        Map<TopicPartition, Long> ends = new HashMap<>();
        Awaitility.await().atMost(Conditions.TIMEOUT).ignoreExceptions().untilAsserted(() -> {
            ends.putAll(ends(IsolationLevel.READ_UNCOMMITTED));
            assertThat(ends(IsolationLevel.READ_COMMITTED))
                    .as("last stable offsets")
                    .isEqualTo(ends);
        });
        return ends;
    }

    private Map<TopicPartition, Long> ends(IsolationLevel isolation) throws Exception {
        Map<TopicPartition, ListOffsetsResultInfo> found = admin.listOffsets(
                        partitions.stream().collect(Collectors.toMap(one -> one, one -> OffsetSpec.latest())),
                        new ListOffsetsOptions(isolation))
                .all()
                .get();
        return found.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, one -> one.getValue().offset()));
    }

    @Override
    public void close() {
        consumer.close();
    }
}
