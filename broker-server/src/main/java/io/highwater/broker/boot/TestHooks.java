package io.highwater.broker.boot;

import io.highwater.broker.api.RequestInterceptor;
import io.highwater.broker.partition.PartitionEvents;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.access.Authorizer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets a test intervene in a node that runs in its JVM.
 *
 * @param requests intercepts the requests of all listeners; null for none
 * @param peerAddresses changes the addresses of other nodes
 * @param authorizer decides what clients may do
 * @param events wraps the receiver of partition events
 * @param producerIdOffset added to each producer id that the node assigns
 * @param checksEveryRead whether fetches check also new records for damage, and at any rate
 */
public record TestHooks(
        @Nullable RequestInterceptor requests,
        PeerAddresses peerAddresses,
        Authorizer authorizer,
        UnaryOperator<PartitionEvents> events,
        long producerIdOffset,
        BooleanSupplier checksEveryRead) {
    /** Changes nothing. */
    public static final TestHooks NONE =
            new TestHooks(null, PeerAddresses.NONE, Authorizer.ALLOWS_EVERYTHING, UnaryOperator.identity(), 0);

    /** With the usual checks of reads. */
    public TestHooks(
            @Nullable RequestInterceptor requests,
            PeerAddresses peerAddresses,
            Authorizer authorizer,
            UnaryOperator<PartitionEvents> events,
            long producerIdOffset) {
        this(requests, peerAddresses, authorizer, events, producerIdOffset, () -> false);
    }
}
