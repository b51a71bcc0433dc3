package io.highwater.broker.api.fetch;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.fetch.PartitionFetch.Status;
import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.disk.ReadSequence;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.PartitionLookup;
import io.highwater.storage.segment.LogSlice;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One read of all partitions of a fetch: the first, or the one after its wait. One thread at a time. Hot. */
final class FetchRound implements ReadSequence.Reader<PartitionFetch> {
    /** With more partitions, a disk worker reads them, even if all are in memory, because it takes long. */
    private static final int READ_ON_LOOP_MAX = 10_000;

    private final FetchParams fetch;
    private final @Nullable PluginDecisions plugins;
    private final Supplier<RemoteReads> remote;
    private final boolean hasWaited;
    private final List<PartitionFetch> partitions;
    private final Set<Status> statuses = EnumSet.noneOf(Status.class);

    private int bytesRead;
    private int heldSlices;
    private boolean hasSearchTimedOut;

    /** Null unless it may have to look at many aborted transactions. */
    private AbortSearches.@Nullable Search search;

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

    /** Reads all partitions, and leaves their records in memory. See {@link ReadSequence#run} for the threads. */
    Future<Void> readAll() {
        DiskWorkers disk = fetch.services().disk();
        if (mayHaveManyAborts()) {
            search = fetch.services().searches().begin(fetch.request());
        }
        ReadSequence.Workers workers = search != null ? search : disk.readers(this::isFarBehind);
        return partitions.size() > READ_ON_LOOP_MAX
                ? disk.submit(() -> ReadSequence.run(partitions, this, workers)).compose(read -> read)
                : ReadSequence.run(partitions, this, workers);
    }

    @Override
    public @Nullable DirectoryDisk diskFor(PartitionFetch one) {
        Partition partition = one.lookup().partition();
        if (partition == null || (!mayExceedLimit() && bytesLeft() == 0)) {
            return null;
        }
        return one.isCold() || (search != null && one.abortSearchSteps(1) > 0) ? partition.disk() : null;
    }

    @Override
    public void read(PartitionFetch one) {
        one.read(bytesLeft(), mayExceedLimit());
        bytesRead += one.outcome().slice().sizeBytes();
        statuses.add(one.status());
    }

    /** See {@link LogSlice#holdForResponse}. A follower always gets one partition, because writes wait for it. */
    boolean hold(LogSlice slice) {
        boolean isGranted = slice.holdForResponse(fetch.isFollower() && heldSlices == 0 ? LogSlice.ALWAYS : heldSlices);
        heldSlices++;
        return isGranted;
    }

    /** If not, the remaining partitions get their turn in the next fetch. */
    boolean hasRoom() {
        return !statuses.contains(Status.NO_ROOM);
    }

    private boolean mayExceedLimit() {
        return bytesRead == 0 && hasRoom();
    }

    private boolean isFarBehind() {
        return partitions.stream().anyMatch(PartitionFetch::isFarBehind);
    }

    private int bytesLeft() {
        hasSearchTimedOut |= search != null && search.isLate();
        return hasSearchTimedOut || !hasRoom() ? 0 : Math.max(0, fetch.maxBytes() - bytesRead);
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

    private boolean mayHaveManyAborts() {
        if (fetch.isolation() != Isolation.LAST_STABLE_OFFSET) {
            return false;
        }
        long left = AbortSearches.MANY_STEPS;
        for (int i = 0; i < partitions.size() && left > 0; i++) {
            left -= partitions.get(i).abortSearchSteps(left);
        }
        return left <= 0;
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
