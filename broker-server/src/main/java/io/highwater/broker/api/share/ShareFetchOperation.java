package io.highwater.broker.api.share;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.coordinator.share.ShareSettings;
import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.ReadSequence;
import io.highwater.broker.partition.DelayedFetch;
import io.highwater.broker.partition.Isolation;
import io.highwater.coordination.delivery.AcquireRequest;
import io.highwater.coordination.delivery.AcquiredRange;
import io.highwater.storage.codec.CodecUnavailableException;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The fetching part of one ShareFetch: acquires records, or waits until there may be some and tries again. Runs on an
 * event loop; a disk worker takes over if records are not in memory.
 */
final class ShareFetchOperation {
    private static final Logger LOG = LoggerFactory.getLogger(ShareFetchOperation.class);

    private final ShareFetchServices services;
    private final ApiRequest request;
    private final AcquireRequest wanted;
    private final ShareSettings settings;
    private final List<SharePartitionRead> reads;
    private final Executor loop;
    private final int maxBytes;
    private final int minBytes;
    private final long deadlineMs;
    private final CompletableFuture<Void> done = new CompletableFuture<>();
    private long records;
    private int bytes;
    private int readsWithRecords;
    private volatile boolean mayWait = true;
    private volatile @Nullable DelayedFetch parked;

    ShareFetchOperation(
            ShareFetchServices services,
            ApiRequest request,
            ShareFetchRequestData body,
            AcquireRequest wanted,
            ShareSettings settings,
            List<SharePartitionRead> reads,
            Executor loop) {
        this.services = services;
        this.request = request;
        this.wanted = wanted;
        this.settings = settings;
        this.reads = reads;
        this.loop = loop;
        this.maxBytes =
                Math.max(0, Math.min(body.maxBytes(), services.maxBytes().getAsInt()));
        this.minBytes = Math.max(1, Math.min(body.minBytes(), Math.min(maxBytes, SharePartitionRead.MAX_BYTES)));
        this.deadlineMs = nowMs() + body.maxWaitMs();
    }

    /** Completes when the reads have their results, and never fails. */
    CompletableFuture<Void> start(boolean isUrgent) {
        if (isUrgent) {
            mayWait = false;
        }
        if (reads.isEmpty() || wanted.maxRecords() <= 0) {
            done.complete(null);
        } else {
            loop.execute(() -> turn(minBytes == 1));
        }
        return done.whenComplete((nothing, failure) -> reads.forEach(SharePartitionRead::stopAwaiting));
    }

    /** Any thread. */
    void endWait() {
        mayWait = false;
        DelayedFetch waiting = parked;
        if (waiting != null) {
            waiting.wake();
        }
    }

    /** @param mayHaveEnough false if only the log can tell whether it has the min bytes */
    private void turn(boolean mayHaveEnough) {
        if (request.client().closed().isComplete()) {
            done.complete(null);
        } else if (!mayHaveEnough && waitMs() > 0) {
            reads.forEach(SharePartitionRead::look);
            decide();
        } else {
            AbortSearches.Search search =
                    mayHaveManyAborts() ? services.searches().begin(request) : null;
            Future<Void> acquired = ReadSequence.run(
                    reads,
                    new Attempt(search),
                    search != null ? search : services.broker().disk().readers(this::isFarBehind));
            if (acquired.succeeded()) {
                decide();
            } else {
                acquired.onComplete(read -> loop.execute(this::decide));
            }
        }
    }

    private boolean mayHaveManyAborts() {
        if (settings.isolation() != Isolation.LAST_STABLE_OFFSET) {
            return false;
        }
        long left = AbortSearches.MANY_STEPS;
        for (SharePartitionRead read : reads) {
            read.look();
            left -= read.shared().partition().reads().abortSearchSteps(read.fetchOffset(), left);
        }
        return left <= 0;
    }

    private boolean isFarBehind() {
        return reads.stream().anyMatch(SharePartitionRead::isFarBehind);
    }

    /** One attempt to acquire records of each partition. */
    private final class Attempt implements ReadSequence.Reader<SharePartitionRead> {
        private final AbortSearches.@Nullable Search search;
        private boolean awaitsStore;

        /** Whether the partition that was looked at last is read. */
        private boolean isWanted;

        Attempt(AbortSearches.@Nullable Search search) {
            this.search = search;
        }

        @Override
        public @Nullable DirectoryDisk diskFor(SharePartitionRead read) {
            boolean isLate = search != null && search.isLate();
            boolean hasEnough = records >= wanted.maxRecords() || (bytes > 0 && (bytes >= maxBytes || isLate));
            isWanted = !hasEnough && read.acquired().isEmpty();
            if (!isWanted) {
                return null;
            }
            read.look();
            return search != null || read.isCold() ? read.shared().partition().disk() : null;
        }

        @Override
        public void read(SharePartitionRead read) {
            if (!isWanted) {
                return;
            }
            SecurityProtocol protocol = request.caller().securityProtocol();
            boolean plaintext = protocol == SecurityProtocol.PLAINTEXT || protocol == SecurityProtocol.SASL_PLAINTEXT;
            AcquireRequest rest = new AcquireRequest(
                    wanted.member(), (int) (wanted.maxRecords() - records), wanted.batchSize(), wanted.wholeBatches());
            try {
                read.acquire(rest, maxBytes - bytes, readsWithRecords, plaintext, awaitsStore || records > 0);
            } catch (RuntimeException e) {
                LOG.warn(
                        "[{}] share group {} cannot read",
                        read.shared().partition().topicPartition(),
                        read.id().group(),
                        e);
                read.fail(new ApiError(
                        e instanceof CodecUnavailableException
                                ? Errors.UNKNOWN_SERVER_ERROR
                                : Errors.KAFKA_STORAGE_ERROR));
            }
            records += read.acquired().stream().mapToLong(AcquiredRange::size).sum();
            bytes += read.records().sizeInBytes();
            readsWithRecords += read.acquired().isEmpty() ? 0 : 1;
            awaitsStore |= read.awaitsStore();
        }
    }

    private void decide() {
        long waitMs = waitMs();
        if (records > 0 || waitMs <= 0 || reads.stream().anyMatch(SharePartitionRead::isOutdated)) {
            done.complete(null);
        } else {
            new Wait().park(waitMs);
        }
    }

    private long waitMs() {
        return mayWait ? deadlineMs - nowMs() : 0;
    }

    private long nowMs() {
        return services.broker().clock().monotonicMs();
    }

    /** One wait: for new records in the logs, and for records that members give back. */
    private final class Wait implements Runnable {
        private final DelayedFetch delayed = new DelayedFetch(
                reads.size(), minBytes, services.broker().deadlines(), expired -> loop.execute(this::onReady));
        private volatile boolean hasOffsetChanged;

        void park(long waitMs) {
            for (SharePartitionRead read : reads) {
                if (read.waitsForLog()) {
                    delayed.watch(read.shared().partition(), read.fetchOffset(), settings.isolation(), minBytes);
                }
            }
            delayed.park(waitMs);
            parked = delayed;
            request.memory().waits(reads.size(), ShareFetchOperation.this::endWait);
            for (SharePartitionRead read : reads) {
                if (!read.hasEnded()) {
                    read.shared().watch(this, read.fetchOffset());
                    read.whenRemoteHasRecords(this);
                }
            }
            boolean awaitsStore = reads.stream().anyMatch(SharePartitionRead::awaitsStore);
            request.whenFollowed().accept(() -> {
                if (delayed.isIdle() && !awaitsStore) {
                    endWait();
                }
            });
            if (!mayWait) {
                delayed.wake();
            }
        }

        /** A share partition has news. */
        @Override
        public void run() {
            hasOffsetChanged = true;
            delayed.wake();
        }

        private void onReady() {
            parked = null;
            reads.forEach(read -> read.shared().unwatch(this));
            turn(minBytes == 1 || !hasOffsetChanged);
        }
    }
}
