package io.highwater.broker.metrics;

import io.highwater.broker.inspection.journal.MissedReads;
import io.highwater.broker.inspection.journal.OffsetAnswers;
import io.highwater.broker.inspection.journal.ReaderWatch;
import io.highwater.broker.inspection.journal.RecentCommits;
import io.highwater.broker.inspection.journal.TopicChanges;
import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Records that clients write and read, by topic and in all, and records between brokers. Recording is hot and for any
 * thread.
 */
public final class TrafficMetrics implements SeriesSource {
    private static final String STEM = "kafka_server_brokertopicmetrics_";

    private record Family(String name, String help, Function<TopicTraffic, LongAdder> of) {
        /** Most topics have no share groups, and need no series for them. */
        boolean showsZero() {
            return !name.contains("share");
        }
    }

    private static final List<Family> FAMILIES = List.of(
            new Family("bytesin", "Bytes of records appended by producers and coordinators", topic -> topic.bytesIn),
            new Family("bytesout", "Bytes of records to consumers", topic -> topic.bytesOut),
            new Family("messagesin", "Records appended by producers and coordinators", topic -> topic.messagesIn),
            new Family("bytesrejected", "Bytes of batches larger than allowed", topic -> topic.bytesRejected),
            new Family("totalproducerequests", "Appends, one for each partition", topic -> topic.produceRequests),
            new Family("failedproducerequests", "Appends refused", topic -> topic.failedProduceRequests),
            new Family(
                    "totalfetchrequests",
                    "Fetches of consumers and followers, one for each partition that they read",
                    topic -> topic.fetchRequests),
            new Family("failedfetchrequests", "Fetches refused", topic -> topic.failedFetchRequests),
            new Family(
                    "totalsharefetchrequests",
                    "Fetches of share consumers; also by topic",
                    topic -> topic.shareFetchRequests),
            new Family(
                    "failedsharefetchrequests",
                    "Fetches of share consumers with an error; also by topic",
                    topic -> topic.failedShareFetchRequests),
            new Family(
                    "totalshareacknowledgementrequests",
                    "Requests with acknowledgements; also by topic",
                    topic -> topic.shareAcknowledgements),
            new Family(
                    "failedshareacknowledgementrequests",
                    "Requests with acknowledgements that failed; also by topic",
                    topic -> topic.failedShareAcknowledgements),
            new Family("invalidmessagecrcrecords", "Batches with a wrong checksum", topic -> topic.damaged),
            new Family(
                    "invalidoffsetorsequencerecords",
                    "Batches with wrong offsets, sequences or counts",
                    topic -> topic.malformed),
            new Family(
                    "nokeycompactedtopicrecords",
                    "Batches for compacted topics with records without a key",
                    topic -> topic.keyless));

    private final MissedReads missedReads = new MissedReads();
    private final OffsetAnswers offsetAnswers = new OffsetAnswers();
    private final RecentCommits commits = new RecentCommits();
    private final TopicChanges topicChanges = new TopicChanges();
    private final ReaderWatch readers = new ReaderWatch(Clock.SYSTEM::monotonicMs);
    private final Map<String, TopicTraffic> topics = new ConcurrentHashMap<>();

    /**
     * The counters of deleted topics, so that the sum over all topics never decreases. Its lock is held while a topic
     * is added here, and while the sum is calculated.
     */
    private final TopicTraffic gone = new TopicTraffic();

    /** Guarded by {@link #gone}. */
    private TopicTraffic.Growth growthOfGone = TopicTraffic.Growth.NONE;

    private final LongAdder replicationIn = new LongAdder();
    private final LongAdder replicationOut = new LongAdder();
    private final LongAdder reassignmentIn = new LongAdder();
    private final LongAdder reassignmentOut = new LongAdder();

    /** Creates counters at 0. */
    public TrafficMetrics() {}

    /** The counters of a topic. Callers should keep them. */
    public TopicTraffic topic(String name) {
        return topics.computeIfAbsent(name, absent -> new TopicTraffic());
    }

    /**
     * The traffic of all topics since the last call, so there can be only one caller.
     *
     * @param ofTopic gets that of each topic that had any
     */
    public TopicTraffic.Growth takeGrowth(BiConsumer<String, TopicTraffic.Growth> ofTopic) {
        synchronized (gone) {
            TopicTraffic.Growth total = growthOfGone;
            growthOfGone = TopicTraffic.Growth.NONE;
            for (Map.Entry<String, TopicTraffic> each : topics.entrySet()) {
                TopicTraffic.Growth growth = each.getValue().takeGrowth();
                if (!growth.isNone()) {
                    total = total.plus(growth);
                    ofTopic.accept(each.getKey(), growth);
                }
            }
            return total;
        }
    }

    /** Removes a deleted topic. */
    public void forget(String topic) {
        synchronized (gone) {
            TopicTraffic last = topics.remove(topic);
            if (last != null) {
                growthOfGone = growthOfGone.plus(last.takeGrowth());
                FAMILIES.forEach(family ->
                        family.of.apply(gone).add(family.of.apply(last).sum()));
            }
        }
    }

    /**
     * Records of a leader were appended.
     *
     * @param added whether a reassignment adds this replica
     */
    public void replicatedIn(long sizeBytes, boolean added) {
        replicationIn.add(sizeBytes);
        if (added) {
            reassignmentIn.add(sizeBytes);
        }
    }

    /**
     * Records were sent to a follower.
     *
     * @param added whether a reassignment adds that replica
     */
    public void replicatedOut(long sizeBytes, boolean added) {
        replicationOut.add(sizeBytes);
        if (added) {
            reassignmentOut.add(sizeBytes);
        }
    }

    /** The fetches of consumers in partitions where a group stands still. */
    public ReaderWatch readers() {
        return readers;
    }

    /** What consumers were told about where to begin. */
    public OffsetAnswers offsetAnswers() {
        return offsetAnswers;
    }

    /** What groups have committed here. */
    public RecentCommits commits() {
        return commits;
    }

    /** Who has created and deleted topics through this broker. */
    public TopicChanges topicChanges() {
        return topicChanges;
    }

    /** The fetches of consumers whose records were deleted. */
    public MissedReads missedReads() {
        return missedReads;
    }

    @Override
    public void writeTo(SeriesWriter out) {
        for (Family family : FAMILIES) {
            out.meter(STEM + family.name, family.help, named -> write(named, family));
        }
        total(out, "replicationbytesin", "Bytes of records appended as a follower", replicationIn.sum());
        total(out, "replicationbytesout", "Bytes of records given to followers", replicationOut.sum());
        total(out, "reassignmentbytesin", "Bytes appended to replicas that are being added here", reassignmentIn.sum());
        total(
                out,
                "reassignmentbytesout",
                "Bytes given to replicas that are being added elsewhere",
                reassignmentOut.sum());
        total(out, "producemessageconversions", "Always 0: the only format taken is the one that is stored", 0);
        total(out, "fetchmessageconversions", "Always 0: records are sent as they are stored", 0);
        total(out, "invalidmagicnumberrecords", "Always 0: other formats are counted as invalid batches", 0);
    }

    private void write(SeriesWriter out, Family family) {
        topics.forEach((topic, counts) -> {
            long count = family.of.apply(counts).sum();
            if (count > 0 || family.showsZero()) {
                out.sample(count, "topic", topic);
            }
        });
        out.sample(sum(family));
    }

    private long sum(Family family) {
        synchronized (gone) {
            long sum = family.of.apply(gone).sum();
            for (TopicTraffic topic : topics.values()) {
                sum += family.of.apply(topic).sum();
            }
            return sum;
        }
    }

    private static void total(SeriesWriter out, String name, String help, long value) {
        out.meter(STEM + name, help, family -> family.sample(value));
    }
}
