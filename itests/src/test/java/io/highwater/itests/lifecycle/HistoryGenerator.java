package io.highwater.itests.lifecycle;

import io.highwater.itests.lifecycle.BrokerSteps.Kill;
import io.highwater.itests.lifecycle.BrokerSteps.KillDuring;
import io.highwater.itests.lifecycle.BrokerSteps.Leave;
import io.highwater.itests.lifecycle.BrokerSteps.PauseDuring;
import io.highwater.itests.lifecycle.BrokerSteps.PowerCut;
import io.highwater.itests.lifecycle.BrokerSteps.Restart;
import io.highwater.itests.lifecycle.BrokerSteps.Return;
import io.highwater.itests.lifecycle.DiskSteps.MoveToDisk;
import io.highwater.itests.lifecycle.DiskSteps.StartWithSwappedDisks;
import io.highwater.itests.lifecycle.DiskSteps.StartWithoutDisk;
import io.highwater.itests.lifecycle.GroupSteps.CommitOffset;
import io.highwater.itests.lifecycle.GroupSteps.DeleteGroup;
import io.highwater.itests.lifecycle.GroupSteps.RunStreams;
import io.highwater.itests.lifecycle.RecordSteps.DeleteRecords;
import io.highwater.itests.lifecycle.RecordSteps.Produce;
import io.highwater.itests.lifecycle.TopicSteps.AddPartitions;
import io.highwater.itests.lifecycle.TopicSteps.Configure;
import io.highwater.itests.lifecycle.TopicSteps.CreateTopic;
import io.highwater.itests.lifecycle.TopicSteps.DeleteTopic;
import io.highwater.itests.lifecycle.TopicSteps.MoveToBrokers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Generates a history from a seed; the same seed gives the same history. */
final class HistoryGenerator {
    private static final int STEPS = 50;
    private static final int MOST_PARTITIONS = 2;

    private final Random random;
    private final int brokers;
    private final Set<String> present = new HashSet<>();
    private @Nullable String justDeleted;

    private HistoryGenerator(long seed, int brokers) {
        this.random = new Random(seed);
        this.brokers = brokers;
    }

    static History generate(long seed, int brokers) {
        HistoryGenerator maker = new HistoryGenerator(seed, brokers);
        Map<String, String> settings = maker.brokerSettings();
        return new History(
                brokers,
                settings,
                ShareGroup.addTo(Stream.generate(maker::step).limit(STEPS).toList()));
    }

    /**
     * Random intervals of periodic tasks: short, long, or never during the history. So a kill can leave new or old
     * checkpoints.
     */
    private Map<String, String> brokerSettings() {
        Map<String, String> settings = new HashMap<>();
        settings.put("log.flush.start.offset.checkpoint.interval.ms", oneOf("50", "1000", "60000"));
        settings.put("log.flush.offset.checkpoint.interval.ms", oneOf("50", "1000", "60000"));
        settings.put("replica.high.watermark.checkpoint.interval.ms", oneOf("50", "1000", "60000"));
        settings.put("log.segment.delete.delay.ms", oneOf("60000", "0"));
        return settings;
    }

    private Step step() {
        int dice = random.nextInt(100);
        if (dice < 74) {
            return stepOfATopic();
        } else if (dice < 82) {
            return new KillDuring(stepOfATopic(), broker(), random.nextInt(30));
        } else if (brokers == 1) {
            return stepOfOneBroker();
        } else {
            return stepOfSeveral();
        }
    }

    private Step stepOfATopic() {
        // Most deleted topics are created again at once, to find problems with leftovers of the old one.
        String topic = justDeleted != null && random.nextInt(3) > 0 ? justDeleted : oneOf("a", "b");
        justDeleted = null;
        if (present.add(topic)) {
            return new CreateTopic(topic, 1 + random.nextInt(MOST_PARTITIONS), replicas(), topicSettings());
        }
        int partition = random.nextInt(MOST_PARTITIONS);
        int dice = random.nextInt(80);
        if (dice < 12) {
            present.remove(topic);
            justDeleted = topic;
            return new DeleteTopic(topic);
        } else if (dice < 15) {
            return new AddPartitions(topic, 1 + random.nextInt(2));
        } else if (dice < 20) {
            return new Configure(topic, topicSettings());
        } else if (dice < 48) {
            return new Produce(topic, partition, batch(), random.nextBoolean());
        } else if (dice < 60) {
            return new DeleteRecords(topic, partition, 1 + random.nextInt(100));
        } else if (dice < 67) {
            return new MoveToDisk(topic, partition, broker(), random.nextInt(Disks.PER_BROKER));
        } else if (dice < 74) {
            return new CommitOffset(oneOf("g", "h"), topic, partition, random.nextInt(1000));
        } else if (dice < 75) {
            return new RunStreams(oneOf("g", "h"), "a");
        } else if (dice < 76) {
            return new DeleteGroup(oneOf("g", "h"));
        } else {
            return new MoveToBrokers(topic, partition, someBrokers());
        }
    }

    private Step stepOfOneBroker() {
        int dice = random.nextInt(18);
        if (dice < 8) {
            return new Restart(1);
        } else if (dice < 17) {
            return new Kill(1);
        } else {
            return new StartWithSwappedDisks(1);
        }
    }

    private Step stepOfSeveral() {
        int dice = random.nextInt(20);
        if (dice < 5) {
            return new Leave(broker(), random.nextBoolean());
        } else if (dice < 7) {
            return new Return();
        } else if (dice < 9) {
            return new Restart(broker());
        } else if (dice < 12) {
            return new Kill(broker());
        } else if (dice < 15) {
            return new StartWithoutDisk(broker(), random.nextInt(Disks.PER_BROKER));
        } else if (dice < 17) {
            return new PauseDuring(stepOfATopic(), broker(), oneOf(100, 5000));
        } else {
            List<Integer> unlucky = shuffledBrokers();
            return new PowerCut(unlucky.get(0), unlucky.get(1));
        }
    }

    private Map<String, String> topicSettings() {
        Map<String, String> settings = new HashMap<>();
        settings.put("internal.segment.bytes", oneOf("8000", "30000", "1000000"));
        settings.put("retention.ms", oneOf("-1", "-1", "3600000"));
        settings.put("retention.bytes", oneOf("-1", "-1", "5000"));
        return settings;
    }

    private Batch batch() {
        // A single broker loses no acknowledged records, even with acks=1.
        Batch.Producer producer =
                brokers == 1 ? oneOf(Batch.Producer.IDEMPOTENT, Batch.Producer.PLAIN) : oneOf(Batch.Producer.values());
        return new Batch(oneOf(1, 10, 200), oneOf(1, 100, 5000), producer, random.nextInt(4) == 0);
    }

    private int broker() {
        return 1 + random.nextInt(brokers);
    }

    private int replicas() {
        return brokers == 1 ? 1 : oneOf(2, 3);
    }

    private List<Integer> someBrokers() {
        return List.copyOf(shuffledBrokers().subList(0, replicas()));
    }

    private List<Integer> shuffledBrokers() {
        List<Integer> all =
                new ArrayList<>(IntStream.rangeClosed(1, brokers).boxed().toList());
        Collections.shuffle(all, random);
        return all;
    }

    @SafeVarargs
    private <T> T oneOf(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
