package io.highwater.itests.lifecycle;

import io.highwater.itests.lifecycle.BrokerSteps.AtRest;
import io.highwater.itests.lifecycle.BrokerSteps.Elect;
import io.highwater.itests.lifecycle.BrokerSteps.Kill;
import io.highwater.itests.lifecycle.BrokerSteps.KillDuring;
import io.highwater.itests.lifecycle.BrokerSteps.Leave;
import io.highwater.itests.lifecycle.BrokerSteps.MissMetadata;
import io.highwater.itests.lifecycle.BrokerSteps.PauseDuring;
import io.highwater.itests.lifecycle.BrokerSteps.Restart;
import io.highwater.itests.lifecycle.BrokerSteps.Return;
import io.highwater.itests.lifecycle.BrokerSteps.ThrottleCleaner;
import io.highwater.itests.lifecycle.DiskSteps.MoveToDisk;
import io.highwater.itests.lifecycle.ExpirySteps.AbandonGroups;
import io.highwater.itests.lifecycle.ExpirySteps.AwaitExpiry;
import io.highwater.itests.lifecycle.GroupSteps.CommitOffset;
import io.highwater.itests.lifecycle.GroupSteps.DeleteGroup;
import io.highwater.itests.lifecycle.RecordSteps.DeleteRecords;
import io.highwater.itests.lifecycle.RecordSteps.Produce;
import io.highwater.itests.lifecycle.RecordSteps.ProduceEverywhere;
import io.highwater.itests.lifecycle.RecordSteps.ProduceWithOldSequences;
import io.highwater.itests.lifecycle.TopicSteps.Configure;
import io.highwater.itests.lifecycle.TopicSteps.CopyAnew;
import io.highwater.itests.lifecycle.TopicSteps.CreateTopic;
import io.highwater.itests.lifecycle.TopicSteps.DeleteTopic;
import io.highwater.itests.lifecycle.TransactionSteps.AbandonTransaction;
import io.highwater.itests.lifecycle.TransactionSteps.EndTransaction;
import io.highwater.itests.lifecycle.TransactionSteps.ReplaceProducer;
import io.highwater.itests.lifecycle.TransactionSteps.RetireProducer;
import io.highwater.itests.lifecycle.TransactionSteps.RunTransactions;
import io.highwater.itests.lifecycle.TransactionSteps.WriteInTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Generates the history of an old cluster from a seed. Its counters begin just below their limits, and intervals of days
 * are shrunk to a second or less, so that retention, compaction, snapshots, logins and expiry all run at once.
 *
 * <p>As in Kafka, a replica whose copying takes longer than {@code delete.retention.ms} may differ from
 * the others for good, and a retry after {@code producer.id.expiration.ms} is stored twice. Histories avoid both by
 * being of one of two kinds:
 *
 * <ul>
 *   <li>Odd seeds: tombstones, markers, producers and transactional ids expire. Brokers are stopped and killed only
 *       {@linkplain AtRest at rest}, and replicas are not moved.
 *   <li>Even seeds: these four do not expire. Brokers are away, paused and killed during writes, and replicas move.
 * </ul>
 */
final class OldHistoryGenerator {
    /** With at least so many steps, some histories wait for the retention of the metadata log. */
    static final int LONG_HISTORY = 120;

    private static final List<String> TOPICS = List.of("a", "b", "c");

    /** Transactional producers at a time. */
    private static final int PRODUCERS = 2;

    private final Random random;
    private final int brokers;
    private final boolean expires;
    private final List<Step> steps = new ArrayList<>();
    private final List<String> activeIds = new ArrayList<>();
    private final Map<String, Integer> epochsLeft = new TreeMap<>();

    private OldHistoryGenerator(long seed, int brokers) {
        this.random = new Random(new Random(seed).nextLong()); // the first numbers of close seeds are alike
        this.brokers = brokers;
        this.expires = seed % 2 == 1;
    }

    static History generate(long seed, int brokers, int steps) {
        return new OldHistoryGenerator(seed, brokers).history(steps);
    }

    private History history(int length) {
        Map<String, String> settings = brokerSettings();
        TOPICS.forEach(topic -> steps.add(create(topic)));
        Stream.generate(this::newId).limit(PRODUCERS).forEach(activeIds::add);
        while (steps.size() < length) {
            addStep();
        }
        activeIds.forEach(id -> steps.add(new EndTransaction(id, random.nextBoolean())));
        if (length >= LONG_HISTORY && brokers > 1 && !expires && random.nextInt(3) == 0) {
            steps.add(new MissMetadata(broker(), new ProduceEverywhere(smallBatch(), 5, 200)));
        }
        steps.add(new AwaitExpiry(broker()));
        steps.add(TOPICS.size(), new AgedLogs(oneOf(10, 30, 100), 1 + random.nextInt(5), epochsLeft, stateSettings()));
        return new History(brokers, settings, ShareGroup.addTo(steps));
    }

    private Map<String, String> brokerSettings() {
        Map<String, String> settings = new TreeMap<>();
        settings.put("log.flush.start.offset.checkpoint.interval.ms", oneOf("200", "2000", "60000"));
        settings.put("log.flush.offset.checkpoint.interval.ms", oneOf("200", "2000", "60000"));
        settings.put("replica.high.watermark.checkpoint.interval.ms", oneOf("200", "2000", "60000"));
        settings.put("log.segment.delete.delay.ms", oneOf("0", "100"));
        settings.put("log.cleaner.backoff.ms", "50");
        settings.put("log.cleaner.threads", oneOf("1", "2"));
        settings.put("log.cleaner.io.buffer.size", oneOf("8192", "65536"));
        settings.put("log.cleaner.dedupe.buffer.size", "2400000");
        // The low one leaves room for 25 or 50 keys, so that passes end inside segments.
        settings.put("log.cleaner.io.buffer.load.factor", oneOf("0.0005", "0.9"));
        settings.put("log.cleaner.min.cleanable.ratio", "0.01");
        settings.put("metadata.log.max.record.bytes.between.snapshots", "2000");
        settings.put("metadata.log.max.snapshot.interval.ms", "1000");
        settings.put("metadata.log.segment.ms", "2000");
        settings.put("metadata.max.retention.ms", "1000");
        settings.put("internal.metadata.delete.delay.millis", "100");
        settings.put("offsets.retention.check.interval.ms", "200");
        settings.put("group.min.session.timeout.ms", Integer.toString(ExpirySteps.GROUP_MS));
        settings.put("producer.id.expiration.check.interval.ms", "200");
        settings.put("transaction.abort.timed.out.transaction.cleanup.interval.ms", "200");
        settings.put("transaction.remove.expired.transaction.cleanup.interval.ms", "200");
        settings.put("replica.fetch.backoff.ms", "100");
        settings.put("replica.fetch.wait.max.ms", "100");
        settings.put(Logins.SESSION_MS, "1500");
        if (expires) {
            settings.put(ExpirySteps.PRODUCER_MS, "3000");
            settings.put(ExpirySteps.TRANSACTIONAL_ID_MS, "3000");
            // A follower must stay in sync even if a busy machine makes it slow to connect again.
            settings.put("highwater.isr.disconnect.grace.ms", "-1");
        }
        return settings;
    }

    private Map<String, String> stateSettings() {
        Map<String, String> settings = new TreeMap<>(Map.of("cleanup.policy", "compact", "segment.ms", "500"));
        if (expires && brokers == 1) { // coordinators write tombstones at any time, also while a replica is away
            settings.put("delete.retention.ms", "100");
        }
        return settings;
    }

    private Map<String, String> topicSettings() {
        Map<String, String> settings = new TreeMap<>();
        settings.put("cleanup.policy", oneOf("compact", "compact", "compact,delete", "compact,delete", "delete"));
        settings.put("internal.segment.bytes", oneOf("5000", "5000", "20000"));
        settings.put("segment.ms", oneOf("50", "50", "3600000"));
        settings.put("retention.ms", oneOf("-1", "1000", "3600000"));
        settings.put("retention.bytes", oneOf("-1", "-1", "20000"));
        settings.put("min.compaction.lag.ms", oneOf("0", "0", "200"));
        if (expires) {
            settings.put("delete.retention.ms", oneOf("0", "100"));
        }
        return settings;
    }

    private void addStep() {
        int dice = random.nextInt(100);
        if (dice < 68) {
            steps.add(write());
        } else if (dice < 86) {
            steps.add(other());
        } else if (dice < 87) {
            String topic = topic();
            steps.add(new DeleteTopic(topic));
            steps.add(create(topic));
        } else {
            steps.add(expires ? new AtRest(shortFault()) : anyFault());
        }
    }

    private Step write() {
        int dice = random.nextInt(68);
        int producer = random.nextInt(PRODUCERS);
        String id = activeIds.get(producer);
        if (dice < 9) {
            return new Produce(topic(), partition(), batch(), random.nextBoolean());
        } else if (dice < 11) {
            return new Produce(topic(), partition(), new Batch(20, 300, Batch.Producer.LEADER_ONLY, false), false);
        } else if (dice < 25) {
            return new ProduceEverywhere(smallBatch(), oneOf(3, 8), 60);
        } else if (dice < 41) {
            return new WriteInTransaction(id, topic(), partition(), batch());
        } else if (dice < 50) {
            return new RunTransactions(id, topic(), partition(), smallBatch(), oneOf(3, 8), random.nextBoolean());
        } else if (dice < 53) {
            return new EndTransaction(id, random.nextBoolean());
        } else if (dice < 61) {
            activeIds.set(producer, newId());
            return new RetireProducer(id, random.nextBoolean());
        } else if (dice < 63) {
            return new ReplaceProducer(id);
        } else if (dice < 66) {
            return new AbandonTransaction(newId(), topic(), partition(), batch());
        } else {
            return new CommitOffset(oneOf("g", "h"), topic(), partition(), random.nextInt(1000));
        }
    }

    private Step other() {
        int dice = random.nextInt(19);
        if (dice < 4) {
            return new Configure(topic(), topicSettings());
        } else if (dice < 8) {
            return new ThrottleCleaner(oneOf(30_000, 300_000, Integer.MAX_VALUE, Integer.MAX_VALUE));
        } else if (dice < 11) {
            return new DeleteRecords(topic(), partition(), oneOf(50, 90, 100));
        } else if (dice < 14) {
            return new ProduceWithOldSequences(topic(), partition(), smallBatch(), 6);
        } else if (dice < 16) {
            return new OldFetchSession(topic(), partition(), random.nextInt(3));
        } else if (dice < 18) {
            return new AbandonGroups(topic(), partition());
        } else {
            return oneOf(new DeleteGroup(oneOf("g", "h")), new AwaitExpiry(broker()));
        }
    }

    private Step shortFault() {
        int broker = broker();
        return oneOf(new Kill(broker), new Kill(broker), new Restart(broker), new Elect(broker));
    }

    private Step anyFault() {
        int dice = random.nextInt(brokers == 1 ? 11 : 20);
        if (dice < 3) {
            return shortFault();
        } else if (dice < 8) {
            return new KillDuring(write(), broker(), random.nextInt(100));
        } else if (dice < 11) {
            return new MoveToDisk(topic(), partition(), broker(), random.nextInt(Disks.PER_BROKER));
        } else if (dice < 14) {
            return new Leave(broker(), random.nextBoolean());
        } else if (dice < 15) {
            return new Return();
        } else if (dice < 17) {
            return new PauseDuring(write(), broker(), oneOf(100, 5000));
        } else {
            return new CopyAnew(topic(), partition(), broker());
        }
    }

    /** On all brokers, so that each partition takes markers while one broker is away. */
    private Step create(String topic) {
        return new CreateTopic(topic, oneOf(1, 1, 2), brokers, topicSettings());
    }

    private Batch batch() {
        return batch(oneOf(1, 10, 40), oneOf(0, 4, 4, 30));
    }

    /** Fits into one batch of the protocol. */
    private Batch smallBatch() {
        return batch(oneOf(1, 5), oneOf(4, 4, 30));
    }

    private Batch batch(int records, int keys) {
        return new Batch(
                records, oneOf(Batch.TOMBSTONE, 10, 300, 700), Batch.Producer.IDEMPOTENT, random.nextInt(6) == 0, keys);
    }

    private String newId() {
        String id = "t" + epochsLeft.size();
        epochsLeft.put(id, random.nextInt(6));
        return id;
    }

    private String topic() {
        return TOPICS.get(random.nextInt(TOPICS.size()));
    }

    private int partition() {
        return random.nextInt(2);
    }

    private int broker() {
        return 1 + random.nextInt(brokers);
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
