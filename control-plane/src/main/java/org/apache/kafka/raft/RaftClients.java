package org.apache.kafka.raft;

import io.highwater.controlplane.SteadyTime;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.internals.BlockingMessageQueue;
import org.apache.kafka.raft.internals.KRaftControlRecordStateMachine;
import org.apache.kafka.server.common.serialization.RecordSerde;

/**
 * Creates the library's client of the metadata quorum with other memory for its batches. The public constructor takes
 * 8 MiB of heap for each batch, and keeps up to five of them forever. The one with a parameter for the memory is only
 * visible in this package, as is the client's state.
 */
public final class RaftClients {
    /** The value of the public constructor. */
    private static final int FETCH_MAX_WAIT_MS = 500;

    private RaftClients() {}

    /** Whether the client asks for pre-votes, and this voter has not refused. */
    public static boolean awaitsPreVote(KafkaRaftClient<?> client, int voterId) {
        return client.quorum()
                .maybeProspectiveState()
                .filter(state -> !state.epochElection().rejectingVoters().contains(voterId))
                .isPresent();
    }

    /** The voters, from the log or else the settings. The library has no getter for them. */
    public static Set<Integer> voterIds(KafkaRaftClient<?> client) {
        try {
            Field field = KafkaRaftClient.class.getDeclaredField("partitionState");
            field.setAccessible(true);
            return ((KRaftControlRecordStateMachine) field.get(client))
                    .lastVoterSet()
                    .voterIds();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this version of Kafka's library keeps its voters elsewhere", e);
        }
    }

    /** As the public constructor of {@link KafkaRaftClient}, with {@code batches} and {@code random} in addition. */
    public static <T> KafkaRaftClient<T> create(
            OptionalInt nodeId,
            Uuid directoryId,
            RecordSerde<T> records,
            NetworkChannel channel,
            RaftLog log,
            MemoryPool batches,
            ExpirationService expiration,
            LogContext logContext,
            boolean canBecomeVoter,
            String clusterId,
            Collection<InetSocketAddress> bootstrapServers,
            Endpoints endpoints,
            SupportedVersionRange kraftVersions,
            Random random,
            QuorumConfig config) {
        return new KafkaRaftClient<>(
                nodeId,
                directoryId,
                records,
                channel,
                new BlockingMessageQueue(),
                log,
                batches,
                SteadyTime.INSTANCE,
                expiration,
                FETCH_MAX_WAIT_MS,
                canBecomeVoter,
                clusterId,
                bootstrapServers,
                endpoints,
                kraftVersions,
                logContext,
                random,
                config);
    }
}
