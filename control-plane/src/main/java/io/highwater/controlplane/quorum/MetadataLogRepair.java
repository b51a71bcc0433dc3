package io.highwater.controlplane.quorum;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.quorum.QuorumInquiry.Leader;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.server.common.KRaftVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a metadata log fit for the library, or refuses the start. A damaged log is kept aside and copied again. A
 * controller does so only when another one leads, and so has all committed records. Blocks.
 */
public final class MetadataLogRepair {
    /** In the log's directory, where Kafka ignores it. */
    static final String ASIDE = "damaged";

    private static final Logger LOG = LoggerFactory.getLogger(MetadataLogRepair.class);
    private static final Pattern EPOCH_ENTRY = Pattern.compile("\\d+ (\\d{1,18})");
    private static final String TOPIC_ID = "partition.metadata";

    private final Path directory;
    private final boolean isController;
    private final boolean knowsOthers;
    private final Supplier<Optional<Leader>> leader;

    /** @param leader waits for another controller to lead */
    MetadataLogRepair(Path directory, boolean isController, boolean knowsOthers, Supplier<Optional<Leader>> leader) {
        this.directory = directory;
        this.isController = isController;
        this.knowsOthers = knowsOthers;
        this.leader = leader;
    }

    /** Why a start would be refused whatever other nodes do. Changes nothing. */
    public static Optional<String> findRefusal(NodeSettings settings, Path directory) throws IOException {
        return !Files.isDirectory(directory) || new QuorumInquiry(settings, PeerAddresses.NONE).knowsOthers()
                ? Optional.empty()
                : findDamage(directory).map(damage -> refusal(finding(directory, damage), false));
    }

    /** What the check of a start finds in the log's directory, whatever the node's settings. Changes nothing. */
    public static Optional<String> findDamage(Path directory) throws IOException {
        return new MetadataLogCheck(directory).findDamage();
    }

    /** @throws ControlPlaneException with the damage and the next step; then the log is unchanged */
    void run() throws IOException {
        MetadataLogCheck check = new MetadataLogCheck(directory);
        Optional<String> damage = check.findDamage();
        if (damage.isEmpty()) {
            removeWrongDerivedFiles(check);
            return;
        }
        if (isController && knowsOthers && isUnfinishedCopy(check)) {
            LOG.warn("the copy of the metadata log in {} goes on: {}", directory, damage.get());
            removeWrongDerivedFiles(check);
            return;
        }
        String finding = finding(directory, damage.get());
        if (isController) {
            rememberPromises(awaitLeader(finding));
        } else {
            LOG.warn(finding);
        }
        moveAside();
        LOG.warn("the metadata log is copied again; the old files are in {}", directory.resolve(ASIDE));
    }

    /** If the folder is of an earlier repair and the log was cut since, {@link ControllerLog} guards the votes all the same. */
    private boolean isUnfinishedCopy(MetadataLogCheck check) {
        return check.canBeContinued() && Files.isDirectory(directory.resolve(ASIDE));
    }

    private Leader awaitLeader(String finding) {
        if (knowsOthers) {
            LOG.warn("{}; looking for a controller that leads", finding);
        }
        return leader.get().orElseThrow(() -> new ControlPlaneException(Reason.DISK, refusal(finding, knowsOthers)));
    }

    private static String finding(Path directory, String damage) {
        return "the metadata log in " + directory + " is damaged: " + damage;
    }

    private static String refusal(String finding, boolean knowsOthers) {
        return finding + "; "
                + (knowsOthers
                        ? "no other controller leads: start the others, then this node again"
                        : "the settings name no other controller to copy it from")
                + "; see docs/troubleshoot/metadata-log.md";
    }

    /** What this controller has acknowledged and whom it has voted for must outlast its log, also if it crashes now. */
    private void rememberPromises(Leader source) throws IOException {
        LogEnd committed = new LogEnd(source.epoch(), Math.max(1, source.highWatermark()));
        LogEnd owed = FlushedEnd.read(directory).filter(committed::isBefore).orElse(committed);
        try (FlushedEnd flushed = new FlushedEnd(directory)) {
            flushed.write(owed);
            flushed.force();
        }
        QuorumStateFile state = new QuorumStateFile(directory);
        if (storedEpoch(state) <= source.epoch()) {
            // With a stored leader, no rival gets its vote in this epoch.
            state.writeElectionState(
                    ElectionState.withElectedLeader(source.epoch(), source.id(), Optional.empty(), Set.of()),
                    KRaftVersion.KRAFT_VERSION_1);
        }
    }

    private static int storedEpoch(QuorumStateFile state) {
        try {
            return state.readElectionState().map(ElectionState::epoch).orElse(0);
        } catch (RuntimeException unreadable) {
            return 0;
        }
    }

    private void moveAside() throws IOException {
        Path aside = directory.resolve(ASIDE);
        Set<Path> staying = isController
                ? Set.of(
                        aside,
                        directory.resolve(LogBeforeTruncation.FOLDER),
                        directory.resolve(FlushedEnd.FILE),
                        new QuorumStateFile(directory).path())
                : Set.of(aside);
        Files.createDirectories(aside);
        List<Path> files;
        try (Stream<Path> all = Files.list(directory)) {
            // The newest first: what a crash leaves here is a log that ends early.
            files = all.filter(file -> !staying.contains(file))
                    .sorted(Comparator.reverseOrder())
                    .toList();
        }
        for (Path file : files) {
            Path kept = aside.resolve(file.getFileName());
            for (int number = 2; Files.exists(kept); number++) { // an earlier repair's file may have more records
                kept = aside.resolve(file.getFileName() + "." + number);
            }
            FileRules.rename(file, kept);
        }
        Utils.flushDir(aside);
        Utils.flushDir(directory);
    }

    /** The library writes them again, as it does all indexes at each start. */
    private void removeWrongDerivedFiles(MetadataLogCheck check) throws IOException {
        removeUnless(TOPIC_ID, lines -> lines.equals(List.of("version: 0", "topic_id: " + Uuid.METADATA_TOPIC_ID)));
        removeUnless(MetadataLogCheck.EPOCHS, lines -> matches(lines, check.epochsByStart(), check.snapshotOffset()));
    }

    /** The file begins at the log's start, which may lie within its first segment. */
    private static boolean matches(List<String> lines, NavigableMap<Long, Integer> epochsByStart, long snapshotOffset) {
        List<String> entries = new ArrayList<>();
        if (!epochsByStart.isEmpty()) {
            Matcher first = EPOCH_ENTRY.matcher(lines.size() > 2 ? lines.get(2) : "");
            long start = Math.max(
                    epochsByStart.firstKey(),
                    first.matches() ? Math.min(snapshotOffset, Long.parseLong(first.group(1))) : 0);
            entries.add(epochsByStart.floorEntry(start).getValue() + " " + start);
            epochsByStart.tailMap(start, false).forEach((offset, epoch) -> entries.add(epoch + " " + offset));
        }
        entries.addAll(0, List.of("0", Integer.toString(entries.size())));
        return lines.equals(entries);
    }

    private void removeUnless(String name, Predicate<List<String>> isRight) throws IOException {
        Path file = directory.resolve(name);
        if (Files.exists(file) && !isRight.test(Files.readAllLines(file, StandardCharsets.ISO_8859_1))) {
            LOG.info("{} does not match the metadata log, and is written again", file);
            FileRules.deleteIfExists(file);
        }
    }
}
