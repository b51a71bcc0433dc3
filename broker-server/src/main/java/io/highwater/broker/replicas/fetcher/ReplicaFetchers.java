package io.highwater.broker.replicas.fetcher;

import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.quota.ReplicationThrottle;
import io.highwater.broker.metrics.FetcherMetrics.Fetcher;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleListener;
import io.highwater.broker.partition.RoleView;
import io.highwater.broker.peer.PeerConnector;
import io.highwater.controlplane.ClusterImage;
import io.highwater.scheduling.Clock;
import io.netty.channel.EventLoop;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.VertxInternal;
import io.vertx.core.net.NetClient;
import io.vertx.core.net.NetClientOptions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * Assigns each follower to one of the {@code num.replica.fetchers} fetchers of its leader. A fetcher exists as long as
 * it has partitions. Any thread.
 */
public final class ReplicaFetchers implements RoleListener, AutoCloseable {
    private final VertxInternal vertx;

    private final PeerSettings settings;
    private final Supplier<ClusterImage> image;
    private final LongSupplier brokerEpoch;
    private final ReplicationThrottle throttle;
    private final PeerConnector peers;
    private final MemoryPool memory;
    private final Clock clock;
    private final NetClient client;

    /** Changed under the lock of this object, but also read without it. */
    private final Map<FetcherId, FetcherEntry> fetchers = new ConcurrentHashMap<>();

    private final Map<Partition, FetcherId> assigned = new HashMap<>();
    private int fetchersPerLeader;
    private boolean closed;

    /** Identifies one of the fetchers of a leader. */
    private record FetcherId(int leaderId, int number) {}

    private static final class FetcherEntry {
        final ReplicaFetcher fetcher;
        int partitions;

        FetcherEntry(ReplicaFetcher fetcher) {
            this.fetcher = fetcher;
        }
    }

    /**
     * Creates no fetchers yet.
     *
     * @param vertx provides the event loops of the fetchers
     * @param image the latest metadata
     * @param brokerEpoch the epoch of this broker's registration, -1 before it
     * @param throttle limits the bytes that followers fetch
     */
    public ReplicaFetchers(
            Vertx vertx,
            LiveConfig config,
            Supplier<ClusterImage> image,
            LongSupplier brokerEpoch,
            ReplicationThrottle throttle,
            PeerConnector peers,
            MemoryPool memory,
            Clock clock) {
        this.vertx = (VertxInternal) vertx;

        this.settings = PeerSettings.of(config.current());
        this.image = image;
        this.brokerEpoch = brokerEpoch;
        this.throttle = throttle;
        this.peers = peers;
        this.memory = memory;
        this.clock = clock;
        this.client = vertx.createNetClient(sockets(settings));
        this.fetchersPerLeader = config.current().getInt("num.replica.fetchers");
        config.onChange(now -> resize(now.getInt("num.replica.fetchers")));
    }

    private synchronized void resize(int count) {
        if (count != fetchersPerLeader) {
            fetchersPerLeader = count;
            Map.copyOf(assigned).forEach((partition, id) -> {
                if (id.number() != fetcherNumber(partition.topicPartition())) {
                    // The next fetcher knows nothing of a flush or a truncation that is under way.
                    leave(id, partition).onComplete(left -> onRoleChanged(partition));
                }
            });
        }
    }

    /** The options of connections to leaders. */
    static NetClientOptions sockets(PeerSettings settings) {
        NetClientOptions options = new NetClientOptions().setTcpNoDelay(true).setTcpKeepAlive(true);
        if (settings.receiveBufferBytes() > 0) {
            options.setReceiveBufferSize(settings.receiveBufferBytes());
        }
        return options;
    }

    @Override
    public synchronized void onRoleChanged(Partition partition) {
        RoleView role = partition.role();
        FetcherId before = assigned.get(partition);
        FetcherId now = closed || role.leading() || role.leaderId() < 0
                ? null
                : new FetcherId(role.leaderId(), fetcherNumber(partition.topicPartition()));
        if (before != null && !before.equals(now)) {
            var unused = leave(before, partition);
        }
        if (now != null) {
            boolean moved = !now.equals(before);
            FetcherEntry entry = fetchers.computeIfAbsent(now, id -> new FetcherEntry(fetcher(id)));
            if (moved) {
                assigned.put(partition, now);
                entry.partitions++;
            }
            entry.fetcher.follow(partition);
        }
    }

    private Future<Void> leave(FetcherId id, Partition partition) {
        assigned.remove(partition);
        FetcherEntry entry = Objects.requireNonNull(fetchers.get(id));
        Future<Void> left = entry.fetcher.leave(partition);
        if (--entry.partitions == 0) {
            fetchers.remove(id);
            entry.fetcher.close();
        }
        return left;
    }

    /** Uses the same formula as Kafka. */
    private int fetcherNumber(TopicPartition partition) {
        int hash = 31 * partition.topic().hashCode() + partition.partition();
        return Utils.abs(hash) % fetchersPerLeader;
    }

    private ReplicaFetcher fetcher(FetcherId id) {
        EventLoop loop = vertx.nettyEventLoopGroup().next();
        Context context = vertx.contextBuilder().withEventLoop(loop).build();
        LeaderConnector.ClusterMetadata metadata = new LeaderConnector.ClusterMetadata(
                () -> image.get().finalizedFeature("metadata.version"), brokerEpoch);
        LeaderConnector connector = new LeaderConnector(
                id.leaderId(), id.number(), context, loop, client, peers, metadata, settings, clock);
        return new ReplicaFetcher(connector, settings, throttle, memory, clock);
    }

    /**
     * The leaders from which a fetcher gets nothing: no byte for 1.5 s after a response was due, or a connection that
     * broke or could not be made. A leader stays in the set until a whole fetch response without a top-level error has
     * come, or no partition is fetched from it. A new connection is not enough, because a link may lose only large
     * packets. Any thread; never waits.
     */
    public Set<Integer> unreachableLeaders() {
        return fetchers.entrySet().stream()
                .filter(entry -> entry.getValue().fetcher.isLeaderUnreachable())
                .map(entry -> entry.getKey().leaderId())
                .collect(Collectors.toUnmodifiableSet());
    }

    /** The current fetchers. Any thread. */
    public synchronized List<Fetcher> sample() {
        List<Fetcher> samples = new ArrayList<>();
        fetchers.forEach((id, entry) ->
                samples.add(new Fetcher(id.leaderId(), id.number(), entry.fetcher.requests(), entry.fetcher.bytes())));
        return samples;
    }

    /** Closes all connections and ignores pending responses. */
    @Override
    public synchronized void close() {
        closed = true;
        assigned.clear();
        fetchers.values().forEach(entry -> entry.fetcher.close());
        fetchers.clear();
        var unused = client.close();
    }
}
