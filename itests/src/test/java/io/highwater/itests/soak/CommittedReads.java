package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.soak.CommittedKeys.Entry;
import io.highwater.itests.soak.CommittedKeys.Read;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Reads a topic from its start to its last stable offsets, each time with a new consumer and another fetch size. */
record CommittedReads(String servers, String topic, int partitions, Path scratch) {
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Pattern KCAT_END = Pattern.compile("Reached end of topic \\S+ \\[(\\d+)] at offset (\\d+)");

    Read withJava() {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        List<TopicPartition> all = IntStream.range(0, partitions)
                .mapToObj(i -> new TopicPartition(topic, i))
                .toList();
        Read read = new Read(new ArrayList<>(), new HashMap<>());
        try (var consumer = Clients.consumer(
                servers,
                Map.of(
                        "isolation.level", "read_committed",
                        "fetch.max.wait.ms", "50",
                        "max.partition.fetch.bytes", fetchBytes()))) {
            consumer.assign(all);
            Map<TopicPartition, Long> ends = consumer.endOffsets(all, TIMEOUT);
            while (all.stream().anyMatch(each -> consumer.position(each, TIMEOUT) < ends.get(each))) {
                assertThat(deadlineNanos - System.nanoTime())
                        .as("the time left to reach %s", ends)
                        .isPositive();
                for (var record : consumer.poll(Duration.ofMillis(100))) {
                    read.entries().add(new Entry(record.partition(), record.offset(), record.key(), record.value()));
                }
            }
            all.forEach(each -> read.endOffsets().put(each.partition(), consumer.position(each, TIMEOUT)));
        }
        return read;
    }

    /** For one thread at a time. */
    Read withLibrdkafka() throws IOException, InterruptedException {
        Path records = scratch.resolve("kcat.out");
        Path log = scratch.resolve("kcat.log");
        var command = new ProcessBuilder("kcat", "-CeE", "-b", servers, "-t", topic, "-o", "beginning", "-m", "60");
        command.command().addAll(List.of("-f", "%p %o %k %s\n", "-Xisolation.level=read_committed"));
        // By default it skips to the end when it has lost its position.
        command.command().add("-Xauto.offset.reset=earliest");
        command.command().addAll(List.of("-Xfetch.wait.max.ms=50", "-Xmax.partition.fetch.bytes=" + fetchBytes()));
        Process kcat = command.redirectOutput(records.toFile())
                .redirectError(log.toFile())
                .start();
        try {
            boolean hasSucceeded = kcat.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) && kcat.exitValue() == 0;
            assertThat(hasSucceeded)
                    .as("kcat has read to the end: %s", Files.readString(log))
                    .isTrue();
        } finally {
            kcat.destroyForcibly();
        }
        Map<Integer, Long> ends = new HashMap<>();
        KCAT_END.matcher(Files.readString(log))
                .results()
                .forEach(end -> ends.putIfAbsent(Integer.valueOf(end.group(1)), Long.valueOf(end.group(2))));
        assertThat(ends).as("%s", Files.readString(log)).hasSize(partitions);
        List<Entry> entries = Files.readAllLines(records).stream()
                .map(line -> line.split(" ", 4))
                .map(words -> new Entry(Integer.parseInt(words[0]), Long.parseLong(words[1]), words[2], words[3]))
                .toList();
        return new Read(entries, ends);
    }

    /** From 2 KiB, a part of a segment, to 256 KiB. */
    private static String fetchBytes() {
        return Integer.toString(2048 << ThreadLocalRandom.current().nextInt(8));
    }
}
