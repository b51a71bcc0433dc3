package io.highwater.controlplane.format;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.ImageRecords;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.SteadyTime;
import io.highwater.controlplane.quorum.QuorumStateFile;
import io.highwater.controlplane.quorum.StaticConfig;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.metadata.properties.MetaPropertiesEnsemble;
import org.apache.kafka.metadata.properties.PropertiesUtils;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.VoterSet;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.FileRawSnapshotWriter;
import org.apache.kafka.snapshot.RecordsSnapshotWriter;
import org.jspecify.annotations.Nullable;

/** Formats a node for a {@link RestoredCluster}. Blocks on the disk. */
public final class RestoredNode {
    /** A folder in each directory that is being restored. Kafka takes it for a partition, and does not start either. */
    public static final String UNFINISHED = "restore-not-finished";

    private static final int QUORUM_EPOCH = 1;
    private static final int MAX_BATCH_BYTES = 1 << 20;

    private RestoredNode() {}

    /** Whether a directory is formatted, or a node has stored anything there. */
    public static boolean isUsed(Path directory) {
        return DirectoryContent.holdsData(directory)
                || Files.exists(directory.resolve(MetaPropertiesEnsemble.META_PROPERTIES_NAME));
    }

    /**
     * Whether a directory holds part of a restore that has not finished. The marks are removed one by one, so a directory
     * without one counts too if a marked one is formatted for the same cluster.
     */
    public static boolean isUnfinished(Path directory, NodeSettings settings) throws IOException {
        for (Path marked : settings.allDirectories()) {
            if (Files.isDirectory(marked.resolve(UNFINISHED))
                    && (marked.equals(directory) || isSameCluster(marked, directory))) {
                return true;
            }
        }
        return false;
    }

    /** What a restore may have written into a directory, without {@link #UNFINISHED}. */
    public static List<Path> writtenTo(Path directory) {
        return DirectoryContent.list(directory).stream()
                .filter(entry -> DirectoryContent.isData(entry)
                        || entry.endsWith(DirectoryContent.METADATA_LOG)
                        || entry.endsWith(MetaPropertiesEnsemble.META_PROPERTIES_NAME))
                .toList();
    }

    /** Checks that the settings or the user say who votes first, for empty directories. Writes nothing. */
    public static void checkVoters(NodeSettings settings, @Nullable InitialVoters voters) {
        if (settings.isController()) {
            var unused = new FirstVoters(settings, new StaticConfig(settings.properties()), FirstVoters.Wording.FLAGS)
                    .choose(voters, OtherControllers.NOT_ASKED, false);
        }
    }

    /**
     * Formats the empty directories. Each of the first voters gets the metadata as its first snapshot; all other nodes
     * fetch them from there.
     *
     * @param records of the backup, see {@link ImageRecords}
     */
    public static void format(
            NodeSettings settings, @Nullable InitialVoters voters, RestoredCluster cluster, InputStream records)
            throws IOException {
        var unused = FormattedDirectories.load(settings)
                .format(cluster.clusterId(), voters, FirstMetadata.DEFAULT, OtherControllers.NOT_ASKED);
        if (!settings.isController()) {
            return;
        }
        Path log = settings.metadataLogDirectory().resolve(DirectoryContent.METADATA_LOG);
        MetadataFile formatted = MetadataFile.snapshotsIn(log).get(0);
        List<VoterSet> dynamic = new ArrayList<>();
        formatted.read(0, record -> {
            if (record instanceof VotersRecord first) {
                dynamic.add(VoterSet.fromVotersRecord(first));
            }
        });
        Set<Integer> fixed =
                new StaticConfig(settings.properties()).staticVoters().keySet();
        if (dynamic.isEmpty() && fixed.isEmpty()) {
            return;
        }
        KRaftVersion version = dynamic.isEmpty() ? KRaftVersion.KRAFT_VERSION_0 : KRaftVersion.KRAFT_VERSION_1;
        // The offsets go on, because groups have stored some.
        OffsetAndEpoch id = new OffsetAndEpoch(cluster.offset() + 1, QUORUM_EPOCH);
        try (RecordsSnapshotWriter<ApiMessageAndVersion> snapshot = new RecordsSnapshotWriter.Builder()
                .setRawSnapshotWriter(FileRawSnapshotWriter.create(log, id))
                .setTime(SteadyTime.INSTANCE)
                .setMaxBatchSizeBytes(MAX_BATCH_BYTES)
                .setKraftVersion(version)
                .setVoterSet(dynamic.stream().findFirst())
                .build(MetadataRecordSerde.INSTANCE)) {
            ImageRecords.read(records, new RestoredRecords(cluster, record -> snapshot.append(List.of(record))));
            long unusedSize = snapshot.freeze();
        }
        FileRules.deleteIfExists(formatted.path());
        new QuorumStateFile(log).writeElectionState(ElectionState.withUnknownLeader(QUORUM_EPOCH, fixed), version);
    }

    private static boolean isSameCluster(Path one, Path other) throws IOException {
        String id = clusterIdOf(one);
        return id != null && id.equals(clusterIdOf(other));
    }

    /** Null if the directory is not formatted. */
    public static @Nullable String clusterIdOf(Path directory) throws IOException {
        Path file = directory.resolve(MetaPropertiesEnsemble.META_PROPERTIES_NAME);
        return Files.exists(file)
                ? PropertiesUtils.readPropertiesFile(file.toString()).getProperty("cluster.id")
                : null;
    }

    static void requireFinished(NodeSettings settings) {
        for (Path directory : settings.allDirectories()) {
            if (Files.exists(directory.resolve(UNFINISHED))) {
                throw new ControlPlaneException(
                        Reason.NOT_FORMATTED,
                        "the restore into " + directory + " has not finished: run highwater restore again");
            }
        }
    }
}
