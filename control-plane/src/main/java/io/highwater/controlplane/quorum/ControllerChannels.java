package io.highwater.controlplane.quorum;

import io.highwater.controlplane.quorum.NodeLink.Requests;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;

/**
 * The connections to the active controller, one for each purpose, so that no request waits for one of another kind.
 *
 * @param lifecycle for registration and heartbeats
 * @param isr for changes of in-sync replicas
 * @param ask for other requests of this node
 * @param forward for clients' requests
 */
public record ControllerChannels(
        ControllerChannel lifecycle, ControllerChannel isr, ControllerChannel ask, ControllerChannel forward)
        implements AutoCloseable {
    /** Forwarded requests are answered in order; at most this many may be unanswered. */
    private static final int FORWARDED_IN_FLIGHT = 32;

    /** Creates them. They connect when they are used. */
    public static ControllerChannels of(
            NodeClients clients, QuorumNode quorum, StaticConfig config, ControlExecutor executor) {
        ControllerChannel.Target known = new ControllerChannel.Target() {
            @Override
            public Optional<Node> get() {
                return quorum.leaderNode();
            }

            @Override
            public void onCalled(Node controller, boolean hasAnswered) {
                quorum.onCalled(controller, hasAnswered);
            }
        };
        // A broker whose disk hangs gives up its work with heartbeats and directory assignments.
        Supplier<ControllerSearch> searched = () -> new ControllerSearch(
                quorum.nodeId(), known, quorum::isStuck, clients.inquiry().others());
        return new ControllerChannels(
                // A heartbeat that is not answered is sent again while the session lasts.
                new ControllerChannel(
                        clients.client("lifecycle", Requests.REPEATABLE, 1, config.heartbeatTimeoutMs()),
                        searched.get(),
                        executor),
                new ControllerChannel(
                        clients.client("isr", Requests.REPEATABLE, 1, config.requestTimeoutMs()), known, executor),
                new ControllerChannel(
                        clients.client("ask", Requests.REPEATABLE, 1, config.requestTimeoutMs()),
                        searched.get(),
                        executor),
                new ControllerChannel(
                        clients.client(
                                "forward", Requests.UNREPEATABLE, FORWARDED_IN_FLIGHT, config.requestTimeoutMs()),
                        known,
                        executor));
    }

    /** See {@link ControllerChannel#controllerMayHaveChanged}. */
    public void controllerMayHaveChanged() {
        lifecycle.controllerMayHaveChanged();
        isr.controllerMayHaveChanged();
        ask.controllerMayHaveChanged();
        forward.controllerMayHaveChanged();
    }

    @Override
    public void close() {
        lifecycle.close();
        isr.close();
        ask.close();
        forward.close();
    }
}
