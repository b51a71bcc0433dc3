package org.apache.kafka.raft;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.memory.MemoryPool;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.raft.internals.BlockingMessageQueue;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.Feature;

/** Creates the library's client with a poll that never waits. The constructor for that is only visible in this package. */
public final class SteppedClients {
    private SteppedClients() {}

    /** The messages that a client has not handled yet. Each poll takes one. */
    public static final class Inbox implements RaftMessageQueue {
        private final RaftMessageQueue queue = new BlockingMessageQueue();

        @Override
        public Optional<QueueEntry> poll(long timeoutMs) {
            return queue.poll(0);
        }

        @Override
        public CompletionStage<RaftMessage> add(RaftMessage message) {
            return queue.add(message);
        }

        @Override
        public boolean isEmpty() {
            return queue.isEmpty();
        }

        @Override
        public void wakeup() {
            // No poll waits.
        }
    }

    /** A voter whose timeouts depend only on its id. */
    public static <C extends Time & ExpirationService> KafkaRaftClient<ApiMessageAndVersion> create(
            ReplicaKey voter,
            String clusterId,
            NetworkChannel channel,
            Inbox inbox,
            RaftLog log,
            MemoryPool batches,
            C clock,
            List<InetSocketAddress> bootstrapServers,
            Endpoints endpoints,
            Random random,
            QuorumConfig config) {
        random.setSeed(voter.id());
        return new KafkaRaftClient<>(
                OptionalInt.of(voter.id()),
                voter.directoryId().orElseThrow(),
                MetadataRecordSerde.INSTANCE,
                channel,
                inbox,
                log,
                batches,
                clock,
                clock,
                500,
                true,
                clusterId,
                bootstrapServers,
                endpoints,
                Feature.KRAFT_VERSION.supportedVersionRange(),
                new LogContext("[" + voter.id() + "] "),
                random,
                config);
    }
}
