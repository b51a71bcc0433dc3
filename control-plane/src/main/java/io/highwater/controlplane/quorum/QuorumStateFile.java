package io.highwater.controlplane.quorum;

import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.FileQuorumStateStore;
import org.apache.kafka.raft.QuorumStateStore;
import org.apache.kafka.raft.ReplicaKey;
import org.apache.kafka.raft.generated.QuorumStateData;
import org.apache.kafka.server.common.KRaftVersion;

/**
 * The file {@code quorum-state}, with this node's vote. Kafka's class reads it. It is not used to write, because the
 * first use of its JSON library takes a tenth of the start of a new node.
 */
public final class QuorumStateFile implements QuorumStateStore {
    private final Path file;
    private final IntPredicate hasAddress;

    /** Touches no file yet. */
    public QuorumStateFile(Path metadataLog) {
        this(metadataLog, leaderId -> true);
    }

    /** @param hasAddress whether the library knows where a stored leader is */
    QuorumStateFile(Path metadataLog, IntPredicate hasAddress) {
        this.hasAddress = hasAddress;
        this.file = metadataLog.resolve(FileQuorumStateStore.DEFAULT_FILE_NAME);
    }

    /**
     * Empty without the file, which Strimzi deletes before every start. As in Kafka, the node then begins in the epoch of
     * its last record, and has forgotten its votes in later ones. That costs nothing once the winner's first record is in
     * its log. But if it restarts in the middle of an election, it can vote twice in one epoch, or follow the leader that
     * it has voted out. Two leaders can then write different records at one offset, and committed metadata can be lost.
     * To refuse the start would not bring the vote back, and would keep every such cluster down.
     */
    @Override
    public Optional<ElectionState> readElectionState() {
        return Files.exists(file)
                ? new FileQuorumStateStore(file.toFile()).readElectionState().map(this::withoutUnreachableLeader)
                : Optional.empty();
    }

    /**
     * The library looks for a leader without an address among its bootstrap servers, and fails if the first that it asks
     * is that leader. A vote for the leader takes its place, so that no rival gets one in this epoch.
     */
    private ElectionState withoutUnreachableLeader(ElectionState state) {
        if (!state.hasLeader() || hasAddress.test(state.leaderId())) {
            return state;
        }
        ReplicaKey voted =
                state.optionalVotedKey().orElseGet(() -> ReplicaKey.of(state.leaderId(), ReplicaKey.NO_DIRECTORY_ID));
        return ElectionState.withVotedCandidate(state.epoch(), voted, Set.of());
    }

    @Override
    public void writeElectionState(ElectionState state, KRaftVersion format) {
        short version = format.quorumStateVersion();
        ByteBuffer text =
                ByteBuffer.wrap(json(state.toQuorumStateData(version), version).getBytes(StandardCharsets.UTF_8));
        Path next = next();
        try {
            try (FileChannel channel = FileChannel.open(
                    next, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
                while (text.hasRemaining()) {
                    channel.write(text);
                }
                channel.force(true);
            }
            FileRules.rename(next, file);
            DurableFiles.syncName(file);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
    }

    private static String json(QuorumStateData state, short version) {
        String common = "\"leaderId\":" + state.leaderId() + ",\"leaderEpoch\":" + state.leaderEpoch() + ",\"votedId\":"
                + state.votedId();
        if (version > 0) {
            return "{" + common + ",\"votedDirectoryId\":\"" + state.votedDirectoryId() + "\",\"data_version\":"
                    + version + "}";
        }
        String voters = state.currentVoters().stream()
                .map(voter -> "{\"voterId\":" + voter.voterId() + "}")
                .collect(Collectors.joining(",", "[", "]"));
        return "{\"clusterId\":\"\"," + common + ",\"appliedOffset\":" + state.appliedOffset() + ",\"currentVoters\":"
                + voters + ",\"data_version\":" + version + "}";
    }

    @Override
    public Path path() {
        return file;
    }

    @Override
    public void clear() {
        try {
            FileRules.deleteIfExists(file);
            FileRules.deleteIfExists(next());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + file, e);
        }
    }

    private Path next() {
        return file.resolveSibling(file.getFileName() + ".tmp");
    }
}
