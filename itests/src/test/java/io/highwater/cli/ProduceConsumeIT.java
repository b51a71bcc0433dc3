package io.highwater.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.boot.HighwaterMain;
import io.highwater.cli.records.Shell;
import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.ShortLivedJvm;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ProduceConsumeIT {
    private static final AtomicInteger TOPICS = new AtomicInteger();
    private static HighwaterTestCluster cluster;
    private static Admin admin;

    private final String topic = "t" + TOPICS.incrementAndGet();
    private CompletableFuture<Runnable> ctrlC = new CompletableFuture<>();
    private String terminals = "";
    private Path file = Path.of("none");
    private String servers = cluster.bootstrapServers();

    @BeforeAll
    static void start() {
        cluster = HighwaterTestCluster.builder()
                .config("auto.create.topics.enable", "false")
                .config("log.retention.ms", "-1")
                .start();
        admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @BeforeEach
    void createTopic() {
        cluster.createTopic(topic, 1, 1, Map.of("max.message.bytes", "100000"));
    }

    static LongStream seeds() {
        return Long.getLong("seed") == null ? LongStream.range(0, 4) : LongStream.of(Long.getLong("seed"));
    }

    @ParameterizedTest(name = "seed {0}")
    @Tag("portable")
    @MethodSource("seeds")
    void anyRecordKeepsItsBytesThroughConsumeAndProduce(long seed) {
        Random random = new Random(seed);
        try (var producer = producer(Map.of())) {
            for (int i = 0; i < 500; i++) {
                var record = new ProducerRecord<>(
                        topic, 0, random.nextLong(1L << random.nextInt(41)), anyBytes(random), anyBytes(random));
                random.ints(random.nextInt(4), 0, 3)
                        .forEach(length -> record.headers().add(anyText(random, length), anyBytes(random)));
                var unused = producer.send(record);
            }
        }
        cluster.createTopic(topic + "-copy", 1);
        terminals = seed % 2 == 0 ? "" : "1";

        CommandRun copy = run("produce TOPIC-copy --json", consume(" --json"));

        assertThat(copy).isEqualTo(new CommandRun(0, "", ""));
        assertThat(stored(topic + "-copy")).hasSize(500).isEqualTo(stored(topic));
    }

    @Test
    @Tag("portable")
    void theFileOfThePageIsSentAgain(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("dead.jsonl"), """
            {"topic":"dead","partition":5,"offset":9,"timestamp":7,"transaction":"COMMITTED","key":"","value":null,\
            "headers":[{"key":{"base64":"aA=="},"value":null},{"key":"h","value":{"base64":"/w=="}}]}
            {"transaction":"ABORTED","value":"declined"}
            """);

        CommandRun run = CommandRun.of(
                "produce", topic, file.toString(), "--json", "--bootstrap-server", cluster.bootstrapServers());

        assertThat(run.err()).contains("aborted");
        assertThat(stored(topic)).containsExactly("7 [] null [h=null, h=[-1]]");
    }

    @ParameterizedTest
    @Tag("portable")
    @CsvSource(delimiter = '|', textBlock = """
        {"value":"a","cut":true}              | has cut this record
        {"value":"a"                          | not one JSON object
        {"value":"a"}{"value":"b"}            | not one JSON object
        {"value":"a","value":"b"}             | Duplicate
        [1]                                   | no object
        {"value":"a","kye":"b"}               | kye
        {"value":{"id":1}}                    | needs --schema-registry
        {"value":{"base64":"?"}}              | not Base64
        {"value":"\\ud800"}                   | surrogate
        {"value":"a","headers":{"a":"b"}}     | must be a list
        {"value":"a","timestamp":"yesterday"} | milliseconds
        {"value":"a","partition":"x"}         | partition must be a number
        {"value":"a","partition":-1}          | partition must be a number
        {"value":"a","partition":4294967296}  | partition must be a number
        {"value":"a","partition":1}           | has no partition 1
        {"value":"a","offset":"x"}            | offset must be a number
        {"value":"a","topic":1}               | topic must be a string
        """)
    void aBadLineIsNamedAndEndsTheInput(String line, String cause) {
        CommandRun run = run("produce TOPIC --json", "{\"value\":\"1\"}\r\n\r\n" + line + "\n{\"value\":\"4\"}");

        assertFails(run, "line 3: ", cause, "1 record was written.");
        assertThat(stored(topic)).hasSize(1);
    }

    @ParameterizedTest
    @Tag("portable")
    @CsvSource({"200000, too large", "2000000, too large", "8000000, max.request.size"})
    void aLongLineIsNamedWithTheTrueCount(int length, String cause) {
        CommandRun run = run("produce TOPIC", "a\nb\n" + "c".repeat(length) + "\nd\n");

        assertFails(run, "line 3: ", cause, "2 records were written.");
        assertThat(stored(topic)).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        1 | "value":"v"                                     | without a key
        6 | "value":"v"                                     | without a key
        1 | "key":"k","value":"v","timestamp":9000000000000 | so far from now
        6 | "key":"k","value":"v","timestamp":1000000000000 | so far from now
        6 | "key":"k","value":"LARGE"                       | too large
        """)
    void theFirstRefusedLineIsNamedAndExactlyTheEarlierOnesAreWritten(int partitions, String fields, String cause) {
        for (List<Integer> bad : List.of(List.of(1), List.of(150, 151, 900), List.of(2_000))) {
            String name = topic + "-" + bad.get(0);
            cluster.createTopic(
                    name,
                    partitions,
                    1,
                    Map.of(
                            "cleanup.policy",
                            "compact",
                            "max.message.bytes",
                            "100000",
                            "message.timestamp.before.max.ms",
                            "86400000"));
            String input = IntStream.rangeClosed(1, 2_000)
                    .mapToObj(line -> bad.contains(line)
                            ? "{" + fields.replace("LARGE", "v".repeat(100_000)) + "}"
                            : "{\"key\":\"%04d\",\"value\":\"%04d\"}".formatted(line, line))
                    .collect(Collectors.joining("\n"));

            CommandRun run = run("produce " + name + " --json", input);

            assertFails(run, "line " + bad.get(0) + ": ", cause, "Not written: lines from " + bad.get(0) + " on.");
            assertThat(consume("-" + bad.get(0)).lines().map(Integer::valueOf).sorted())
                    .isEqualTo(IntStream.range(1, bad.get(0)).boxed().toList());
        }
    }

    /** The keys are where Java's producer puts them in six partitions, or are shifted from there. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        6 | 6 | 1 |               | KEPT
        6 | 6 | 1 | --repartition | OF_JAVA
        6 | 4 | 0 | --repartition | OF_JAVA
        6 | 1 | 1 |               | OF_JAVA
          | 6 | 0 |               | KEPT
        6 | 4 | 0 |               | its topic had 6 partitions
        6 | 9 | 0 |               | its topic had 6 partitions
          | 6 | 1 |               | does not say how many partitions
        """)
    void aCopyKeepsItsPartitionOrSaysWhyItCannot(
            Integer ofSource, int partitions, int shift, String option, String outcome) {
        cluster.createTopic(topic + "-to", partitions);
        StringBuilder input = new StringBuilder();
        List<String> expected = new ArrayList<>();
        for (int key = 0; key < 30; key++) {
            int hash = Utils.toPositive(Utils.murmur2(("" + key).getBytes(UTF_8)));
            int partition = (hash % 6 + shift) % 6;
            input.append(
                    "{\"topic\":\"%s-to\",\"partition\":%d,\"partitions\":%s,\"offset\":0,\"key\":\"%d\",\"value\":null}\n"
                            .formatted(topic, partition, ofSource, key));
            expected.add((outcome.equals("KEPT") ? partition : hash % partitions) + " " + key);
        }

        CommandRun run = run("produce TOPIC-to --json" + (option == null ? "" : " " + option), input.toString());

        if (outcome.matches("KEPT|OF_JAVA")) {
            assertThat(run.exitCode()).isZero();
            assertThat(places("-to")).containsExactlyInAnyOrderElementsOf(expected);
        } else {
            assertFails(run, "line 1: ", outcome, "--repartition", "0 records were written");
        }
    }

    @Test
    void aLineHasTheNumberOfAllPartitions() {
        cluster.createTopic(topic + "-wide", 3);
        assertThat(run("produce TOPIC-wide --partition 1", "v\n").exitCode()).isZero();

        assertThat(consume("-wide --json --partition 1")).contains("\"partitions\":3");
    }

    @Test
    void oldRecordsGetANewTopicThatKeepsThemOrNeedAFlag() {
        String line = "{\"value\":\"v\",\"timestamp\":7}\n";
        try (var creating = HighwaterTestCluster.builder().topic("kept", 1).start()) {
            servers = creating.bootstrapServers();

            assertThat(run("produce new --json", line + line))
                    .matches(run -> run.exitCode() == 0 && run.err().contains("gets retention.ms=-1"));
            assertFails(run("produce kept --json", line), "would delete it at once", "--force");
            assertThat(run("produce kept --json --force", line).exitCode()).isZero();
            assertThat(CommandRun.of("export", "--bootstrap-server", servers).out())
                    .containsOnlyOnce("      retention.ms: -1");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        "partition":2              |               | 2 |
        "partition":2              | --partition 1 | 1 | partition is not kept
        "topic":"x"                | --partition 2 | 2 | topic is ignored
        "partition":2,"timestamp":-1 |             | 2 | gets the present time
        """)
    void aFieldIsObeyedOrNamed(String fields, String option, int partition, String note) {
        cluster.createTopic(topic + "-to", 3);

        CommandRun run = run(
                "produce TOPIC-to --json" + (option == null ? "" : " " + option), "{\"value\":\"v\"," + fields + "}\n");

        assertThat(run.err()).matches(note == null ? "" : ".*" + note + ".*\\R");
        assertThat(consume("-to --partition " + partition)).isEqualTo("v\n");
    }

    @Test
    void aDeadLetterReturnsToItsPartitionUnlessItIsEmpty() {
        cluster.createTopic(topic + "-jobs", 6);
        cluster.createTopic("dlq." + topic, 1);
        String letter = """
            {"topic":"dlq.jobs","partition":0,"offset":0,"key":%s,"value":null,"headers":[\
            {"key":"__dlq.errors.topic","value":"%s-jobs"},{"key":"__dlq.errors.partition","value":"4"},\
            {"key":"__dlq.errors.offset","value":"7"}]}
            """;
        String input = letter.formatted("\"1\"", topic) + letter.formatted("null", topic);

        CommandRun run = run("produce TOPIC-jobs --json --key 2", input);

        assertThat(run.exitCode()).isOne();
        assertThat(run.err())
                .contains(
                        "not its headers",
                        "line 2: it is a dead letter",
                        "highwater redrive",
                        "--partition 4 --offset 7");
        assertThat(places("-jobs")).containsExactly("4 1");
        CommandRun archived = run("produce dlq.TOPIC --json", input);
        assertThat(archived.exitCode()).isZero();
        assertThat(archived.err()).contains("line 2: it is a dead letter");
    }

    @Test
    void anErrorNamesItsFile(@TempDir Path directory) throws IOException {
        file = Files.write(directory.resolve("latin.txt"), new byte[] {'a', '\n', -4, '\n'});

        assertFails(run("produce TOPIC FILE", ""), "latin.txt, line 2: it is in another encoding");
    }

    @Test
    @Tag("portable")
    void linesHaveKeysIfAskedAndCannotControlATerminal() {
        assertFails(
                run("produce TOPIC --keys", "k\ta\tb\n\t\u001b[2J\nk\t\n \nnone"),
                "line 5: it has no tab",
                "3 records");

        assertThat(consume(" --keys")).isEqualTo("k\ta\tb\n\t\u001b[2J\nk\t\n");
        terminals = "1";
        assertThat(consume("")).isEqualTo("a\tb\n\\u001b[2J\n\n");
    }

    @Test
    void aTerminalIsToldOnceOfTheRegistryButNotForALong() {
        String line = "{\"value\":{\"base64\":\"%s\"}}\n";
        assertThat(run("produce TOPIC --json", line.repeat(3).formatted("AAAAAAFhYmM=", "AAAAAAFh", "AAAAAAFi"))
                        .exitCode())
                .isZero();

        assertThat(run("consume TOPIC", "").err()).doesNotContain("--schema-registry");
        terminals = "12";
        assertThat(run("consume TOPIC", "").err())
                .containsOnlyOnce("--schema-registry URL")
                .contains("offset 1 of " + topic + "-0 seems to have a schema");
    }

    @ParameterizedTest
    @Tag("portable")
    @CsvSource({
        "--offset 1, 23",
        "--offset 9, ''",
        "--from start --count 2, 12",
        "--from end, ''",
        "--from 1600000002, 23",
        "--from now, ''"
    })
    void itBeginsWhereItIsAsked(String options, String values) {
        run("produce TOPIC --json", "123".replaceAll("\\d", "{\"value\":\"$0\",\"timestamp\":160000000$0\\000}\n"));

        assertThat(consume(" " + options).replace("\n", "")).isEqualTo(values);
    }

    @Test
    @Tag("portable")
    void deletedOffsetsAreNamedAndPassed() throws Exception {
        run("produce TOPIC", "a\nb");
        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(1)))
                .all()
                .get();

        CommandRun run = run("consume TOPIC --offset 0", "");

        assertThat(run.out()).isEqualTo("b\n");
        assertThat(run.err()).contains("has no offset 0: going on at 1");
        assertThat(run.exitCode()).isZero();
    }

    @Test
    @Tag("portable")
    void itEndsBehindAbortedRecordsAndBeforeAnOpenTransaction() throws Exception {
        run("produce TOPIC", "a");
        try (var producer = producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, new byte[1])).get();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(topic, new byte[1])).get();

            CommandRun run = run("consume TOPIC --group TOPIC", "");

            assertThat(run.out()).isEqualTo("a\n");
            assertThat(run.err()).contains("open transaction at offset 3", "read_uncommitted");
            assertThat(run.exitCode()).isEqualTo(3);
        }
    }

    @ParameterizedTest
    @Tag("portable")
    @CsvSource({
        "--count 2, 3",
        "--count 1, 0",
        "--from end, 0",
        "--offset 3, 0",
        "--group TOPIC --until 1000000000000, 0",
        "--set isolation.level=read_uncommitted, 0"
    })
    void anOpenTransactionCountsOnlyIfItHoldsBackWhatWasAskedFor(String options, int exitCode) throws Exception {
        run("produce TOPIC", "a");
        try (var producer = withOpenTransaction()) {
            run("produce TOPIC", "behind");

            assertThat(run("consume TOPIC " + options, "").exitCode()).isEqualTo(exitCode);
            producer.abortTransaction();
        }
    }

    @Test
    @Tag("portable")
    @EnabledOnOs(OS.LINUX)
    void aPipeWithoutAReaderDoesNotMissWhatATransactionHoldsBack() throws Exception {
        run("produce TOPIC", "a");
        List<String> command =
                ShortLivedJvm.command(System.getProperty("java.class.path"), HighwaterMain.class.getName());
        command.addAll(List.of("consume", topic, "--bootstrap-server", servers));
        try (var producer = withOpenTransaction()) {
            Process process = new ProcessBuilder(command).start();
            try {
                process.getInputStream().close();

                assertThat(process.waitFor()).isZero();
            } finally {
                process.destroyForcibly();
            }
            producer.abortTransaction();
        }
    }

    @Test
    @Tag("portable")
    void itWaitsForTheTransactionsOfAHealthyProducer() throws Exception {
        try (var producer = withOpenTransaction()) {
            run("produce TOPIC", "behind");
            var reading = OwnThread.supply(() -> run("consume TOPIC", ""));

            Awaitility.await().pollInterval(Duration.ofMillis(100)).until(() -> {
                producer.commitTransaction();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, "next".getBytes(UTF_8)))
                        .get();
                return reading.isDone();
            });

            assertThat(reading.get().out()).contains("behind");
            assertThat(reading.get().err()).isEmpty();
            assertThat(reading.get().exitCode()).isZero();
        }
    }

    @Test
    @Tag("portable")
    void recordsThatWereDeletedBeforeAGroupHasReadThemAreMissed() throws Exception {
        run("produce TOPIC", "a\nb\nc");
        consume(" --group TOPIC --count 1");
        deleteBefore(2);

        CommandRun run = run("consume TOPIC --group TOPIC", "");

        assertThat(run.out()).isEqualTo("c\n");
        assertThat(run.err()).containsOnlyOnce("has no offset 1: going on at 2");
        assertThat(run.exitCode()).isEqualTo(3);
        assertThat(consume(" --group TOPIC")).isEmpty();
    }

    /** Each fetch brings one batch, and the command is held in its first output. */
    @Test
    @Tag("portable")
    void recordsThatAreDeletedWhileItReadsAreMissed() throws Exception {
        List.of("a", "b", "c", "d", "e").forEach(value -> run("produce TOPIC", value));
        CompletableFuture<Void> printing = new CompletableFuture<>();
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (size() > 0) {
                    printing.complete(null);
                    deleted.join();
                }
            }
        };
        var reading = OwnThread.supply(
                () -> run("consume TOPIC --set max.partition.fetch.bytes=1", InputStream.nullInputStream(), out));
        printing.get();

        deleteBefore(4);
        deleted.complete(null);

        assertThat(reading.get().err()).containsOnlyOnce("going on at 4");
        assertThat(reading.get().exitCode()).isEqualTo(3);
        assertThat(out.toString(UTF_8)).endsWith("e\n").doesNotContain("d");
    }

    @Test
    @Tag("portable")
    void onlyWhatIsPrintedForAGroupIsCommitted() throws IOException {
        run("produce TOPIC", "a\nb\nc");
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();

        consume(" --set group.id=TOPIC --set enable.auto.commit=true");
        run("consume TOPIC --group TOPIC", InputStream.nullInputStream(), closed);

        assertThat(consume(" --group TOPIC --count 1")).isEqualTo("a\n");
        assertThat(consume(" --group TOPIC")).isEqualTo("b\nc\n");
        assertThat(consume(" --group TOPIC")).isEmpty();
    }

    /** Without it, the next reader would not notice that an unclean election has replaced records before the offset. */
    @ParameterizedTest
    @Tag("portable")
    @ValueSource(strings = {"--count 1", "--count 2"})
    void aCommitHasTheLeaderEpoch(String count) throws Exception {
        run("produce TOPIC", "a\nb");

        consume(" --group TOPIC " + count);

        assertThat(admin.listConsumerGroupOffsets(topic)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .get(new TopicPartition(topic, 0))
                        .leaderEpoch())
                .isPresent();
    }

    @Test
    @Tag("portable")
    void itFollowsNewPartitionsUntilASignal() throws Exception {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        var following = OwnThread.supply(() -> run(
                "consume TOPIC --follow --from end --set metadata.max.age.ms=100", InputStream.nullInputStream(), out));
        Runnable signal = ctrlC.get();

        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
        cluster.awaitSameMetadata();
        run("produce TOPIC --partition 1", "new");
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> out.toString(UTF_8).equals("new\n"));
        signal.run();

        assertThat(following.get().exitCode()).isZero();
    }

    @Test
    @Tag("portable")
    void aGroupThatBeginsElsewhereMovesWithoutARecord() {
        run("produce TOPIC", "a");
        consume(" --group TOPIC --from end");
        run("produce TOPIC", "b");

        assertThat(consume(" --group TOPIC")).isEqualTo("b\n");
    }

    @ParameterizedTest
    @Tag("portable")
    @CsvSource({"0, 1", "1, 1", "2, 2", "3, 3", "1000, 3"})
    void aGroupIsMovedOnlyToAnOffsetThatExists(long asked, long committed) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        run("produce TOPIC", "a\nb\nc");
        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(1)))
                .all()
                .get();

        consume(" --group TOPIC --count 0 --offset " + asked);

        assertThat(admin.listConsumerGroupOffsets(topic)
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .get(partition)
                        .offset())
                .isEqualTo(committed);
    }

    @Test
    @Tag("portable")
    void anErrorOfTheJvmIsNoEndOfTheInput() {
        InputStream failing = new FilterInputStream(InputStream.nullInputStream()) {
            @Override
            public int read(byte[] bytes, int offset, int length) {
                throw new NoClassDefFoundError("Missing");
            }
        };

        assertFails(run("produce TOPIC", failing, OutputStream.nullOutputStream()), "Missing");
    }

    @Test
    void itFollowsThroughAnOutageAndAnUncleanElection() throws Exception {
        try (HighwaterTestCluster three =
                HighwaterTestCluster.builder().brokers(3).start()) {
            servers = three.bootstrapServers();
            three.createTopic("__consumer_offsets", List.of(List.of(1)), Map.of("min.insync.replicas", "1"));
            three.createTopic(
                    topic,
                    List.of(List.of(2, 3)),
                    Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
            run("produce TOPIC", "kept");
            three.createTopic("solo", List.of(List.of(1), List.of(3)), Map.of("min.insync.replicas", "1"));
            three.broker(3).stop();
            assertFails(
                    run("consume solo --set default.api.timeout.ms=2000 --set request.timeout.ms=2000", ""),
                    "there is no leader for solo-1; choose a --partition",
                    "why topic solo --bootstrap-server " + servers);
            assertThat(run("consume solo --partition 0", "").exitCode()).isZero();
            run("produce TOPIC", "lost");
            consume(" --group TOPIC");
            ctrlC = new CompletableFuture<>();
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            var following =
                    OwnThread.supply(() -> run("consume TOPIC --follow", InputStream.nullInputStream(), out, err));
            Awaitility.await().until(() -> out.toString(UTF_8).equals("kept\nlost\n"));
            three.broker(2).kill();
            Awaitility.await().until(() -> err.toString(UTF_8).contains("do not come"));

            Runnable signal = ctrlC.get();

            three.broker(3).start();
            assertThat(run("produce TOPIC", "new\nnewer").exitCode()).isZero();

            Awaitility.await()
                    .untilAsserted(() -> assertThat(out.toString(UTF_8)).isEqualTo("kept\nlost\nnew\nnewer\n"));
            signal.run();
            assertThat(following.get().err()).contains("has lost records before offset 2: going on at 1");
            CommandRun ofGroup = run("consume TOPIC --group TOPIC", "");
            assertThat(ofGroup.out()).isEqualTo("new\nnewer\n");
            assertThat(ofGroup.err()).contains("has lost records before offset 2: going on at 1");
            assertThat(ofGroup.exitCode()).isEqualTo(3);
            assertThat(following.get().exitCode()).isZero();
        }
    }

    @Test
    @Tag("portable")
    void aTypedLineIsSentAtOnceAndASignalEndsWithTheCount() throws Exception {
        try (PipedOutputStream keyboard = new PipedOutputStream()) {
            InputStream in = new PipedInputStream(keyboard);
            keyboard.write("a\n".getBytes(UTF_8));
            var typing = OwnThread.supply(() -> run("produce TOPIC", in, OutputStream.nullOutputStream()));
            cluster.awaitRecords(topic, 1);

            ctrlC.get().run();

            assertThat(typing.get().err()).contains("1 record was written");
            assertThat(typing.get().exitCode()).isEqualTo(130);
        }
    }

    @Test
    @Tag("portable")
    void whatDoesNotExistIsNamed() {
        assertFails(run("consume none", ""), "there is no topic none");
        assertFails(run("consume TOPIC --partition 1", ""), "has no partition 1");
        assertFails(run("produce TOPIC --partition 1", "a"), "has no partition 1");
        assertFails(run("produce TOPIC none", ""), "cannot read the file none");
    }

    /** The writer ends first, and the signal comes while the command has already seen that end. */
    @ParameterizedTest
    @Tag("portable")
    @CsvSource({
        "'', 'a\nhal', 1",
        "--keys, 'k\ta\nk\thal', 1",
        "--json, '{\"value\":\"a\"}\n{\"val', 1",
        "--whole, 'a\n', 0"
    })
    void aSignalBehindTheEndOfTheInputLeavesHalfARecordOut(String option, String input, int whole) {
        InputStream end = new InputStream() {
            @Override
            public int read(byte[] bytes, int offset, int length) {
                return read();
            }

            @Override
            public int read() {
                Thread reader = Thread.currentThread();
                var unused = OwnThread.run(() -> {
                    while (reader.getState() == Thread.State.RUNNABLE) {
                        Thread.onSpinWait();
                    }
                    ctrlC.join().run();
                });
                return -1;
            }
        };
        InputStream in = new SequenceInputStream(new ByteArrayInputStream(input.getBytes(UTF_8)), end);

        CommandRun run = run("produce TOPIC " + option, in, OutputStream.nullOutputStream());

        assertThat(run.err()).contains("in the middle of a record, which is left out");
        assertThat(run.exitCode()).isEqualTo(130);
        assertThat(stored(topic)).hasSize(whole);
    }

    @ParameterizedTest
    @Tag("portable")
    @ValueSource(strings = {"", "--keys", "--separator ::"})
    void theFirstRecordThatLinesCannotKeepIsNamed(String option) {
        run("produce TOPIC --json", "{\"key\":\"k\",\"value\":\"v\"}\n" + "{\"key\":\"k\",\"value\":null}\n".repeat(2));

        assertThat(run("consume TOPIC --count 1 " + option, "").err()).isEmpty();
        assertThat(run("consume TOPIC " + option, "").err())
                .contains("offset 1 of " + topic + "-0 is a tombstone", "--json")
                .hasLineCount(1);
    }

    @ParameterizedTest
    @Tag("portable")
    @CsvSource(delimiter = '|', textBlock = """
        {~  "id": 1~}~                                              | --whole
        [{"id": 1,~"a": 2}]                                         | --whole
        <?xml version="1.0"?>~<a/>                                  | --whole
        a^b~                                                        | --whole
        a^b~c                                                       | --whole
        a^b^                                                        |
        {"topic":"t","partition":0,"offset":1,"value":"v"}          | --json
        {"topic":"t","value":"v","partition":0,"offset":1}          | --json
        {"topic":"t","partition":0,"offset":1,"price":3}            |
        {"id": 1}~{"id": 2}~                                        |
        [INFO] started,~a^~b^~                                      |
        """)
    void anInputThatIsNoLinesOfValuesGetsAdviceThatWorks(String text, String advice) {
        String input = text.replace('~', '\n').replace('^', '\r');

        CommandRun first = run("produce TOPIC", input);

        assertThat(first.exitCode()).isZero();
        if (advice == null) {
            assertThat(first.err()).isEmpty();
        } else {
            assertThat(first.err()).contains(advice).hasLineCount(1);
            assertThat(run("produce TOPIC " + advice, input)).isEqualTo(new CommandRun(0, "", ""));
            assertThat(consume(" --last 1")).isEqualTo(advice.equals("--json") ? "v\n" : input + "\n");
        }
    }

    @Test
    @Tag("portable")
    void theOutputOfKcatIsNamedWithAndWithoutJson() {
        String line = "{\"topic\":\"t\",\"partition\":0,\"offset\":0,\"tstype\":\"create\",\"payload\":\"a\"}\n";

        assertThat(run("produce TOPIC", line).err()).contains("kcat -J", "consume --json");
        assertFails(run("produce TOPIC --json", line), "kcat -J", "consume --json");
    }

    @Test
    @Tag("portable")
    void bytesThatAreNoTextAreSentWholeWithKeyAndHeaders() {
        byte[] bytes = {-2, 10, 0, 13};
        OutputStream none = OutputStream.nullOutputStream();
        assertFails(run("produce TOPIC", new ByteArrayInputStream(bytes), none), "--whole");

        run("produce TOPIC --whole --key k --header a=b=c -H n", new ByteArrayInputStream(bytes), none);

        assertThat(stored(topic))
                .singleElement()
                .asString()
                .endsWith(" [107] [-2, 10, 0, 13] [a=[98, 61, 99], n=null]");
        assertFails(run("produce TOPIC --whole", "a".repeat(2 << 20)), "too large", "0 records");
    }

    @ParameterizedTest
    @Tag("portable")
    @CsvSource(delimiter = '|', textBlock = """
        retention.ms=604800000               | 1799039871                  | 1 | append 000
        retention.ms=604800000               | 1799039871,"offset":0       | 1 | older than the retention
        retention.ms=604800000               | 1600000000000               | 1 | or add --force
        retention.ms=604800000               | NOW                         | 0 |
        retention.ms=-1                      | 1799039871                  | 0 | append 000
        retention.ms=-1                      | 1799039871,"offset":0       | 0 |
        retention.ms=-1                      | 1600000000000               | 0 |
        retention.ms=-1                      | NOW000                      | 1 | cut it to 13 digits
        retention.ms=-1                      | NOW0                        | 1 | so far from now
        cleanup.policy=compact               | 7                           | 0 |
        message.timestamp.type=LogAppendTime | NOW                         | 0 | replaces its timestamp
        """)
    void aTimestampThatWouldLoseOrChangeARecordIsNamedOnce(String setting, String time, int exitCode, String note) {
        String[] pair = setting.split("=", 2);
        Map<String, String> settings = new HashMap<>(Map.of("retention.ms", "1000000"));
        settings.put(pair[0], pair[1]);
        cluster.createTopic(topic + "-timed", 1, 1, settings);
        String line = "{\"key\":\"k\",\"value\":\"v\",\"timestamp\":%s}\n"
                .formatted(time.replace("NOW", "" + System.currentTimeMillis()));

        CommandRun run = run("produce TOPIC-timed --json", line + line);

        assertThat(run.exitCode()).isEqualTo(exitCode);
        assertThat(run.err()).matches(note == null ? "" : "(?s).*line 1: .*" + note + "((?!" + note + ").)*");
    }

    /** The command is held in its first output, so it cannot see the time without a topic. */
    @ParameterizedTest
    @Tag("portable")
    @CsvSource({"1, --follow", "2, --follow", "4, --follow", "4, --follow --group TOPIC", "4, --group TOPIC", "4, ''"})
    void aTopicThatIsCreatedAgainEndsItsReader(int newRecords, String options) throws Exception {
        run("produce TOPIC", "old\nold\n");
        CompletableFuture<Void> printing = new CompletableFuture<>();
        CompletableFuture<Void> created = new CompletableFuture<>();
        ByteArrayOutputStream out = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                if (size() > 0) {
                    printing.complete(null);
                    created.join();
                }
            }
        };
        var reading = OwnThread.supply(() -> run("consume TOPIC " + options, InputStream.nullInputStream(), out));
        printing.get();

        admin.deleteTopics(List.of(topic)).all().get();
        cluster.createTopic(topic, 1);
        run("produce TOPIC", "new\n".repeat(newRecords));
        created.complete(null);

        assertFails(reading.get(), "was deleted and created again; --from start");
        for (String from : List.of("", " --from start")) { // a group must not have got an offset of the old topic
            assertThat(consume(" " + options.replace("--follow", "") + from)).isEqualTo("new\n".repeat(newRecords));
        }
    }

    @Test
    @Tag("portable")
    void theLastRecordsAreFoundBehindMarkersAndAcrossPartitions() throws Exception {
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(3))).all().get();
        cluster.awaitSameMetadata();
        try (var producer = producer(Map.of("transactional.id", topic))) {
            producer.initTransactions();
            for (int i = 1; i <= 7; i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, i % 2, (long) i, null, ("" + i).getBytes(UTF_8)))
                        .get();
                if (i <= 5) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }

        for (int count : List.of(0, 1, 3, 9)) {
            assertThat(consume(" --last " + count).lines().sorted())
                    .containsExactlyElementsOf(List.of("1", "2", "3", "4", "5").subList(Math.max(0, 5 - count), 5));
        }
        assertThat(consume(" --last 2 --partition 0")).isEqualTo("2\n4\n");
        assertThat(consume(" --last 3 --follow --count 3").lines().sorted()).containsExactly("3", "4", "5");
    }

    /**
     * Calls from the manuals of Kafka's console tools, kcat and rpk. The topic has k:1, k:2 and k:3, and the input is k:4.
     * If a part of a call is refused, the error has the first word of its replacement.
     */
    @ParameterizedTest
    @Tag("portable")
    @CsvSource(delimiter = '|', textBlock = """
        produce --topic TOPIC                                  |                                                      |               | :k:4
        produce --topic TOPIC                                  | --property parse.key=true --property key.separator=: | --separator : | k:4
        produce --topic TOPIC --producer-property acks=all     |                                                      |               | :k:4
        consume --topic TOPIC --from-beginning                 |                                                      |               | 1 2 3
        consume --topic TOPIC --from-beginning --max-messages 2 |                                                     |               | 1 2
        consume --topic TOPIC --from-beginning                 | --property print.key=true --property key.separator=: | --separator : | k:1 k:2 k:3
        consume --topic TOPIC --group TOPIC                    |                                                      |               | 1 2 3
        consume --topic TOPIC --partition 0 --offset 1         |                                                      |               | 2 3
        consume --topic TOPIC --partition 0 --offset latest    |                                                      |               | ''
        consume --topic TOPIC                                  | --timeout-ms 1000                                    | ''            | 1 2 3
        produce -P -b SERVERS -t TOPIC -K:                     |                                                      |               | k:4
        produce -b SERVERS -t TOPIC                            | -z snappy                                            | --set compression.type=snappy | :k:4
        produce -P -b SERVERS -t TOPIC -p 0                    | FILE                                                 | --whole FILE  | :file
        produce -b SERVERS -t TOPIC -H a=b -Z -K :4            |                                                      |               | k:
        consume -C -b SERVERS -t TOPIC -o beginning -c1        |                                                      |               | 1
        consume -C -b SERVERS -t TOPIC -p 0 -o -2 -e           |                                                      |               | 2 3
        consume -b SERVERS -t TOPIC -o -2000 -eq -K:           |                                                      |               | k:1 k:2 k:3
        consume -b SERVERS -t TOPIC -o s@1568276612443         |                                                      |               | 1 2 3
        consume -b SERVERS -t TOPIC -c 1                       | -J                                                   | --json        | .*"value":"1".*
        consume -b SERVERS -t TOPIC                            | -f %k:%s                                             | --separator : | k:1 k:2 k:3
        consume -b SERVERS TOPIC                               | -G TOPIC                                             | --group TOPIC | 1 2 3
        produce TOPIC -k a                                     | -H h:v                                               | --header h=v  | a:k:4
        produce TOPIC                                          | -f %k:%v                                             | --separator : | k:4
        consume TOPIC --brokers SERVERS                        | -n 1                                                 | --count 1     | 1
        consume TOPIC                                          | -X brokers=SERVERS                                   | --bootstrap-server SERVERS | 1 2 3
        consume TOPIC --offset end                             |                                                      |               | ''
        consume TOPIC --group TOPIC                            | --offset start                                       | --from start  | 1 2 3
        consume TOPIC -o -1                                    | --format json                                        | --json        | .*"value":"3".*
        """)
    void aHabitWorksOrGetsAdviceThatDoes(
            String call, String refused, String advised, String result, @TempDir Path directory) throws IOException {
        run("produce TOPIC --key k", "1\n2\n3\n");
        file = Files.writeString(directory.resolve("file"), "file");
        if (refused != null) {
            CommandRun first = run(call + " " + refused, "k:4\n");
            assertThat(first.exitCode()).isEqualTo(2);
            assertThat(first.err()).contains(advised.isEmpty() ? "leave it out" : advised.split(" ", 2)[0]);
        }

        CommandRun run = run(refused == null ? call : call + " " + advised, "k:4\n");

        assertThat(run.err()).matches("|.* now begins there\\R");
        assertThat(run.exitCode()).isZero();
        String lines = call.startsWith("produce") ? consume(" --offset 3 --separator :") : run.out();
        assertThat(lines.strip().replace('\n', ' ')).matches(result);
    }

    @Test
    @Tag("portable")
    @EnabledOnOs(OS.LINUX)
    void itStopsFollowingAQuietTopicWhenItsPipeHasNoReader() throws Exception {
        run("produce TOPIC", "a\n");
        List<String> command =
                ShortLivedJvm.command(System.getProperty("java.class.path"), HighwaterMain.class.getName());
        command.addAll(List.of("consume", topic, "--follow", "--bootstrap-server", servers));
        Process process = new ProcessBuilder(command).start();
        try {
            try (var head = process.inputReader(UTF_8)) {
                assertThat(head.readLine()).isEqualTo("a");
            }

            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    @Tag("portable")
    void withUntilBothTimesCountForEachRecordButAGroupSkipsNone() {
        run(
                "produce TOPIC --json",
                IntStream.of(1, 3, 9, 2, 5, 6, 4)
                        .mapToObj(each -> "{\"value\":\"%d\",\"timestamp\":170000000000%d}\n".formatted(each, each))
                        .collect(Collectors.joining()));

        assertThat(consume(" --from 1700000000003 --until 1700000000005")).isEqualTo("3\n5\n4\n");
        assertThat(consume(" --from 1700000000005")).isEqualTo("9\n2\n5\n6\n4\n");
        assertThat(consume(" --until 1700000000003 --offset 1 --count 2")).isEqualTo("3\n2\n");
        assertThat(consume(" --group TOPIC --until 1700000000005")).isEqualTo("1\n3\n");
        assertThat(consume(" --group TOPIC --until end")).isEqualTo("9\n2\n5\n6\n4\n");
        for (String wrong : List.of("now --follow", "now --last 1", "start", "1700000000003 --from now")) {
            assertThat(run("consume TOPIC --until " + wrong, "").exitCode())
                    .as(wrong)
                    .isEqualTo(2);
        }
    }

    @Test
    @Tag("portable")
    void fromBeginningLeavesTheOffsetsOfAGroupAlone() {
        run("produce TOPIC", "a\nb\n");
        consume(" --group TOPIC --from-beginning --max-messages 1");

        assertThat(consume(" --group TOPIC --from-beginning")).isEqualTo("b\n");
    }

    @Test
    @Tag("portable")
    void aSettingThatTheClientRefusesIsNoFaultOfTheCluster() {
        assertFails(run("produce TOPIC --set acks=2", ""), "the settings of the client cannot be used", "acks");
        assertFails(run("consume TOPIC --set isolation.level=x", ""), "the settings of the client cannot be used");
    }

    private static void assertFails(CommandRun run, String... causes) {
        assertThat(run.err()).contains(causes).hasLineCount(1);
        assertThat(run.exitCode()).isOne();
    }

    private KafkaProducer<byte[], byte[]> withOpenTransaction() throws Exception {
        var producer = producer(Map.of("transactional.id", topic));
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, "open".getBytes(UTF_8))).get();
        return producer;
    }

    private void deleteBefore(long offset) throws Exception {
        admin.deleteRecords(Map.of(new TopicPartition(topic, 0), RecordsToDelete.beforeOffset(offset)))
                .all()
                .get();
    }

    /** The partition and the key of each record. */
    private List<String> places(String suffix) {
        return consume(suffix + " --json")
                .lines()
                .map(line -> line.replaceFirst(".*\"partition\":(\\d+).*?\"key\":\"(\\d+)\".*", "$1 $2"))
                .toList();
    }

    private String consume(String options) {
        CommandRun run = run("consume TOPIC" + options, "");
        assertThat(run.exitCode()).as(run.err()).isZero();
        return run.out();
    }

    private CommandRun run(String line, String input) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CommandRun run = run(line, new ByteArrayInputStream(input.getBytes(UTF_8)), out);
        return new CommandRun(run.exitCode(), out.toString(UTF_8), run.err());
    }

    private CommandRun run(String line, InputStream in, OutputStream out) {
        return run(line, in, out, new ByteArrayOutputStream());
    }

    private CommandRun run(String line, InputStream in, OutputStream out, ByteArrayOutputStream err) {
        Shell shell = new Shell(
                in, new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), terminals, ctrlC::complete);
        String whole = line.replace("TOPIC", topic) + (line.contains("SERVERS") ? "" : " --bootstrap-server SERVERS");
        String[] words = Stream.of(whole.replace("SERVERS", servers).split(" +", -1))
                .map(word -> word.equals("FILE") ? file.toString() : word)
                .toArray(String[]::new);
        return new CommandRun(
                Commands.run(words, shell, new DefaultCluster(0, List.of(), shell)), "", err.toString(UTF_8));
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", cluster.bootstrapServers());
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** As Kafka's own consumer gets them. */
    private static List<String> stored(String topic) {
        List<String> records = new ArrayList<>();
        TopicPartition partition = new TopicPartition(topic, 0);
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers(), "fetch.max.wait.ms", 10);
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.position(partition);
            consumer.seek(partition, 0);
            while (records.size() < end) {
                for (var each : consumer.poll(Duration.ofSeconds(1))) {
                    records.add(each.timestamp() + " " + Arrays.toString(each.key()) + " "
                            + Arrays.toString(each.value()) + " "
                            + Stream.of(each.headers().toArray())
                                    .map(header -> header.key() + "=" + Arrays.toString(header.value()))
                                    .toList());
                }
            }
        }
        return records;
    }

    private static byte[] anyBytes(Random random) {
        byte[] bytes = new byte[random.nextInt(1 << random.nextInt(9))];
        random.nextBytes(bytes);
        return switch (random.nextInt(4)) {
            case 0 -> null;
            case 1 -> bytes;
            default -> anyText(random, bytes.length).getBytes(UTF_8);
        };
    }

    private static String anyText(Random random, int length) {
        int[] awkward = {'\n', '\r', '"', '\\', 0x85, 0x2028, 0xfeff, 0xfffd, 0x1f600};
        int[] points = random.ints(length, 0, 300)
                .map(each -> each < 200 ? each : awkward[each % awkward.length])
                .toArray();
        return new String(points, 0, length);
    }
}
