package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredNode;
import io.highwater.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/**
 * A first backup without a rate limit, its restore, and {@code cp} with {@code sync} take turns. Before each, its source
 * is read into the page cache, and the disk has nothing left to write. Times are those of the whole commands.
 */
public final class BackupSpeedLoad implements MeasuredLoad {
    private static final double MIB = 1 << 20;

    /** The logs, the store, and a copy or a restored directory; and the records of the second backup. */
    private static final double ROOM_PER_BYTE = 3.2;

    private final MeasuredCluster cluster;
    private final MeasuredNode node;
    private final BackedUpTopics topics;
    private final Path target;
    private final long bytes;
    private final int rounds;
    private long brokerPeakBytes;
    private long restorePeakBytes;

    public BackupSpeedLoad(MeasuredCluster cluster, long bytes, int partitions, int rounds) throws Exception {
        this.cluster = cluster;
        this.bytes = bytes;
        this.rounds = rounds;
        node = cluster.node(1);
        target = cluster.scratch().resolve("target");
        prepare(cluster, bytes);
        topics = new BackedUpTopics(cluster, partitions);
        topics.write(bytes);
    }

    /** Checks that the disk has room, and lifts the rate limit of backups. */
    static void prepare(MeasuredCluster cluster, long bytes) throws Exception {
        long neededBytes = (long) (bytes * ROOM_PER_BYTE);
        if (Files.getFileStore(cluster.node(1).data()).getUsableSpace() < neededBytes) {
            throw new IOException("the disk needs " + (neededBytes >> 20) + " MiB free: use --data or --size");
        }
        var noLimit =
                new AlterConfigOp(new ConfigEntry("highwater.backup.bytes.per.second", "0"), AlterConfigOp.OpType.SET);
        cluster.clients()
                .admin()
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(noLimit)))
                .all()
                .get();
    }

    @Override
    public Turn turn() throws Exception {
        double copySeconds = 0;
        double backupSeconds = 0;
        double restoreSeconds = 0;
        for (int round = 0; round < rounds; round++) {
            boolean isCopyFirst = round % 2 == 0;
            copySeconds += isCopyFirst ? copy() : 0;
            backupSeconds += firstBackup();
            restoreSeconds += restore();
            copySeconds += isCopyFirst ? 0 : copy();
        }
        Turn turn = new Turn()
                .quotient("plain copy, s", copySeconds, rounds)
                .quotient("backup, s", backupSeconds, rounds)
                .quotient("restore, s", restoreSeconds, rounds)
                .quotient("speed of backup ÷ copy", copySeconds, backupSeconds)
                .quotient("speed of restore ÷ copy", copySeconds, restoreSeconds)
                .value("start of the JVM, s", node.time(List.of(node.launcher(), "version"), command -> {}))
                .value("backup of nothing new, s", backup())
                .value("broker's peak memory, MiB", brokerPeakBytes / MIB)
                .value("restore's peak memory, MiB", restorePeakBytes / MIB);
        return withSecondBackup(turn);
    }

    @Override
    public void verify() throws Exception {
        topics.verify();
    }

    private Turn withSecondBackup(Turn turn) throws Exception {
        long logBefore = BackedUpTopics.logBytes(node.data());
        long batchesBefore = topics.storedBatchBytes();
        long metadataBefore = topics.storedMetadataBytes();
        topics.write(bytes / 20);
        backup();
        double newBytes = (double) (BackedUpTopics.logBytes(node.data()) - logBefore);
        return turn.quotient(
                        "second backup, stored ÷ new bytes",
                        (double) (topics.storedBatchBytes() - batchesBefore),
                        newBytes)
                .value("its metadata, KiB", (topics.storedMetadataBytes() - metadataBefore) / 1024.0);
    }

    private double copy() throws Exception {
        String copy = "cp -r --reflink=never \"$0\"/" + MeasuredCluster.TOPIC_PREFIX + "* \"$1\" && sync -f \"$1\"";
        cacheLogs();
        Files.createDirectory(target);
        double seconds =
                node.time(List.of("bash", "-c", copy, node.data().toString(), target.toString()), command -> {});
        checkAndEmptyTarget();
        return seconds;
    }

    private double firstBackup() throws Exception {
        topics.deleteBackups();
        cacheLogs();
        return backup();
    }

    private double backup() throws Exception {
        return node.time(
                node.backupCommand(),
                command -> brokerPeakBytes = Math.max(brokerPeakBytes, ProcFiles.anonymousBytes(node.pid())));
    }

    private double restore() throws Exception {
        cache(cluster.store(), "*");
        double seconds = node.time(node.restoreCommand(target), this::noteMemoryOfRestore);
        checkAndEmptyTarget();
        return seconds;
    }

    private void noteMemoryOfRestore(ChildProcess restore) {
        try {
            restorePeakBytes = Math.max(restorePeakBytes, ProcFiles.anonymousBytes(restore.pid()));
        } catch (IOException ended) {
            // The samples before this one count.
        }
    }

    private void cacheLogs() throws Exception {
        cache(node.data(), "*.log");
    }

    private void cache(Path directory, String names) throws Exception {
        cluster.syncFileSystem();
        String read = "find \"$0\" -ignore_readdir_race -type f -name \"$1\" -exec cat {} + > /dev/null";
        node.time(List.of("bash", "-c", read, directory.toString(), names), command -> {});
    }

    /** The files stay, without their bytes: after many deletions, ext4 can search long for each new inode. */
    private void checkAndEmptyTarget() throws Exception {
        MeasuredLoad.expect(
                "bytes in " + target, BackedUpTopics.logBytes(node.data()), BackedUpTopics.logBytes(target));
        String empty = "find \"$0\" -type f -exec truncate -s 0 {} + && mv \"$0\" \"$(mktemp -d \"$0.XXXXXX\")\"";
        node.time(List.of("bash", "-c", empty, target.toString()), command -> {});
    }
}
