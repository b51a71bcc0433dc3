package io.highwater.controlplane;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The registration of this broker with the controller, from the start to the shutdown. All methods may be called from
 * any thread and return at once. Stages complete on the thread of the control plane, so callbacks must be short.
 */
public interface BrokerLifecycle {
    /** The state of the broker, with the codes of Kafka's {@code BrokerState} metric. */
    enum State {
        /** Nothing is running yet. */
        NOT_RUNNING(0),
        /** Registering, or registered and catching up with the metadata log. */
        STARTING(1),
        /** Caught up; the broker is loading its logs. */
        RECOVERY(2),
        /** Unfenced: serves clients. */
        RUNNING(3),
        /** Has asked the controller to move its leaderships away. */
        PENDING_CONTROLLED_SHUTDOWN(6),
        /** The end. */
        SHUTTING_DOWN(7);

        private final int code;

        State(int code) {
            this.code = code;
        }

        /** The number that the {@code BrokerState} metric shows. */
        public int code() {
            return code;
        }
    }

    /**
     * Registers this broker and keeps its session alive from now on. To be called once, when the ports of the listeners
     * are known.
     *
     * @param previousBrokerEpoch the epoch that the clean-shutdown marker holds, or -1
     * @return the new broker epoch; fails with {@link ControlPlaneException} when the registration is refused for good
     *     or no controller answers within {@code initial.broker.registration.timeout.ms}
     */
    CompletionStage<Long> register(long previousBrokerEpoch);

    /** Completes when this node's metadata contain its own registration. Logs may be loaded from then on. */
    CompletionStage<Void> caughtUp();

    /**
     * Tells the controller that this broker can serve.
     *
     * @return completes when it is unfenced, and this node's metadata say so
     */
    CompletionStage<Void> readyToUnfence();

    /**
     * Asks the controller to move this broker's leaderships away.
     *
     * @param noticeMs for at least this time after the move, clients still find this broker in the metadata
     * @return completes when the controller has done so, or at once if the broker never registered. The caller must
     *     limit the wait.
     */
    CompletionStage<Void> beginControlledShutdown(long noticeMs);

    /** The epoch of this registration, or -1 before it. */
    long brokerEpoch();

    /** Where the broker stands. */
    State state();

    /**
     * Whether this broker is fenced or no longer registered, according to the last heartbeat; true before the first.
     */
    boolean fenced();

    /**
     * Asks the controller to fence this broker although it runs, or to unfence it again. While it is fenced, other
     * brokers lead its partitions, and commits do not wait for its replicas. Has no effect before the broker is
     * unfenced for the first time.
     */
    void wantFence(boolean wanted);

    /**
     * Sends a heartbeat now.
     *
     * @return completes when the controller has accepted one that was sent after this call, and never if none is
     */
    CompletionStage<Void> renewSession();

    /**
     * Adds a tagged field to each heartbeat from now on, in place of the last with its tag. If it differs, a heartbeat is
     * sent at once.
     */
    void attach(RawTaggedField field);

    /** The tagged fields of the response to the last heartbeat; none if the next response is overdue. */
    List<RawTaggedField> received();

    /**
     * Reports a failed log directory with each heartbeat from now on; the controller moves leaderships off it.
     *
     * @param timeoutMs {@code log.dir.failure.timeout.ms}: if no controller has answered by then, {@link FatalFaults}
     *     is called, because clients would wait for leaders that cannot serve
     */
    void directoryFailed(Uuid directoryId, long timeoutMs);

    /**
     * Sets the log directories that accept no new replicas. The next heartbeat contains them.
     */
    void cordon(Set<Uuid> directoryIds);
}
