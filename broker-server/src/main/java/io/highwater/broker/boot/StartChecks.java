package io.highwater.broker.boot;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.replicas.DiskReserve;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.controlplane.format.NodeFormat;
import io.highwater.storage.codec.Codecs;
import io.highwater.storage.dir.DirectoryRefusedException;
import io.highwater.storage.dir.FileTree;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.segment.FileSystemProbe;
import io.highwater.storage.system.SystemError;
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
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Finds what would stop a start, with the start's own code. Leaves the node's directories as they are. */
public final class StartChecks {
    private static final String CLUSTER_ID = "highwater.cluster.id";

    /** Enough to format a directory, and then to start with it. */
    private static final long SCRATCH_BYTES = 4 * DiskRoom.LEAST_BYTES;

    private StartChecks() {}

    /**
     * What the checks have found, in sentences.
     *
     * @param problems each would stop a start
     * @param notLoaded what the node would start without: log directories, codecs, metrics reporters, and letter case
     *     in file names
     * @param unchecked what could not be checked, and why; null if nothing
     */
    public record Report(
            List<String> problems,
            List<String> notLoaded,
            @Nullable String unchecked) {}

    /** Checks a start, which may format empty directories first. */
    public static Report report(BrokerConfig config, boolean formats, @Nullable InitialVoters voters) {
        // A container with a read-only root has the second one.
        List<Path> temporary = List.of(Path.of(System.getProperty("java.io.tmpdir", "")), Path.of("/dev/shm"));
        return report(config, formats, voters, temporary);
    }

    static Report report(BrokerConfig config, boolean formats, @Nullable InitialVoters voters, List<Path> temporary) {
        Codecs.loadAll(
                config.logDirs().stream().map(DirectoryRights::nearestExisting).toList());
        List<String> notLoaded = new ArrayList<>(Codecs.failures());
        String unchecked = null;
        List<String> findings = new ArrayList<>();
        try (ReservedPorts ports = ReservedPorts.of(config)) {
            assert !ports.byListener().isEmpty();
        } catch (StartRefusedException e) {
            findings.add(Reason.of(e));
        }
        try {
            OfflineDirectories offline = OfflineDirectories.of(Node.settings(config), formats);
            notLoaded.addAll(offline.sentences());
            findings.addAll(ofDirectories(config, offline.usable(), formats, voters, notLoaded));
        } catch (StartRefusedException e) {
            findings.add(Reason.of(e));
        }
        if (findings.isEmpty()) { // otherwise a node may be writing it
            NodeFormat.findMetadataDamage(Node.settings(config)).ifPresent(findings::add);
        }
        try {
            notLoaded.addAll(dryRun(config, scratchIn(temporary)));
        } catch (IOException e) {
            unchecked = "certificates, logins and plugins were not checked, because that needs a writable temporary"
                    + " directory (java.io.tmpdir): " + Reason.of(e);
        } catch (RuntimeException e) {
            findings.add(Reason.of(e));
        }
        return new Report(findings.stream().distinct().toList(), notLoaded, unchecked);
    }

    /**
     * Returns a sentence for each limit of the directories that does not stop a start.
     *
     * @throws StartRefusedException with the first problem
     */
    static List<String> requireDirectories(BrokerConfig config, NodeSettings settings) {
        SystemError.load();
        List<String> limits = new ArrayList<>();
        List<String> findings = ofDirectories(config, settings, false, null, limits);
        if (!findings.isEmpty()) {
            throw new StartRefusedException(findings.get(0));
        }
        return limits;
    }

    private static List<String> ofDirectories(
            BrokerConfig config,
            NodeSettings settings,
            boolean formats,
            @Nullable InitialVoters voters,
            List<String> limits) {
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
            LogDirectory.checkAll(settings.logDirectories(), config.nodeId(), config.getString(CLUSTER_ID));
            for (Path directory : settings.logDirectories()) {
                if (config.isBroker() && Files.isDirectory(directory)) {
                    var unused = LogDirectory.partitionDirectories(directory);
                }
            }
        } catch (ControlPlaneException | DirectoryRefusedException e) {
            findings.add(Reason.of(StartRefusedException.of(e)));
        }
        if (findings.isEmpty()) { // the probe writes, so the directories must be this node's
            for (Path directory : settings.allDirectories()) {
                FileSystemProbe probe = FileSystemProbe.of(DirectoryRights.nearestExisting(directory));
                probe.refusal(directory).ifPresent(findings::add);
                probe.limit(directory).ifPresent(limits::add);
            }
        }
        return findings;
    }

    /** A new directory in the first of these that takes one, and has room for a start. */
    private static Path scratchIn(List<Path> parents) throws IOException {
        List<String> reasons = new ArrayList<>();
        for (Path parent : parents) {
            try {
                if (DiskRoom.finding(parent, SCRATCH_BYTES) == null) {
                    return Files.createTempDirectory(parent, "highwater-doctor-");
                }
                reasons.add(parent + " is full");
            } catch (IOException e) {
                reasons.add(parent + " cannot be written");
            }
        }
        throw new IOException(String.join(", and ", reasons));
    }

    /** Creates all parts, with their certificates, logins and plugins, over {@code scratch}, and deletes that. */
    private static List<String> dryRun(BrokerConfig config, Path scratch) throws IOException {
        try {
            Map<String, String> settings = new HashMap<>(config.fromFile());
            settings.keySet().removeAll(Set.of("metadata.log.dir", "cordoned.log.dirs"));
            settings.put("log.dirs", scratch.toString());
            settings.putIfAbsent(CLUSTER_ID, Uuid.randomUuid().toString());
            BrokerConfig moved = BrokerConfig.of(settings);
            NodeFormatting.format(moved, InitialVoters.joining());
            return Broker.dryRun(moved);
        } finally {
            FileTree.delete(scratch);
        }
    }

    private static void checkDirectory(Path directory, List<String> findings) {
        Optional<String> unwritable = DirectoryRights.finding(directory);
        if (unwritable.isPresent()) {
            findings.add(unwritable.get());
        } else if (isInUse(directory)) {
            findings.add("the log directory " + directory + " is locked: it is in use by another broker");
        }
    }

    /** Whether a node holds this directory. */
    public static boolean isInUse(Path directory) {
        Path lockFile = directory.resolve(".lock");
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
