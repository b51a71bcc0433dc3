package io.highwater.controlplane.controller;

import io.highwater.controlplane.controller.MetadataWeights.Kind;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.loader.LoaderManifest;
import org.apache.kafka.image.publisher.MetadataPublisher;

/**
 * Limits the heap that clients fill with settings, ACLs, quotas, users and tokens. Every node keeps all of them, and would
 * not start again if they were too many. Each kind has its own room; what exists is never refused. Any thread.
 */
final class MetadataRoom implements MetadataPublisher {
    private static final int PART_OF_HEAP = 8;

    /** The controller compares each filter of a deletion with each ACL, and does nothing else meanwhile. */
    private static final long MAX_ACL_COMPARISONS = 20_000_000;

    private final long maxBytes;
    private final Map<Kind, Long> reserved = new EnumMap<>(Kind.class);
    private final LongSupplier highWatermark;

    /** Answered, but maybe not in the image yet; oldest first. */
    private final Queue<Answered> unpublished = new ArrayDeque<>();

    private Map<Kind, Long> used = Map.of();
    private volatile MetadataImage image = MetadataImage.EMPTY;

    private record Answered(long endOffset, Map<Kind, Long> added) {}

    /** @param highWatermark of the metadata log */
    MetadataRoom(long heapBytes, LongSupplier highWatermark) {
        this.highWatermark = highWatermark;
        this.maxBytes = heapBytes / PART_OF_HEAP;
    }

    @Override
    public String name() {
        return "MetadataRoom";
    }

    @Override
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage next, LoaderManifest manifest) {
        if (MetadataWeights.changes(delta)) {
            Map<Kind, Long> weights = MetadataWeights.of(next);
            synchronized (this) {
                used = weights;
            }
        }
        image = next;
        releasePublished();
    }

    @Override
    public void close() {}

    /** @throws PolicyViolationException if there is no room for what the request adds */
    CompletionStage<? extends ApiMessage> admit(ControllerCall call, ControllerApi api) {
        if (call.body() instanceof DeleteAclsRequestData delete) {
            refuseLongSearch(delete.filters().size(), image.acls().acls().size());
        }
        Map<Kind, Long> added = MetadataWeights.addedBy(call.body(), image);
        if (added.isEmpty()) {
            return api.answer(call);
        }
        reserve(added);
        try {
            return api.answer(call).whenComplete((answer, failure) -> onAnswered(added));
        } catch (RuntimeException | Error e) {
            release(added);
            throw e;
        }
    }

    private static void refuseLongSearch(long filters, long acls) {
        if (filters > 1 && filters * acls > MAX_ACL_COMPARISONS) {
            throw new PolicyViolationException(filters + " filters on " + acls + " ACLs are over " + MAX_ACL_COMPARISONS
                    + " comparisons; send fewer filters at once");
        }
    }

    private synchronized void reserve(Map<Kind, Long> added) {
        added.forEach((kind, bytes) -> {
            if (used.getOrDefault(kind, 0L) + reserved.getOrDefault(kind, 0L) + bytes > maxBytes) {
                throw new PolicyViolationException("the " + kind.inWords() + " would take over " + (maxBytes >> 20)
                        + " MiB of heap, an eighth of the controller's; delete some, or give all nodes more heap");
            }
        });
        added.forEach((kind, bytes) -> reserved.merge(kind, bytes, Long::sum));
    }

    /** Images can be far behind the controller, so the room stays reserved until one counts it. */
    private synchronized void onAnswered(Map<Kind, Long> added) {
        unpublished.add(new Answered(highWatermark.getAsLong(), added));
        releasePublished();
    }

    private synchronized void releasePublished() {
        while (!unpublished.isEmpty() && unpublished.element().endOffset() <= image.offset() + 1) {
            release(unpublished.remove().added());
        }
    }

    private synchronized void release(Map<Kind, Long> added) {
        added.forEach((kind, bytes) -> reserved.merge(kind, -bytes, Long::sum));
    }
}
