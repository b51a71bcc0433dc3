package io.highwater.broker.boot;

import io.highwater.broker.api.RequestInterceptor;
import io.highwater.broker.api.configs.Kafka3Topics;
import io.highwater.broker.partition.PartitionEvents;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.access.Authorizer;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets a test intervene in a node that runs in its JVM. Normal nodes use {@link #NONE}, which costs nothing.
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

    /** For a normal node that stands in for a broker of Kafka 3: only takes that version's settings of topics. */
    public static final TestHooks KAFKA_3_TOPICS = new TestHooks(
            (request, loop, onward) -> Kafka3Topics.answer(request.body(), onward),
            NONE.peerAddresses,
            NONE.authorizer,
            NONE.events,
            0);

    /** With the usual checks of reads. */
    public TestHooks(
            @Nullable RequestInterceptor requests,
            PeerAddresses peerAddresses,
            Authorizer authorizer,
            UnaryOperator<PartitionEvents> events,
            long producerIdOffset) {
        this(requests, peerAddresses, authorizer, events, producerIdOffset, () -> false);
    }

    /** Whether the node shares its JVM with a test, and so does not own the heap and the MBean server. */
    boolean areOfTest() {
        return !equals(NONE) && !equals(KAFKA_3_TOPICS);
    }
}
