package io.highwater.broker.boot;

import io.highwater.broker.api.RequestInterceptor;
import io.highwater.broker.partition.PartitionEvents;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.scheduling.Clock;
import org.jspecify.annotations.Nullable;

/**
 * What the program that runs a node adds to its settings.
 *
 * @param requests intercepts the requests of all listeners; null for none
 * @param sharesJvm whether the heap and the MBean server belong to others too
 * @param test null outside tests
 * @param preparation null for none
 * @param clock the time of the node and of its timers, except for those of Kafka's libraries
 */
public record NodeHost(
        @Nullable RequestInterceptor requests,
        boolean sharesJvm,
        @Nullable TestHooks test,
        @Nullable Preparation preparation,
        Clock clock) {
    static final NodeHost PLAIN = ofProcess(null, null);

    /** For the only node of a process. */
    public static NodeHost ofProcess(@Nullable RequestInterceptor requests, @Nullable Preparation preparation) {
        return new NodeHost(requests, false, null, preparation, Clock.SYSTEM);
    }

    /** For a node in the JVM of a test. */
    public static NodeHost ofTest(TestHooks hooks, @Nullable Preparation preparation) {
        return new NodeHost(hooks.requests(), true, hooks, preparation, Clock.SYSTEM);
    }

    /** The same with another clock, with which a test can skip time. */
    public NodeHost withClock(Clock other) {
        return new NodeHost(requests, sharesJvm, test, preparation, other);
    }

    /** For a node that runs only for a moment, before the real one. */
    static NodeHost passing(RequestInterceptor requests) {
        return new NodeHost(requests, true, null, null, Clock.SYSTEM);
    }

    PeerAddresses peerAddresses() {
        return test == null ? PeerAddresses.NONE : test.peerAddresses();
    }

    Authorizer authorizer() {
        return test == null ? Authorizer.ALLOWS_EVERYTHING : test.authorizer();
    }

    PartitionEvents events(PartitionEvents own) {
        return test == null ? own : test.events().apply(own);
    }

    long producerIdOffset() {
        return test == null ? 0 : test.producerIdOffset();
    }

    boolean checksEveryRead() {
        return test != null && test.checksEveryRead().getAsBoolean();
    }
}
