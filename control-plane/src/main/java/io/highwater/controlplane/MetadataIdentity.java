package io.highwater.controlplane;

import java.io.IOException;
import java.io.InputStream;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;

/**
 * What shows whether one state of the metadata has grown out of another. A cluster id does not: people choose it, and
 * use it again. The ids of processes, directories and topics are random. A return to an older copy of the
 * disks goes unnoticed if the log has since grown beyond the earlier offset, and all brokers have then restarted.
 *
 * @param offset of the last record
 * @param directories of all brokers
 * @param topics their ids
 */
public record MetadataIdentity(long offset, Set<Registration> registrations, Set<Uuid> directories, Set<Uuid> topics) {
    /** A broker's process, and the offset of its record. A restore registers brokers with the id of zeros. */
    public record Registration(Uuid incarnationId, long offset) {}

    /** Of a running cluster. */
    public static MetadataIdentity of(ClusterImage image) {
        MetadataIdentity found = emptyAt(image.offset());
        image.brokers()
                .forEach(broker -> found.add(broker.incarnationId(), broker.brokerEpoch(), broker.directories()));
        image.topics().forEach(topic -> found.topics.add(topic.id()));
        return found;
    }

    /** Of what {@link ImageRecords#write} has written. */
    public static MetadataIdentity read(InputStream records, long offset) throws IOException {
        MetadataIdentity found = emptyAt(offset);
        ImageRecords.read(records, record -> {
            if (record.message() instanceof RegisterBrokerRecord broker) {
                found.add(broker.incarnationId(), broker.brokerEpoch(), broker.logDirs());
            } else if (record.message() instanceof TopicRecord topic) {
                found.topics.add(topic.topicId());
            }
        });
        return found;
    }

    /** Whether something shows that these are the earlier metadata after more changes, and nothing contradicts it. */
    public boolean continues(MetadataIdentity earlier) {
        List<Registration> fromThen = registrations.stream()
                .filter(each -> each.offset <= earlier.offset)
                .toList();
        if (offset < earlier.offset || !earlier.registrations.containsAll(fromThen)) {
            return false; // the two logs differ, as after a return to an older copy of the disks
        }
        boolean sharesProcess = !fromThen.isEmpty();
        // Topics outlive a restore and the loss of all records. Directories outlive the loss of the metadata log.
        boolean hasLostAllTopics = Collections.disjoint(topics, earlier.topics) && !earlier.topics.isEmpty();
        boolean sharesDirectory = !Collections.disjoint(directories, earlier.directories);
        return sharesProcess || (sharesDirectory && !hasLostAllTopics);
    }

    private static MetadataIdentity emptyAt(long offset) {
        return new MetadataIdentity(offset, new HashSet<>(), new HashSet<>(), new HashSet<>());
    }

    private void add(Uuid incarnationId, long brokerEpoch, List<Uuid> itsDirectories) {
        if (!incarnationId.equals(Uuid.ZERO_UUID)) {
            registrations.add(new Registration(incarnationId, brokerEpoch));
            directories.addAll(itsDirectories);
        }
    }
}
