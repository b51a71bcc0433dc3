package io.highwater.controlplane.format;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;

/**
 * How the metadata of a restored cluster differ from those of its backup. All its controllers must get the same.
 *
 * @param backup its id
 * @param offset of the last metadata record that the backup has seen
 * @param topics those that come back
 * @param suspended the entries under {@link #SUSPENDED_PREFIX}
 */
public record RestoredCluster(
        String clusterId,
        String backup,
        long offset,
        List<Integer> brokers,
        List<Topic> topics,
        SortedMap<String, String> suspended) {
    /** The brokers count as registered with this epoch, and as stopped cleanly since. */
    public static final long BROKER_EPOCH = 0;

    /** A setting of all brokers that names the backup, until the topics have their own retention again. */
    public static final String UNFINISHED_SETTING = "highwater.restored.from";

    /** With a number, the names of settings of all brokers that keep what the topics get back. */
    public static final String SUSPENDED_PREFIX = "highwater.restored.settings.";

    /** A topic with its partitions, by index. */
    public record Topic(String name, Uuid id, Map<String, String> settings, List<Partition> partitions) {}

    /** The first of the replicas will lead. */
    public record Partition(List<Integer> replicas, int leaderEpoch) {}
}
