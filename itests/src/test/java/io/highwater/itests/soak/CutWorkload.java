package io.highwater.itests.soak;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The topics and the applications of {@link PowerCutIT}. For one thread. */
final class CutWorkload implements AutoCloseable {
    static final String OFFSETS = "__consumer_offsets";
    static final String TRANSACTIONS = "__transaction_state";
    static final Map<String, String> QUICKLY_COMPACTED =
            Map.of("cleanup.policy", "compact", "internal.segment.bytes", "8192", "min.cleanable.dirty.ratio", "0.01");

    final EventFeed feed;
    final CountingJob job;

    /** Of all transactions of the {@link PairWriter}s, by name. */
    final Map<String, PairWriter.Outcome> outcomes = new ConcurrentHashMap<>();

    private final String servers;
    private final List<PairWriter> writers = new ArrayList<>();
    private @Nullable GroupReader reader;
    private volatile Duration pause = PacedLoop.LONG_PAUSE;

    /** Creates the topics, and starts the applications that live through all cuts. */
    CutWorkload(String servers, Admin admin, Path state) throws Exception {
        this.servers = servers;
        Map<String, String> small = Map.of("internal.segment.bytes", "32768");
        Map<String, String> transactions = new HashMap<>(QUICKLY_COMPACTED);
        transactions.put("internal.segment.bytes", "65536"); // each roll syncs
        transactions.put("min.compaction.lag.ms", "10000"); // or compaction hides where replicas differ
        Map<String, String> input = new HashMap<>(small);
        input.put("flush.messages", "1"); // the job's output can only be exact if its input stays
        admin.createTopics(List.of(
                        topic(OFFSETS, 1, QUICKLY_COMPACTED),
                        topic(TRANSACTIONS, 1, transactions),
                        topic(EventFeed.EVENTS, 1, input),
                        topic(EventFeed.LATEST, 1, QUICKLY_COMPACTED),
                        topic(CountingJob.OUTPUT, 1, small),
                        topic(SurvivingProducers.TOPIC, 2, small),
                        topic(PairWriter.TOPIC, 2, small)))
                .all()
                .get();
        feed = new EventFeed(servers, () -> pause);
        job = new CountingJob(servers, state);
    }

    /** Settings with which a client soon finds a restarted node, and one more. */
    static Map<String, String> clientSettings(String name, String value) {
        Map<String, String> settings = new HashMap<>(Map.of(name, value));
        settings.put("reconnect.backoff.max.ms", "200");
        settings.put("retry.backoff.max.ms", "200");
        settings.put("batch.size", "4096"); // a batch must fit into a segment
        return settings;
    }

    /** The load is highest before a cut, so that the cut interrupts much. */
    void speedUp() {
        pause = PacedLoop.SHORT_PAUSE;
    }

    void slowDown() {
        pause = PacedLoop.LONG_PAUSE;
    }

    /** Starts the transactional producers, which do not wait until the nodes are ready. */
    void startWriters(int cut) {
        writers.add(PairWriter.abandoned(servers, cut, outcomes, () -> pause));
        writers.add(PairWriter.restarted(servers, 1, cut, outcomes, () -> pause));
        writers.add(PairWriter.restarted(servers, 2, cut, outcomes, () -> pause));
    }

    void startReader() {
        reader = new GroupReader(servers);
    }

    /** Waits until each application has done new work, and returns an event that the job has processed since. */
    long awaitProgress() {
        long event = feed.next();
        writers.forEach(PairWriter::awaitCommit);
        feed.awaitAcknowledged(event);
        if (reader != null) {
            reader.awaitCommitOf(event);
        }
        Conditions.await("the Streams job goes on").until(() -> job.highestEvent() >= event);
        return event;
    }

    /** Runs an action while a transaction is open whose timeout is over when a node has restarted. */
    void whileOpen(Runnable action) {
        writers.get(0).holdOpen();
        action.run();
        writers.get(0).goOn();
    }

    /** Leaves a transaction open that only its timeout can end. */
    void prepareForCut() {
        writers.get(0).holdOpen();
        writers.forEach(PairWriter::assertNotFailed);
    }

    /** Stops the transactional producers and the group's member, and returns the offsets that it has committed. */
    Map<TopicPartition, Long> stopShortLived() {
        writers.forEach(PairWriter::close);
        writers.clear();
        GroupReader stopped = reader;
        reader = null;
        if (stopped == null) {
            return Map.of();
        }
        stopped.close();
        return stopped.committed();
    }

    long acknowledgedRecords() {
        return feed.acknowledgedRecords()
                + 2
                        * outcomes.values().stream()
                                .filter(PairWriter.Outcome.COMMITTED::equals)
                                .count();
    }

    @Override
    public void close() {
        try (job;
                feed) {
            stopShortLived();
        }
    }

    private static NewTopic topic(String name, int partitions, Map<String, String> settings) {
        return new NewTopic(name, partitions, (short) -1).configs(settings);
    }
}
