package io.highwater.cli;

import static io.highwater.cli.StoredTopics.anyRecord;
import static io.highwater.cli.StoredTopics.record;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.OwnThread;
import io.highwater.testkit.HighwaterTestCluster;
import io.highwater.testkit.TestBroker;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class CopyIT {
    private static final AtomicInteger TOPICS = new AtomicInteger();
    private static final long MONTH_AGO =
            System.currentTimeMillis() - Duration.ofDays(30).toMillis();
    private static StoredTopics topics;

    private final String source = "s" + TOPICS.incrementAndGet();
    private final String target = "t" + TOPICS.get();
    private final String copy = "copy " + source + " " + target;

    @BeforeAll
    static void start(@TempDir Path store) {
        topics = new StoredTopics(HighwaterTestCluster.builder()
                .brokers(2)
                .config("log.cleaner.backoff.ms", "100")
                .config("highwater.tiered.store", "file:" + store)
                .start());
    }

    @AfterAll
    static void stop() {
        topics.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4", "zstd"})
    void recordsKeepAllThatTheyHaveWhateverTheirBatchesAndTheTargetsLimit(String codec) {
        Random random = new Random(codec.hashCode());
        topics.cluster.createTopic(source, 2);
        for (int batchBytes : new int[] {0, 700_000}) {
            topics.write(
                    anyRecords(random, 2, batchBytes == 0 ? 50 : 500, 8_000),
                    Map.of("compression.type", codec, "batch.size", "" + batchBytes, "linger.ms", "1000"));
        }
        topics.cluster.createTopic(target + "-small", 2, 1, Map.of("max.message.bytes", "10000"));

        assertThat(topics.run(0, copy)).contains("Copied 550 records");
        topics.run(0, copy + "-small");
        topics.cluster.createTopic(target + "-small-new", 2, 1, Map.of("max.message.bytes", "10000"));
        assertThat(topics.run(0, copy + "-small-new --offset 0")).contains("with new offsets");
        topics.run(0, copy + "-new --offset 0");

        for (String suffix : List.of("", "-small", "-small-new", "-new")) {
            assertThat(topics.withOffsets(target + suffix)).as(suffix).isEqualTo(topics.withOffsets(source));
        }
    }

    @Test
    void aNewTargetGetsTheOffsetsOfItsSourceFromItsStartToItsVeryEnd() throws Exception {
        topics.cluster.createTopic(source, 1, 2);
        topics.transact(source, List.of("deleted", "too"));
        write("deleted", "a", "b");
        topics.transact(source, List.of("aborted"), List.of("c", "d"), List.of("aborted", "end"));
        topics.deleteBefore(source, 4);

        assertThat(topics.run(0, copy)).contains("Copied 4 records", "with their offsets");
        topics.transact(source, List.of("aborted"));
        assertThat(topics.run(0, copy)).contains("Copied 0 records");

        topics.cluster.moveLeader(target, 0);
        assertThat(topics.withOffsets(target)).hasSize(4).isEqualTo(topics.withOffsets(source));
        assertThat(topics.offset(target, OffsetSpec.earliest())).isEqualTo(4);
        assertThat(topics.offset(target, OffsetSpec.latest())).isEqualTo(topics.offset(source, OffsetSpec.latest()));
        TopicPartition first = new TopicPartition(target, 0);
        assertThat(topics.admin
                        .describeProducers(List.of(first))
                        .partitionResult(first)
                        .get()
                        .activeProducers())
                .allMatch(producer -> producer.producerId() >= 1L << 61
                        && producer.currentTransactionStartOffset().isEmpty());
        assertThat(topics.run(0, "verify")).isNotEmpty();
    }

    @Test
    void gapsAreNeitherOldRecordsNorInTheWayOfAShareGroup() throws Exception {
        topics.cluster.createTopic(source, 1);
        topics.transact(source, List.of("aborted"));
        topics.run(0, copy);
        topics.transact(source, List.of("a", "b"), List.of("aborted"), List.of("c"));
        topics.run(0, copy);
        topics.transact(source, List.of("aborted"));
        topics.run(0, copy);

        assertThat(topics.run(0, "copy " + target + " " + target + "-next")).doesNotContain("retention.ms");

        TopicPartition first = new TopicPartition(target, 0);
        topics.admin.alterShareGroupOffsets(target, Map.of(first, 0L)).all().get();
        List<String> values = new ArrayList<>();
        Map<String, Object> settings =
                Map.of("bootstrap.servers", topics.cluster.bootstrapServers(), "group.id", target);
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(target));
            Awaitility.await().atMost(Duration.ofMinutes(1)).pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                var start = topics.admin
                        .listShareGroupOffsets(Map.of(target, new ListShareGroupOffsetsSpec()))
                        .partitionsToOffsetInfo(target)
                        .get()
                        .get(first);
                return start.startOffset() == topics.offset(target, OffsetSpec.latest());
            });
        }
        assertThat(values).containsExactly("a", "b", "c");
    }

    @Test
    void anEmptyEndSurvivesCompaction() throws Exception {
        topics.cluster.createTopic(source, 1, 1, Map.of("cleanup.policy", "compact"));
        topics.cluster.createTopic(target, 1, 2, Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1"));
        for (String value : List.of("a", "aborted", "a", "b", "aborted")) {
            topics.transact(source, List.of(value));
            topics.run(0, copy);
        }

        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> topics.read(target).size() == 2);
        topics.cluster.brokers().forEach(TestBroker::restart);

        assertThat(topics.offset(target, OffsetSpec.latest())).isEqualTo(10);
        assertThat(topics.run(0, copy)).contains("with their offsets");
    }

    @Test
    void aRecordOfAnotherWriterEndsTheOffsetsOfTheSourceOnlyIfThatIsForced() {
        topics.cluster.createTopic(source, 1);
        write("a");
        topics.run(0, copy);
        topics.write(List.of(record(target, 0, null, null, "foreign")));
        write("b");

        assertThat(topics.run(1, copy)).contains("another writer at offset 1");
        assertThat(topics.run(0, copy + " --force")).contains("with new offsets");
        write("c");
        topics.run(0, copy);

        assertThat(topics.values(target)).containsExactly("a", "foreign", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --offset 0"})
    void withoutItsMarksACopyGoesOnOnlyIfItHasKeptTheOffsets(String range) throws Exception {
        topics.cluster.createTopic(source, 1);
        write("a");
        topics.run(0, copy + range);
        topics.admin
                .deleteConsumerGroups(topics.admin.listGroups().all().get().stream()
                        .map(GroupListing::groupId)
                        .toList())
                .all()
                .get();
        write("b");

        topics.run(range.isEmpty() ? 0 : 1, copy + range + " --force");

        assertThat(topics.values(target)).isEqualTo(range.isEmpty() ? List.of("a", "b") : List.of("a"));
    }

    /** Its last step had the offsets 1 to 3 of both partitions, and the first two records of the first have arrived. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyOfTheLastReleaseThatWasInterruptedGoesOn(boolean repartitions) throws Exception {
        topics.cluster.createTopic(source, 2);
        topics.cluster.createTopic(target, repartitions ? 1 : 2);
        topics.write(IntStream.range(0, 10)
                .mapToObj(index -> record(source, index / 5, null, null, "" + index))
                .toList());
        topics.write(List.of(
                record(target, 0, null, null, "0"),
                record(target, repartitions ? 0 : 1, null, null, "5"),
                record(target, 0, null, null, "1"),
                record(target, 0, null, null, "2")));
        TopicPartition first = new TopicPartition(target, 0);
        long producer = topics.admin
                .describeProducers(List.of(first))
                .partitionResult(first)
                .get()
                .activeProducers()
                .getFirst()
                .producerId();
        var ids = topics.admin
                .describeTopics(List.of(source, target))
                .allTopicNames()
                .get();
        String positions = "__highwater_positions";
        if (!topics.admin.listTopics().names().get().contains(positions)) {
            topics.cluster.createTopic(positions, 1, 1, Map.of("cleanup.policy", "compact"));
        }
        topics.write(List.of(record(
                positions,
                0,
                null,
                "copy %s %s %s%s #position"
                        .formatted(
                                topics.admin.describeCluster().clusterId().get(),
                                ids.get(source).topicId(),
                                ids.get(target).topicId(),
                                repartitions ? " --repartition=true" : ""),
                "copy %d %d %d 0 -1\nintent %d 0 %s\nnext 1 1\npending 4 4\n"
                        .formatted(
                                Long.MIN_VALUE,
                                Long.MAX_VALUE,
                                repartitions ? 1 : 2,
                                producer,
                                repartitions ? "2" : "1 1"))));

        assertThat(topics.run(0, copy + (repartitions ? " --repartition" : ""))).contains("Copied 6 records");

        assertThat(topics.values(target)).containsExactlyInAnyOrderElementsOf(topics.values(source));
    }

    @Test
    void aTargetGetsTheNewPartitionsOfItsSource() throws Exception {
        topics.cluster.createTopic(source, 1);
        write("a");
        topics.run(0, copy);
        topics.admin
                .createPartitions(Map.of(source, NewPartitions.increaseTo(2)))
                .all()
                .get();
        topics.cluster.awaitSameMetadata();
        topics.write(List.of(record(source, 1, null, null, "b")));

        topics.run(0, copy + " --dry-run");
        topics.run(0, copy);

        assertThat(topics.withOffsets(target)).hasSize(2).isEqualTo(topics.withOffsets(source));
    }

    @Test
    void aRangeMeansTheSameRecordsAsForConsume() {
        topics.cluster.createTopic(source, 2);
        topics.write(List.of(record(source, 0, System.currentTimeMillis() - 3_600_000, null, "before --from")));
        topics.write(
                anyRecords(new Random(1), 2, 399, 4_000),
                Map.of("compression.type", "lz4", "batch.size", "100000", "linger.ms", "1000"));
        long nowMs = System.currentTimeMillis();
        String from = " --from " + Instant.ofEpochMilli(nowMs - 40_000);
        String until = " --until " + Instant.ofEpochMilli(nowMs - 20_000);
        List<String> ranges = List.of(from, until, from + until, " --offset 77" + until, " --offset -9 --partition 1");

        for (String range : ranges) {
            String own = target + "-" + ranges.indexOf(range);
            topics.run(0, "copy " + source + " " + own + range);
            assertThat(lines(own)).as(range).isNotEmpty().hasSizeLessThan(400).isEqualTo(lines(source + range));
        }
        topics.run(0, copy + " --partition 0 --offset 5 --end-offset 120");
        assertThat(topics.contents(target)).isEqualTo(topics.contents(source).subList(5, 120));
    }

    @Test
    void onlyCommittedRecordsAreCopiedAndTheNextRunAddsTheRest() {
        topics.cluster.createTopic(source, 1);
        try (var producer = topics.producer(Map.of("transactional.id", source))) {
            producer.initTransactions();
            for (String value : List.of("a", "aborted", "b", "open")) {
                producer.beginTransaction();
                var unused = producer.send(record(source, 0, null, null, value));
                producer.flush();
                switch (value) {
                    case "aborted" -> producer.abortTransaction();
                    case "open" ->
                        Stream.of(" --dry-run", "")
                                .forEach(option -> assertThat(topics.run(3, copy + " --wait 0" + option))
                                        .contains("open transaction at offset 6"));
                    default -> producer.commitTransaction();
                }
            }
            assertThat(topics.values(target)).containsExactly("a", "b");
            producer.commitTransaction();
        }
        Awaitility.await().until(() -> topics.values(source).size() == 3);

        assertThat(topics.run(0, copy)).contains("only newer records", "Copied 1 records");
        assertThat(topics.values(target)).containsExactly("a", "b", "open");
    }

    @Test
    void aPositionServesOnlyItsRangeAndItsTopics() throws Exception {
        topics.cluster.createTopic(source, 1);
        write("a", "b");
        topics.run(0, copy);
        topics.run(0, copy);
        assertThat(topics.run(0, copy + " --offset 1")).contains("not from this copy");
        topics.run(0, copy + " --again");
        topics.delete(source);
        topics.cluster.createTopic(source, 1);
        write("c");
        assertThat(topics.run(1, copy)).contains("created again since it was copied up to offset 2");
        topics.run(0, copy + " --again");
        assertThat(topics.values(target)).containsExactly("a", "b", "b", "a", "b", "c");

        topics.delete(target);
        topics.run(0, copy + " --until 0~s~ago");
        assertThat(topics.run(1, copy + " --until 0~s~ago")).contains("has copied the records up to");
        assertThat(topics.values(target)).containsExactly("c");
        for (GroupListing group : topics.admin.listGroups().all().get()) {
            assertThat(topics.admin
                            .listConsumerGroupOffsets(group.groupId())
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .values())
                    .as("offsets that lag")
                    .allMatch(Objects::isNull);
        }
    }

    @Test
    void aTargetThatWasEmptiedDoesNotCountAsCopied() throws Exception {
        topics.cluster.createTopic(source, 1);
        write("a");
        topics.run(0, copy);
        topics.deleteBefore(target, 1);

        assertThat(topics.run(1, copy)).contains("were deleted there", "--again");
        assertThat(topics.run(0, copy + " --force")).contains("were deleted there", "Copied 0");
        topics.run(0, copy + " --again");
        assertThat(topics.values(target)).containsExactly("a");

        // If the source has deleted them too, as by the same retention, nothing is missing.
        topics.deleteBefore(source, 1);
        topics.deleteBefore(target, 2);
        topics.run(0, copy);
    }

    @Test
    void retentionThatOvertakesTheCopyShowsInTheExitCode() throws Exception {
        topics.cluster.createTopic(source, 1);
        write("a");
        topics.run(0, copy);
        write("b", "c", "d");
        topics.deleteBefore(source, 3);

        for (String option : List.of(" --dry-run", "")) {
            assertThat(topics.run(3, copy + option)).contains("Offsets 1 to 2 of " + source + "-0 were deleted");
        }
        assertThat(topics.values(target)).containsExactly("a", "d");
    }

    @Test
    void aTopicThatIsCreatedAgainDuringTheCopyEndsIt() throws Exception {
        for (String api : List.of("FETCH", "PRODUCE")) {
            String from = source + api;
            String to = target + api;
            topics.cluster.createTopic(from, 1);
            topics.cluster.createTopic(to, 1);
            topics.write(List.of(record(from, 0, null, null, "old")));
            String replaced = api.equals("FETCH") ? from : to;
            CompletableFuture<CommandRun> run;
            try (var held = topics.cluster
                    .requests(api)
                    .fromClient("highwater-copy")
                    .onTopic(replaced)
                    .hold()) {
                run = OwnThread.supply(() -> topics.run("copy " + from + " " + to));
                held.await(1);
                topics.delete(replaced);
                topics.cluster.createTopic(replaced, 1);
            }
            assertThat(run.get().err()).contains(replaced + " was deleted and created again");
            assertThat(topics.values(to)).isEmpty();
        }
    }

    @Test
    void aCompactedSourceKeepsItsTombstones() {
        topics.cluster.createTopic(
                source, 1, 1, Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0"));
        Random random = new Random(2);
        topics.write(
                IntStream.range(0, 400)
                        .mapToObj(i -> record(
                                source,
                                0,
                                MONTH_AGO,
                                "k" + i % 350,
                                i % 9 == 0 ? null : new BigInteger(9_000, random).toString(32)))
                        .toList(),
                Map.of("compression.type", "zstd", "batch.size", "200000", "linger.ms", "1000"));
        topics.write(List.of(record(source, 0, null, "last", "")));
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .until(() -> topics.read(source).size() == 351);

        topics.run(0, copy);

        assertThat(topics.contents(target)).isEqualTo(topics.contents(source));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLogThatHasLostCopiedRecordsEndsTheCopyAlsoIfItHasGrownAgain(boolean isSource) throws Exception {
        String shortened = isSource ? source : target;
        try (StoredTopics own =
                new StoredTopics(HighwaterTestCluster.builder().brokers(3).start())) {
            own.cluster.createTopic(isSource ? target : source, List.of(List.of(1)), Map.of());
            own.cluster.createTopic(
                    shortened,
                    List.of(List.of(3, 2)),
                    Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
            own.write(List.of(record(source, 0, null, null, "a")));
            own.run(0, copy);
            own.cluster.broker(2).stop();
            own.write(List.of(record(source, 0, null, null, "b"), record(source, 0, null, null, "c")));
            own.run(0, copy);
            own.cluster.broker(3).kill();
            own.cluster.broker(2).start();
            own.write(Stream.of("x", "y", "z")
                    .map(value -> record(shortened, 0, null, null, value))
                    .toList());

            assertThat(own.run(1, copy))
                    .contains((isSource ? "source's " : "target's ") + shortened + "-0 has lost the offsets 1 to 2");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " --from 2020-01-01T00:00:00Z"})
    void tombstonesThatMayBeGoneSinceTheLastRunEndTheCopy(String range) {
        String copy = this.copy + range;
        topics.cluster.createTopic(
                source,
                1,
                1,
                Map.of(
                        "cleanup.policy",
                        "compact",
                        "segment.ms",
                        "1",
                        "min.cleanable.dirty.ratio",
                        "0",
                        "delete.retention.ms",
                        "0"));
        topics.write(List.of(record(source, 0, null, "deleted", "value")));
        topics.run(0, copy);
        topics.write(List.of(record(source, 0, null, "deleted", null)));
        Awaitility.await()
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    topics.write(List.of(record(source, 0, null, "other", "value")));
                    return topics.read(source).getFirst().offset() > 1;
                });

        assertThat(topics.run(1, copy)).contains("from offset 1 on", "keeps deleted keys");
        assertThat(topics.values(target)).containsExactly("value");
        assertThat(topics.run(3, copy + " --force")).contains("The target may differ");
    }

    @Test
    void aCopyIsNotCopiedBackAsAWhole() {
        topics.cluster.createTopic(source, 1);
        write("a", "b");
        topics.run(0, copy);
        topics.write(List.of(record(target, 0, null, null, "new")));
        String back = "copy " + target + " " + source;

        assertThat(topics.run(1, back)).contains(target + "-0 has a copy of " + source + " at offset 0");
        topics.run(1, back + " --repartition");
        assertThat(topics.run(0, back + " --way-back")).contains("Copied 1 records", "Left out 2");
        topics.run(1, copy);

        assertThat(topics.values(source)).containsExactly("a", "b", "new");
    }

    @Test
    void anotherNumberOfPartitionsNeedsRepartition() throws Exception {
        topics.cluster.createTopic(source, 2);
        topics.cluster.createTopic(target, 3);
        topics.write(IntStream.range(0, 60)
                .mapToObj(i -> record(source, i % 2, null, "k" + i % 10, "" + (100 + i)))
                .toList());

        assertThat(topics.run(1, copy)).contains("--repartition");
        topics.run(0, copy + " --repartition");

        assertThat(topics.read(target))
                .hasSize(60)
                .allMatch(each -> each.partition() == Utils.toPositive(Utils.murmur2(each.key())) % 3);
        assertThat(topics.values(target).stream()
                        .filter(value -> value.endsWith("7"))
                        .toList())
                .isSorted();
        topics.admin
                .createPartitions(Map.of(target, NewPartitions.increaseTo(4)))
                .all()
                .get();
        assertThat(topics.run(1, copy + " --repartition")).contains("would be split");
    }

    @Test
    void fewerPartitionsWithTheSameRetentionKeepFewerBytes() {
        topics.cluster.createTopic(source, 4, 1, Map.of("retention.bytes", "1000000"));
        topics.cluster.createTopic(target, 2, 1, Map.of("retention.bytes", "1000000"));
        topics.cluster.createTopic(target + "-large", 2, 1, Map.of("retention.bytes", "2000000"));

        assertThat(topics.run(1, copy + " --repartition")).contains("keep fewer bytes");
        topics.run(0, copy + "-large --repartition");
    }

    @Test
    void aLaterRunDoesNotReplaceWhatOthersHaveWrittenToACompactedTarget() {
        String copy = this.copy + " --offset 0";
        topics.cluster.createTopic(source, 1, 1, Map.of("cleanup.policy", "compact"));
        for (String value : List.of("a", "b")) {
            topics.write(List.of(record(source, 0, null, "k", value)));
            topics.run(0, copy);
        }
        topics.write(List.of(record(source, 0, null, "k", "c"), record(target, 0, null, "k", "newer")));

        assertThat(topics.run(1, copy)).contains("replace its own values");
        assertThat(topics.values(target)).containsExactly("a", "b", "newer");
    }

    @Test
    void aTopicIsNotCopiedOntoItselfByAnotherAddress() {
        topics.cluster.createTopic(source, 1);

        assertThat(topics.run(
                        1,
                        "copy " + source + " --to-bootstrap-server "
                                + topics.cluster.broker(2).address()))
                .contains("onto itself");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        message.timestamp.type          | LogAppendTime | replace the timestamps
        retention.ms                    | 3600000       | delete the oldest records at once
        retention.bytes                 | 1             | keep fewer bytes
        cleanup.policy                  | compact       | only the last record of each key
        message.timestamp.before.max.ms | 1000          | raise its message.timestamp.before.max.ms
        max.message.bytes               | 100           | Raise its max.message.bytes
        """)
    void aTargetThatWouldNotKeepTheRecordsGetsNone(String setting, String value, String reason) {
        topics.cluster.createTopic(source, 1);
        topics.cluster.createTopic(target, 1, 1, Map.of(setting, value));
        topics.write(List.of(record(source, 0, System.currentTimeMillis() - 7_200_000, null, "x".repeat(200))));
        String copy = this.copy + " --offset 0";

        assertThat(topics.run(1, copy)).contains(reason);
        assertThat(topics.values(target)).isEmpty();
        if (setting.equals("cleanup.policy")) {
            assertThat(topics.run(1, copy + " --force")).contains("without a key");
        }
        // Batches that bring their offsets keep their timestamps too.
        topics.run(setting.startsWith("message.timestamp") ? 0 : 1, this.copy);
        assertThat(topics.contents(target))
                .isEqualTo(setting.startsWith("message.timestamp") ? topics.contents(source) : List.of());
    }

    @Test
    void aMissingTargetIsCreatedLikeItsSourceAsFarAsItsClusterAndTheRecordsAllow() throws Exception {
        topics.cluster.createTopic(
                source,
                3,
                2,
                Map.of(
                        "min.insync.replicas",
                        "2",
                        "segment.bytes",
                        "2000000",
                        "segment.ms", // one segment, which retention does not delete meanwhile
                        "31536000000",
                        "leader.replication.throttled.replicas",
                        "0:1",
                        "retention.ms",
                        "-1"));
        topics.write(List.of(record(source, 2, MONTH_AGO, "k", "old")));
        topics.set(source, "message.timestamp.type", "LogAppendTime");
        topics.write(List.of(record(source, 2, 5L, "k", "appended")));
        topics.set(source, "retention.ms", "86400000");
        topics.set(source, "remote.storage.enable", "true");
        topics.set(source, "message.timestamp.before.max.ms", "1000");
        try (var other = new StoredTopics(HighwaterTestCluster.builder()
                .config("log.cleanup.policy", "compact")
                .config("log.message.timestamp.type", "LogAppendTime")
                .start())) {
            String whole = copy + " --to-bootstrap-server " + other.cluster.bootstrapServers();
            String line = "copy " + source + " --offset 0 --to-bootstrap-server " + other.cluster.bootstrapServers();

            assertThat(topics.run(0, line + " --dry-run")).contains("Would create", "Would copy up to 2 records");
            assertThat(other.admin.listTopics().names().get()).isEmpty();
            assertThat(topics.run(0, line)).contains("1 instead of 2 replicas", "no tiered storage");

            assertThat(other.contents(source)).hasSize(2).isEqualTo(topics.contents(source));
            assertThat(other.ownSettings(source))
                    .isEqualTo(Map.of(
                            "min.insync.replicas", "1",
                            "segment.bytes", "2000000",
                            "segment.ms", "31536000000",
                            "cleanup.policy", "delete",
                            "retention.ms", "-1",
                            "message.timestamp.type", "CreateTime",
                            "message.timestamp.before.max.ms", "" + Long.MAX_VALUE));

            topics.run(0, whole);
            assertThat(other.withOffsets(target)).isEqualTo(topics.withOffsets(source));
            assertThat(other.ownSettings(target))
                    .containsAllEntriesOf(Map.of(
                            "message.timestamp.type", "LogAppendTime", "message.timestamp.before.max.ms", "1000"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        copy                                  | needs a topic
        copy a                                | needs a target topic
        copy a b/c                            | no valid name
        copy a __consumer_offsets             | is internal
        copy a b --from start --offset 1      | do not go together
        copy a b --offset 5 --end-offset 5    | must be above
        copy a b --from 1~s~ago --until start | --until is before
        copy a --all                          | name one topic
        copy --all                            | needs --to-bootstrap-server
        copy a b --follow --until 1~s~ago     | do not go together
        copy a b --metrics localhost:1        | needs --follow
        copy a b --follow --metrics 9000      | takes HOST:PORT
        cutover                               | needs a topic
        redrive a b                           | does not take b
        """)
    void wrongUsageIsNamed(String line, String reason) {
        assertThat(topics.run(2, line)).contains(reason);
    }

    private void write(String... values) {
        topics.write(Stream.of(values)
                .map(value -> record(source, 0, null, null, value))
                .toList());
    }

    private List<ProducerRecord<byte[], byte[]>> anyRecords(Random random, int partitions, int count, int maxBytes) {
        return Stream.generate(() -> anyRecord(random, source, partitions, maxBytes))
                .limit(count)
                .toList();
    }

    /** What consume prints, without topics and offsets. */
    private static List<String> lines(String arguments) {
        return topics.run("consume " + arguments + " --json")
                .out()
                .lines()
                .map(line -> line.replaceAll("\"(topic|offset)\":[^,]*,", ""))
                .sorted()
                .toList();
    }
}
