package io.highwater.broker.replicas;

import io.highwater.broker.partition.Partition;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * The state of a log directory, for administrators.
 *
 * @param path its path
 * @param id its directory id
 * @param online whether it works
 * @param cordoned whether it takes no new replicas
 * @param partitions its replicas; one that is being opened again is stopped, and shows its last state
 * @param arriving replicas that are being moved to it
 * @param fullOf what fills its disk, in words; empty unless it is full
 */
public record DirectoryView(
        Path path,
        Uuid id,
        boolean online,
        boolean cordoned,
        List<Partition> partitions,
        List<ArrivingReplica> arriving,
        List<String> fullOf) {
    /** One that the start could not use, so that its id is unknown. */
    static DirectoryView leftOut(Path path) {
        return new DirectoryView(path, Uuid.ZERO_UUID, false, false, List.of(), List.of(), List.of());
    }
}
