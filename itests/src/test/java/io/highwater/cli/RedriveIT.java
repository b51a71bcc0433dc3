package io.highwater.cli;

import static io.highwater.cli.StoredTopics.anyRecord;
import static io.highwater.cli.StoredTopics.letter;
import static io.highwater.cli.StoredTopics.record;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.share.ShareGroups;
import io.highwater.testkit.Fault;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.common.header.Header;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
@Tag("gate")
class RedriveIT {
    private static final AtomicInteger TOPICS = new AtomicInteger();
    private static StoredTopics topics;

    private final String jobs = "jobs" + TOPICS.incrementAndGet();
    private final String letters = "dlq." + jobs;
    private final String redrive = "redrive " + letters;

    @BeforeAll
    static void start() {
        topics = new StoredTopics(HighwaterTestCluster.builder().start());
    }

    @AfterAll
    static void stop() {
        topics.close();
    }

    @BeforeEach
    void createDeadLetterTopic() {
        topics.cluster.createTopic(letters, 2, 1, Map.of("errors.deadletterqueue.group.enable", "true"));
    }

    @Test
    void eachRejectedRecordReturnsOnceAsItWas() throws Exception {
        topics.cluster.createTopic(jobs, 3);
        Random random = new Random(1);
        topics.write(
                Stream.generate(() -> anyRecord(random, jobs, 3, 50)).limit(30).toList());
        // The clock of a producer may be ahead.
        topics.write(List.of(record(jobs, 1, System.currentTimeMillis() + 600_000, "k", "early")));
        List<String> originals = topics.contents(jobs);
        reject(31);

        assertThat(topics.run(0, redrive + " --dry-run")).contains("Would send 31 records");
        assertThat(topics.contents(jobs)).isEqualTo(originals);
        assertThat(topics.run(0, redrive)).contains("Sent 31 records");
        assertThat(topics.run(0, redrive)).contains("Sent 0 records", "an earlier run has sent: 31");

        assertThat(topics.contents(jobs))
                .isEqualTo(Stream.concat(originals.stream(), originals.stream())
                        .sorted(Comparator.comparing(line -> line.charAt(0)))
                        .toList());
        assertThat(topics.run(0, redrive + " --again")).contains("Sent 31 records");
        assertThat(topics.run(0, redrive)).contains("Sent 0 records");
    }

    @Test
    void aTopicThatWasCreatedAgainSendsNoOtherRecordWhateverItsTimestamp() throws Exception {
        topics.cluster.createTopic(jobs, 1);
        write(jobs, "old");
        reject(1);
        topics.delete(jobs);
        assertThat(topics.run(3, redrive)).contains("the topic was deleted", jobs + "-0, offsets 0");
        topics.cluster.createTopic(jobs, 1);
        topics.write(List.of(record(jobs, 0, System.currentTimeMillis() - 3_600_000, null, "new")));

        assertThat(topics.run(3, redrive + " --force --use-copies")).contains("created again");
        assertThat(topics.values(jobs)).containsExactly("new");
    }

    @Test
    void aLetterOfKafkaIsComparedWithTheRecordAtItsOffset() {
        topics.cluster.createTopic(jobs, 1);
        topics.write(List.of(
                letter(letters, "g", jobs, 0, 0, null),
                letter(letters, "g", jobs, 0, 1, "other"),
                letter(letters, "g", jobs, 0, 9, null),
                letter(letters, "g", jobs, 5, 0, null)));
        long laterMs = System.currentTimeMillis() + 1_000;
        topics.write(List.of(record(jobs, 0, laterMs, null, "a"), record(jobs, 0, laterMs, null, "b")));

        assertThat(topics.run(3, redrive))
                .contains("Sent 0", "newer than their letters", "-0, offsets 1, 9", "-5, offsets 0");
        topics.run(3, redrive + " --force");
        assertThat(topics.values(jobs)).containsExactly("a", "b", "a");
    }

    @Test
    void aStepThatWasRefusedObeysTheFiltersOfTheNextRun() {
        String others = jobs + "-others";
        topics.cluster.createTopic(jobs, 1);
        topics.cluster.createTopic(others, 1);
        write(jobs, "a");
        write(others, "x");
        topics.write(List.of(letter(letters, "g", jobs, 0, 0, null), letter(letters, "g", others, 0, 0, null)));
        Fault refusal = topics.cluster.requests("PRODUCE").onTopic(others).fail("INVALID_RECORD");
        topics.run(1, redrive);
        refusal.close();

        topics.run(0, redrive + " --topic " + jobs);
        assertThat(topics.values(others)).containsExactly("x");
        topics.run(0, redrive);
        assertThat(topics.values(others)).containsExactly("x", "x");
    }

    @Test
    void filtersRepeatedLettersAndForeignRecordsSendNothingTwice() {
        String others = jobs + "-others";
        topics.cluster.createTopic(jobs, 1);
        topics.cluster.createTopic(others, 1);
        write(jobs, "a", "b");
        write(others, "x");
        write(letters, "foreign");
        topics.write(List.of(
                letter(letters, "g", jobs, 0, 0, null),
                letter(letters, "g", jobs, 0, 0, null),
                letter(letters, "h", jobs, 0, 0, null),
                letter(letters, "h", jobs, 0, 1, null),
                letter(letters, "g", others, 0, 0, null),
                letter(letters, "g", "__consumer_offsets", 0, 0, null)));

        assertThat(topics.run(0, redrive + " --group g --topic " + jobs))
                .contains("Sent 1 ", "repeat another one: 1", "leave out: 3", "no dead letters: 2");
        assertThat(topics.run(0, redrive + " --until 1~hour~ago")).contains("Sent 0 ");
        topics.run(0, redrive);
        topics.run(0, redrive);

        assertThat(topics.values(jobs)).containsExactly("a", "b", "a", "b");
        assertThat(topics.values(others)).containsExactly("x", "x");
    }

    @Test
    void aCopyStandsInForAGoneOriginalOnlyOnRequest() throws Exception {
        topics.cluster.createTopic(jobs, 1);
        write(jobs, "a", "b", "c");
        var withHeader = letter(letters, "g", jobs, 0, 1, "b");
        withHeader.headers().add("schema", new byte[] {7});
        topics.write(
                List.of(letter(letters, "g", jobs, 0, 0, null), withHeader, letter(letters, "g", jobs, 0, 2, "c")));
        topics.deleteBefore(jobs, 2);

        assertThat(topics.run(3, redrive)).contains("retention has deleted", "offsets 0-1", "--use-copies sends: 1");
        long startMs = System.currentTimeMillis();
        assertThat(topics.run(3, redrive + " --use-copies")).contains("Sent 1 ", "copies from letters");
        assertThat(topics.read(jobs).getLast().timestamp()).isGreaterThanOrEqualTo(startMs);
        assertThat(topics.values(jobs)).containsExactly("c", "c", "b");
        assertThat(Clients.readAll(topics.cluster.bootstrapServers(), jobs)
                        .getLast()
                        .headers())
                .extracting(Header::key)
                .containsExactly("schema");
    }

    @ParameterizedTest
    @ValueSource(strings = {"__connect.errors.", "__streams.errors.", "kafka_dlt-original-", "kafka_original-"})
    void theLettersOfOtherFrameworksAreSentToo(String prefix) {
        boolean isSpring = prefix.startsWith("kafka_");
        topics.cluster.createTopic(jobs, 1);
        write(jobs, "a", "b");
        var letter = record(letters, 0, null, null, isSpring ? "b, serialized again" : "b");
        letter.headers()
                .add(prefix + "topic", jobs.getBytes(UTF_8))
                .add(prefix + "partition", isSpring ? new byte[Integer.BYTES] : "0".getBytes(UTF_8))
                .add(
                        prefix + "offset",
                        isSpring ? ByteBuffer.allocate(Long.BYTES).putLong(1).array() : "1".getBytes(UTF_8));
        topics.write(List.of(letter));

        assertThat(topics.run(0, redrive)).contains("Sent 1 ");
        assertThat(topics.run(0, redrive)).contains("Sent 0 ");
        assertThat(topics.values(jobs)).containsExactly("a", "b", "b");
    }

    @Test
    void aTopicWithoutAnyLetterIsNoSuccess() {
        write(letters, "plain");

        assertThat(topics.run(3, redrive)).contains("No record names its original");
    }

    @Test
    void anAbortedRecordDoesNotReturn() {
        topics.cluster.createTopic(jobs, 1);
        try (var producer = topics.producer(Map.of("transactional.id", jobs))) {
            producer.initTransactions();
            producer.beginTransaction();
            var unused = producer.send(record(jobs, 0, null, null, "aborted"));
            producer.flush();
            topics.write(List.of(letter(letters, "g", jobs, 0, 0, "aborted")));
            assertThat(topics.run(3, redrive)).contains("open transaction");
            producer.abortTransaction();
        }
        write(jobs, "later");
        Awaitility.await().until(() -> !topics.values(jobs).isEmpty());

        assertThat(topics.run(3, redrive + " --use-copies")).contains("was aborted");
        assertThat(topics.values(jobs)).containsExactly("later");
    }

    @Test
    void anOldValueReplacesANewerOneOnlyByForce() {
        topics.cluster.createTopic(jobs, 1, 1, Map.of("cleanup.policy", "compact"));
        topics.write(List.of(
                record(jobs, 0, null, "k", "old"),
                record(jobs, 0, null, "l", "only"),
                record(jobs, 0, null, "k", null)));
        topics.write(List.of(letter(letters, "g", jobs, 0, 0, null), letter(letters, "g", jobs, 0, 1, null)));

        assertThat(topics.run(3, redrive)).contains("replace a newer value", "offsets 0");
        assertThat(topics.values(jobs)).containsExactly("old", "only", "null", "only");
        topics.run(0, redrive + " --force");
        assertThat(topics.values(jobs)).containsExactly("old", "only", "null", "only", "old");
    }

    @Test
    void aValueThatIsWrittenJustBeforeTheOriginalIsReported() throws Exception {
        topics.cluster.createTopic(jobs, 1, 1, Map.of("cleanup.policy", "compact"));
        topics.write(List.of(record(jobs, 0, null, "k", "old")));
        topics.write(List.of(letter(letters, "g", jobs, 0, 0, null)));
        CompletableFuture<CommandRun> run;
        try (var held = topics.cluster
                .requests("PRODUCE")
                .fromClient("highwater-copy")
                .onTopic(jobs)
                .hold()) {
            run = OwnThread.supply(() -> topics.run(redrive));
            held.await(1);
            topics.write(List.of(record(jobs, 0, null, "k", "new")));
        }

        assertThat(run.get().exitCode()).isEqualTo(3);
        assertThat(run.get().out()).contains("have replaced a value", jobs + "-0, offsets 0");
    }

    @Test
    void ofTwoRunsAtOnceOneStopsBeforeItWrites() throws Exception {
        topics.cluster.createTopic(jobs, 1);
        write(jobs, "a");
        topics.write(List.of(letter(letters, "g", jobs, 0, 0, null)));
        CompletableFuture<CommandRun> slow;
        try (var held = topics.cluster
                .requests("FETCH")
                .fromClient("highwater-copy")
                .onTopic(jobs)
                .first(1)
                .hold()) {
            slow = OwnThread.supply(() -> topics.run(redrive));
            held.await(1);
            topics.run(0, redrive);
        }

        assertThat(slow.get().err()).contains("another run");
        topics.run(0, redrive);
        assertThat(topics.values(jobs)).containsExactly("a", "a");
    }

    private static void write(String topic, String... values) {
        topics.write(Stream.of(values)
                .map(value -> record(topic, 0, null, null, value))
                .toList());
    }

    private void reject(int count) throws Exception {
        ShareGroups.configure(
                topics.admin,
                jobs,
                Map.of("share.auto.offset.reset", "earliest", "errors.deadletterqueue.topic.name", letters));
        try (var consumer = ShareGroups.consumer(topics.cluster.bootstrapServers(), jobs, jobs, Map.of())) {
            ShareGroups.consume(consumer, count, record -> AcknowledgeType.REJECT);
        }
        Awaitility.await().until(() -> topics.read(letters).size() == count);
    }
}
