package io.highwater.controlplane.format;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.NodeSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.metadata.properties.MetaProperties;
import org.apache.kafka.metadata.properties.MetaPropertiesEnsemble;
import org.apache.kafka.metadata.properties.MetaPropertiesVersion;
import org.apache.kafka.metadata.properties.PropertiesUtils;
import org.jspecify.annotations.Nullable;

/**
 * Writes missing {@code meta.properties} of directories with data, with the directory ids from the metadata log.
 */
final class LostIdentities {
    private final NodeSettings settings;
    private final Set<Uuid> known;

    /** @param known the ids of the node's other directories */
    LostIdentities(NodeSettings settings, Set<Uuid> known) {
        this.settings = settings;
        this.known = known;
    }

    /**
     * Writes the files.
     *
     * @throws ControlPlaneException if it is not clear which directory has which id; then nothing is written
     */
    void restore(Collection<Path> directories, String clusterId) {
        write(find(directories), clusterId);
    }

    /** The same for files that only lack the id, perhaps because they never had one. Without a metadata log it is a new one. */
    void complete(Collection<Path> directories, String clusterId) {
        write(
                DirectoryContent.holdsMetadataLog(settings.metadataLogDirectory())
                        ? find(directories)
                        : directories.stream().collect(Collectors.toMap(path -> path, path -> Uuid.randomUuid())),
                clusterId);
    }

    private void write(Map<Path, Uuid> ids, String clusterId) {
        ids.forEach((directory, id) -> {
            MetaProperties owner = new MetaProperties.Builder()
                    .setVersion(MetaPropertiesVersion.V1)
                    .setClusterId(clusterId)
                    .setNodeId(settings.nodeId())
                    .setDirectoryId(id)
                    .build();
            Path file = directory.resolve(MetaPropertiesEnsemble.META_PROPERTIES_NAME);
            try {
                PropertiesUtils.writePropertiesFile(owner.toProperties(), file.toString(), true);
            } catch (IOException failed) {
                throw new ControlPlaneException(
                        Reason.DISK, "cannot write " + file + ": " + failed.getMessage(), failed);
            }
        });
    }

    private Map<Path, Uuid> find(Collection<Path> directories) {
        Path metadataDirectory = settings.metadataLogDirectory();
        if (!DirectoryContent.holdsMetadataLog(metadataDirectory)) {
            throw new ControlPlaneException(
                    Reason.NOT_FORMATTED,
                    "the directory.id of " + directories + " is lost: there is no metadata log in " + metadataDirectory
                            + " that would know it");
        }
        RegisteredDirectories registered =
                RegisteredDirectories.read(metadataDirectory.resolve(DirectoryContent.METADATA_LOG), settings.nodeId());
        Set<Uuid> missing = new HashSet<>(registered.ofBroker());
        missing.removeAll(known);
        Set<Path> open = new HashSet<>(directories);
        Map<Path, Uuid> found = new HashMap<>();
        if (open.contains(metadataDirectory)) {
            Uuid id = ofMetadataDirectory(registered);
            if (id != null) {
                open.remove(metadataDirectory);
                found.put(metadataDirectory, id);
                missing.remove(id);
            }
        }
        if (registered.ofBroker().isEmpty()) {
            open.forEach(directory -> found.put(directory, Uuid.randomUuid())); // this broker was never registered
            return found;
        }
        if (open.size() > 1 || missing.size() != open.size()) {
            throw new ControlPlaneException(
                    Reason.NOT_FORMATTED,
                    "the metadata log in " + metadataDirectory + " does not tell which directory.id belongs to "
                            + open + ", it knows " + missing
                            + ": write meta.properties by hand, with the lines version=1,"
                            + " cluster.id, node.id and directory.id");
        }
        open.forEach(directory -> found.put(directory, missing.iterator().next()));
        return found;
    }

    /** Null if it is one of the broker's log directories, and no voter goes by it. */
    private @Nullable Uuid ofMetadataDirectory(RegisteredDirectories registered) {
        Uuid voter = registered.ofVoter();
        if (voter == null) {
            return settings.logDirectories().contains(settings.metadataLogDirectory()) ? null : Uuid.randomUuid();
        }
        if (known.contains(voter)) {
            throw new ControlPlaneException(
                    Reason.NOT_FORMATTED,
                    "the quorum knows this controller by the directory.id " + voter + " of another log directory: move "
                            + DirectoryContent.METADATA_LOG + " back there, from " + settings.metadataLogDirectory());
        }
        return voter;
    }
}
