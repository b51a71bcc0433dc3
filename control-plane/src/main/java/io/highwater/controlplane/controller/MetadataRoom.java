package io.highwater.controlplane.controller;

import io.highwater.controlplane.MetadataMemory;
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
import org.apache.kafka.image.loader.LoaderManifestType;
import org.apache.kafka.image.publisher.MetadataPublisher;

/**
 * Limits the heap that clients fill with settings, ACLs, quotas, users and tokens. Every node keeps all of them, and would
 * not start again if they were too many. What exists is never refused. Any thread.
 */
final class MetadataRoom implements MetadataPublisher {
    /** One kind may have all the room. Then each other kind still has this part of it. */
    private static final int GUARANTEED_PART = 4;

    /** The controller compares each filter of a deletion with each ACL, and does nothing else meanwhile. */
    private static final long MAX_ACL_COMPARISONS = 20_000_000;

    private final MetadataMemory memory;
    private final Map<Kind, Long> reserved = new EnumMap<>(Kind.class);
    private final LongSupplier highWatermark;

    /** Answered, but maybe not in the image yet; oldest first. */
    private final Queue<Answered> unpublished = new ArrayDeque<>();

    private Map<Kind, Long> used = Map.of();
    private volatile MetadataImage image = MetadataImage.EMPTY;

    private record Answered(long endOffset, Map<Kind, Long> added) {}

    /** @param highWatermark of the metadata log */
    MetadataRoom(MetadataMemory memory, LongSupplier highWatermark) {
        this.highWatermark = highWatermark;
        this.memory = memory;
    }

    @Override
    public String name() {
        return "MetadataRoom";
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // equality would compare all metadata
    public void onMetadataUpdate(MetadataDelta delta, MetadataImage next, LoaderManifest manifest) {
        if (MetadataWeights.changes(delta)) {
            // The delta of a snapshot does not name all that it removes.
            Map<Kind, Long> weights = manifest.type() == LoaderManifestType.SNAPSHOT || delta.image() != image
                    ? MetadataWeights.of(next)
                    : MetadataWeights.after(used, delta, next);
            synchronized (this) {
                used = weights;
            }
            memory.onUse().accept(sum(weights));
        }
        image = next;
        releasePublished();
    }

    @Override
    public void close() {}

    /** @throws PolicyViolationException if there is no room for what the request adds */
    CompletionStage<? extends ApiMessage> admit(ControllerCall call, ControllerApi api) {
        BoundedWrites.checkCount(call.body());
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
        long maxBytes = memory.maxBytes();
        boolean allFit = sum(used) + sum(reserved) + sum(added) <= maxBytes;
        added.forEach((kind, bytes) -> {
            long ofKind = used.getOrDefault(kind, 0L) + reserved.getOrDefault(kind, 0L) + bytes;
            if (!allFit && ofKind > maxBytes / GUARANTEED_PART) {
                throw new PolicyViolationException(
                        "there is no room for more " + kind.inWords() + ": the controller's metadata would take over "
                                + (maxBytes >> 20) + " MiB of heap; delete some, or give all nodes more heap");
            }
        });
        added.forEach((kind, bytes) -> reserved.merge(kind, bytes, Long::sum));
    }

    private static long sum(Map<Kind, Long> bytes) {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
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
