package io.highwater.cli.verify;

import io.highwater.controlplane.format.NodeFormat;
import io.highwater.storage.codec.CodecUnavailableException;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.damage.StoppedLogCheck;
import io.highwater.storage.damage.StoredOffsets;
import io.highwater.storage.dir.DirectoryRefusedException;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.dir.PartitionDirectory;
import io.highwater.storage.dir.PartitionMetadata;
import io.highwater.storage.dir.StoppedDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/** Checks the replicas and the metadata log in a log directory that no broker uses. Changes nothing. */
public record DirectoryVerifier(Path path, VerifyProgress progress) {
    /** The findings, by the names of the partitions. */
    public List<VerifyFinding> run() {
        try {
            StoppedDirectory stopped = StoppedDirectory.read(path);
            List<PartitionDirectory> logs = LogDirectory.partitionDirectories(path).stream()
                    .filter(log -> log.kind() == PartitionDirectory.Kind.LIVE)
                    .sorted(Comparator.comparing(PartitionDirectory::path))
                    .toList();
            progress.expect(path, logs.size());
            List<VerifyFinding> findings = new ArrayList<>();
            logs.forEach(log -> check(stopped, log, findings));
            checkMetadataLog(findings);
            return StoppedDirectory.read(path).equals(stopped)
                    ? findings
                    : List.of(VerifyFinding.unchecked(path, "a broker has used it during the check"));
        } catch (IOException | DirectoryRefusedException e) {
            return List.of(VerifyFinding.unchecked(path, e));
        }
    }

    private void checkMetadataLog(List<VerifyFinding> findings) {
        Path log = path.resolve(Topic.CLUSTER_METADATA_TOPIC_PARTITION.toString());
        try {
            if (Files.isDirectory(log)) {
                NodeFormat.checkMetadataLog(log)
                        .ifPresent(damage -> findings.add(
                                new VerifyFinding(VerifyFinding.Kind.DAMAGED, log.toString(), -1, -1, damage)));
            }
        } catch (IOException | KafkaException e) {
            findings.add(VerifyFinding.unchecked(log, e));
        }
    }

    private void check(StoppedDirectory stopped, PartitionDirectory log, List<VerifyFinding> findings) {
        progress.onPartition();
        TopicPartition name = log.partition();
        StoppedLogCheck check = new StoppedLogCheck(
                log.path(),
                new StoredOffsets(
                        stopped.logStartOffsets().getOrDefault(name, 0L),
                        stopped.recoveryPoints().getOrDefault(name, 0L),
                        stopped.highWatermarks().getOrDefault(name, 0L),
                        stopped.cleanerOffsets().containsKey(name) || Topic.isInternal(name.topic()),
                        stopped.cleanShutdown(),
                        stopped.logStartOffsets().containsKey(name)));
        try {
            for (Damage damage : check.run(SegmentReader.throughCache(progress::onRead))) {
                findings.add(new VerifyFinding(
                        VerifyFinding.Kind.DAMAGED,
                        log.path().toString(),
                        damage.firstOffset(),
                        damage.endOffset(),
                        damage.toString()));
            }
            PartitionMetadata.readTopicId(log.path()); // fails if the file is damaged
        } catch (IOException | KafkaException | CodecUnavailableException e) {
            findings.add(VerifyFinding.unchecked(log.path(), e));
        }
    }
}
