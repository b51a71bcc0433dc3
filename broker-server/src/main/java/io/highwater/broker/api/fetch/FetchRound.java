package io.highwater.broker.api.fetch;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.fetch.PartitionFetch.Status;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.PartitionLookup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One read of all partitions of a fetch: the first, or the one after its wait. One thread at a time. Hot. */
final class FetchRound {
    /** With more partitions, a disk worker reads them, even if all are in memory, because it takes long. */
    private static final int READ_ON_LOOP_MAX = 10_000;

    private final FetchParams fetch;
    private final @Nullable PluginDecisions plugins;
    private final Supplier<RemoteReads> remote;
    private final boolean hasWaited;
    private final List<PartitionFetch> partitions;
    private final Set<Status> statuses = EnumSet.noneOf(Status.class);

    private int bytesRead;
    private boolean hasSearchTimedOut;

    /** Whether a disk worker has loaded the records. */
    private boolean isLoaded;

    /** Finds the partitions, and reads nothing yet. */
    FetchRound(
            FetchParams fetch,
            List<RequestedPartition> wanted,
            @Nullable PluginDecisions plugins,
            Supplier<RemoteReads> remote,
            boolean hasWaited) {
        this.fetch = fetch;
        this.plugins = plugins;
        this.remote = remote;
        this.hasWaited = hasWaited;
        this.partitions = new ArrayList<>(wanted.size());
        ApiRequest request = hasWaited && !fetch.isFollower() ? fetch.request().withNewestAcls() : fetch.request();
        for (int i = 0; i < wanted.size(); i++) {
            partitions.add(new PartitionFetch(fetch, this, i, wanted.get(i), lookUp(request, i, wanted.get(i))));
        }
    }

    /** @param isLate once it is true, the other partitions get no records */
    void read(BooleanSupplier isLate) {
        int maxBytes = fetch.maxBytes();
        for (PartitionFetch one : partitions) {
            one.read(isLate.getAsBoolean() ? 0 : Math.max(0, maxBytes - bytesRead), bytesRead == 0);
            bytesRead += one.outcome().slice().sizeBytes();
            statuses.add(one.status());
        }
        hasSearchTimedOut = isLate.getAsBoolean();
    }

    /** Brings the records into memory; for a disk worker. */
    void load() throws IOException {
        for (PartitionFetch one : partitions) {
            if (!one.outcome().slice().hot()) {
                one.outcome().slice().load();
            }
        }
        isLoaded = true;
    }

    /** Releases the records that no response has taken. */
    void release() {
        partitions.forEach(PartitionFetch::release);
    }

    List<PartitionFetch> partitions() {
        return partitions;
    }

    boolean hasWaited() {
        return hasWaited;
    }

    RemoteReads remote() {
        return remote.get();
    }

    /** See {@link ReadReplicas#choose}. */
    int preferredReplica(int position, Partition partition, long fetchOffset) {
        if (!fetch.mayReadFromFollower()) {
            return ReadReplicas.LEADER;
        }
        return plugins != null
                ? plugins.replica(position)
                : fetch.services()
                        .readReplicas()
                        .choose(fetch.request(), fetch.body().rackId(), partition, fetchOffset);
    }

    boolean mayHaveManyAborts() {
        if (fetch.isolation() != Isolation.LAST_STABLE_OFFSET) {
            return false;
        }
        long left = AbortSearches.MANY_STEPS;
        for (int i = 0; i < partitions.size() && left > 0; i++) {
            left -= partitions.get(i).abortSearchSteps(left);
        }
        return left <= 0;
    }

    /** Whether {@link #read} may take too long for an event loop. */
    boolean needsDiskWorker() {
        boolean needs = partitions.size() > READ_ON_LOOP_MAX;
        for (int i = 0; i < partitions.size() && !needs; i++) {
            needs = partitions.get(i).isCold();
        }
        return needs;
    }

    /** Whether an event loop can send the records without waiting for the disk. */
    boolean isInMemory() {
        try {
            for (int i = 0; i < partitions.size() && !isLoaded; i++) {
                if (!partitions.get(i).outcome().slice().hot()) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            return true; // mapping the slice for the response fails in the same way, and is handled there
        }
    }

    boolean awaitsStore() {
        return statuses.contains(Status.AWAITS_STORE);
    }

    /** Fewer are not worth a response. */
    int minBytes() {
        int wanted = fetch.body().minBytes();
        return Math.min(awaitsStore() ? Math.max(1, wanted) : wanted, fetch.maxBytes());
    }

    FetchDecision.Facts facts(boolean hasSkipped) {
        return new FetchDecision.Facts(
                hasWaited,
                fetch.isFollower(),
                fetch.body().maxWaitMs(),
                minBytes(),
                bytesRead,
                statuses,
                hasSkipped,
                hasSearchTimedOut);
    }

    /** If a consumer may not read a topic, that is decided and logged once for all its partitions. */
    private PartitionLookup lookUp(ApiRequest request, int position, RequestedPartition one) {
        PartitionLookup found = fetch.services().partitions().lookup(one.topic(), one.topicId(), one.index());
        if (fetch.isFollower()) {
            return found;
        }
        if (plugins != null) {
            return plugins.visible(position, found);
        }
        PartitionFetch previous = position == 0 ? null : partitions.get(position - 1);
        return previous != null && FetchAccess.isDenied(previous.lookup()) && one.isOfTopicOf(previous.wanted())
                ? previous.lookup()
                : FetchAccess.visible(found, one, request, fetch.services().image());
    }
}
