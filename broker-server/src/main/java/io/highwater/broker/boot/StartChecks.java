package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.replicas.DiskReserve;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.storage.dir.DirectoryRefusedException;
import io.highwater.storage.dir.LogDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Finds what would stop a start, with the start's own code. Changes nothing in the node's directories. */
public final class StartChecks {
    private static final String CLUSTER_ID = "highwater.cluster.id";

    private StartChecks() {}

    /** Returns one sentence for each problem. */
    public static List<String> run(BrokerConfig config) {
        return run(config, false, null);
    }

    /** The same for a start that may format empty directories first. */
    public static List<String> run(BrokerConfig config, boolean formats, @Nullable InitialVoters voters) {
        List<String> findings = new ArrayList<>();
        try (ReservedPorts ports = ReservedPorts.of(config)) {
            assert !ports.byListener().isEmpty();
        } catch (StartRefusedException e) {
            findings.add(Reason.of(e));
        }
        findings.addAll(ofDirectories(config, Node.settings(config), formats, voters));
        if (findings.isEmpty()) { // otherwise a node may be writing it
            NodeFormat.findMetadataDamage(Node.settings(config)).ifPresent(findings::add);
        }
        try {
            dryRun(config);
        } catch (IOException e) {
            findings.add("the check needs a temporary directory (java.io.tmpdir): " + e);
        } catch (RuntimeException e) {
            findings.add(Reason.of(e));
        }
        return findings.stream().distinct().toList();
    }

    /** @throws StartRefusedException with the first problem */
    static void requireDirectories(BrokerConfig config, NodeSettings settings) {
        List<String> findings = ofDirectories(config, settings, false, null);
        if (!findings.isEmpty()) {
            throw new StartRefusedException(findings.get(0));
        }
    }

    private static List<String> ofDirectories(
            BrokerConfig config, NodeSettings settings, boolean formats, @Nullable InitialVoters voters) {
        List<String> findings = new ArrayList<>();
        for (Path directory : settings.allDirectories()) {
            checkDirectory(directory, findings);
            String full = DiskRoom.finding(directory, DiskRoom.LEAST_BYTES - DiskReserve.leftoverBytes(directory));
            if (full != null) {
                findings.add(full);
            }
        }
        try {
            if (formats) {
                NodeFormat.checkWithFormat(settings, config.getString(CLUSTER_ID), voters);
            } else {
                NodeFormat.check(settings, config.getString(CLUSTER_ID));
            }
            LogDirectory.checkAll(config.logDirs(), config.nodeId(), config.getString(CLUSTER_ID));
            for (Path directory : config.logDirs()) {
                if (config.isBroker() && Files.isDirectory(directory)) {
                    var unused = LogDirectory.partitionDirectories(directory);
                }
            }
        } catch (ControlPlaneException | DirectoryRefusedException e) {
            findings.add(Reason.of(StartRefusedException.of(e)));
        }
        return findings;
    }

    /** Creates all parts, with their certificates, logins and plugins, over a temporary log directory. */
    private static void dryRun(BrokerConfig config) throws IOException {
        Path scratch = Files.createTempDirectory("highwater-doctor-");
        try {
            Map<String, String> settings = new HashMap<>(config.fromFile());
            settings.keySet().removeAll(Set.of("metadata.log.dir", "cordoned.log.dirs"));
            settings.put("log.dirs", scratch.toString());
            settings.putIfAbsent(CLUSTER_ID, Uuid.randomUuid().toString());
            BrokerConfig moved = BrokerConfig.of(settings);
            Broker.format(moved, InitialVoters.joining());
            Broker.dryRun(moved);
        } finally {
            Utils.delete(scratch.toFile());
        }
    }

    private static void checkDirectory(Path directory, List<String> findings) {
        if (!Files.exists(directory)) {
            Path parent = directory;
            while (parent != null && !Files.exists(parent)) {
                parent = parent.getParent();
            }
            if (parent == null || !Files.isDirectory(parent) || !Files.isWritable(parent)) {
                findings.add("the log directory " + directory + " does not exist and cannot be created");
            }
        } else if (!Files.isDirectory(directory)) {
            findings.add("the log directory " + directory + " is not a directory");
        } else if (!Files.isWritable(directory)) {
            findings.add("the log directory " + directory + " is not writable");
        } else if (Files.exists(directory.resolve(".lock")) && !Files.isWritable(directory.resolve(".lock"))) {
            findings.add("the file .lock in the log directory " + directory + " is not writable");
        } else if (isLocked(directory.resolve(".lock"))) {
            findings.add("the log directory " + directory + " is locked: it is in use by another broker");
        }
    }

    private static boolean isLocked(Path lockFile) {
        if (!Files.exists(lockFile)) {
            return false;
        }
        try (FileChannel channel = FileChannel.open(lockFile, StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            return lock == null;
        } catch (OverlappingFileLockException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
