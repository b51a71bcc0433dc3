package io.highwater.itests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/** What consumers get from a cluster, to compare an original with its restored copy. */
final class LogsSeen {
    private LogsSeen() {}

    /** The log start of each partition, and all that its records carry, with their leader epochs. */
    static Map<TopicPartition, List<String>> of(String servers, Collection<String> topics, IsolationLevel isolation) {
        Map<TopicPartition, List<String>> seen = new HashMap<>();
        try (KafkaConsumer<String, String> consumer =
                Clients.consumer(servers, Map.of("isolation.level", isolation.toString(), "fetch.max.wait.ms", "20"))) {
            List<TopicPartition> partitions = topics.stream()
                    .flatMap(topic -> consumer.partitionsFor(topic).stream())
                    .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            partitions.forEach(name -> seen.put(name, new ArrayList<>(List.of("from " + consumer.position(name)))));
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                assertThat(System.nanoTime()).as("the reads reach %s", ends).isLessThan(deadline);
                for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(50))) {
                    String value = String.valueOf(record.value());
                    Objects.requireNonNull(seen.get(new TopicPartition(record.topic(), record.partition())))
                            .add("%d at %d in %s: %s=%s"
                                    .formatted(
                                            record.offset(),
                                            record.timestamp(),
                                            record.leaderEpoch(),
                                            record.key(),
                                            value.length() > 20 ? "#" + value.hashCode() : value));
                }
            }
        }
        return seen;
    }

    /** The files below a directory, each with a hash of its content. */
    static Map<Path, Integer> filesIn(Path directory) throws IOException {
        Map<Path, Integer> hashes = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return hashes;
    }
}
