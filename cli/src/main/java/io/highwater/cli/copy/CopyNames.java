package io.highwater.cli.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.cli.transfer.ClusterAccess;
import io.highwater.storage.validation.BatchValidator;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.admin.TopicDescription;

/** The names by which the runs of one copy find each other's writes. They are stored, so none may change. */
final class CopyNames {
    /** Begins the id of each group that has {@link Mark}s. */
    static final String GROUP_PREFIX = "highwater-copy-";

    /** A producer id has a 1, a hash of the two topics, and so many bits for the options. That of a restore is higher. */
    private static final int OPTION_BITS = 29;

    private static final long TOPICS_MASK = (1L << 32) - 1;

    private CopyNames() {}

    /** All topics that keep their names share one, unless keys choose the partitions. */
    static String group(ClusterAccess from, CopyRequest request, int partition) {
        String job = from.id()
                + (request.source().equals(request.target()) ? "" : " " + request.source())
                + request.choice();
        return GROUP_PREFIX + HexFormat.of().toHexDigits(hash(job)) + (request.repartitions() ? "-" + partition : "");
    }

    static long placingProducer(TopicDescription source, TopicDescription target) {
        return producer(source, target, 0);
    }

    /** Of the records of a partition of the source that get new offsets. */
    static long sharingProducer(TopicDescription source, TopicDescription target, CopyRequest request, int partition) {
        return producer(
                source,
                target,
                1
                        + Math.floorMod(
                                hash(request.choice()) + (request.repartitions() ? partition : 0),
                                (1L << OPTION_BITS) - 1));
    }

    /** For a run that no other goes on from. So many ids behind it are free too as a topic can have partitions. */
    static long randomProducer() {
        return BatchValidator.FIRST_PLACING_PRODUCER_ID
                + ThreadLocalRandom.current().nextLong(BatchValidator.FIRST_PLACING_PRODUCER_ID - Integer.MAX_VALUE);
    }

    /** Accepts the producers of all copies between these topics in this direction. */
    static LongPredicate producers(TopicDescription source, TopicDescription target) {
        long topics = placingProducer(source, target) >> OPTION_BITS;
        return id -> id >> OPTION_BITS == topics;
    }

    private static long producer(TopicDescription source, TopicDescription target, long options) {
        long topics = hash(source.name() + " " + source.topicId() + " " + target.name() + " " + target.topicId())
                & TOPICS_MASK;
        return BatchValidator.FIRST_PLACING_PRODUCER_ID | topics << OPTION_BITS | options;
    }

    private static long hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits();
    }
}
