package io.highwater.controlplane.format;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The directory ids of one node in the metadata log. A directory that has lost its {@code meta.properties} gets its old
 * id back from here. With a new id, its partitions would stay offline, and other voters would not accept this one.
 */
final class RegisteredDirectories {
    private final int nodeId;
    private Set<Uuid> ofBroker = Set.of();
    private @Nullable Uuid ofVoter;

    private RegisteredDirectories(int nodeId) {
        this.nodeId = nodeId;
    }

    /**
     * Reads the metadata log. No process may use it at that time.
     *
     * @param directory the metadata log's own
     */
    static RegisteredDirectories read(Path directory, int nodeId) {
        RegisteredDirectories found = new RegisteredDirectories(nodeId);
        // In the order of offsets, snapshots before the log, because the last record counts.
        MetadataFile.snapshotsIn(directory).forEach(file -> file.read(0, found::onRecord));
        MetadataFile.segmentsIn(directory).forEach(file -> file.read(0, found::onRecord));
        return found;
    }

    /** The log directories that the broker registered last; empty if it never did. */
    Set<Uuid> ofBroker() {
        return ofBroker;
    }

    /** The directory that the controller votes with; null if it is no voter, or voters have no directory ids. */
    @Nullable
    Uuid ofVoter() {
        return ofVoter;
    }

    private void onRecord(ApiMessage record) {
        if (record instanceof RegisterBrokerRecord broker && broker.brokerId() == nodeId) {
            ofBroker = new HashSet<>(broker.logDirs());
        } else if (record instanceof VotersRecord voters) {
            ofVoter = voters.voters().stream()
                    .filter(voter -> voter.voterId() == nodeId)
                    .map(VotersRecord.Voter::voterDirectoryId)
                    .findFirst()
                    .orElse(null);
        }
    }
}
