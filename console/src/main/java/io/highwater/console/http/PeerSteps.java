package io.highwater.console.http;

import io.highwater.broker.observe.http.HttpPeers;
import io.highwater.console.step.StepCommand;
import io.highwater.console.step.StepState;
import io.highwater.controlplane.BrokerView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Runs a command of step mode at another broker, of any release. Any thread. */
public final class PeerSteps {
    private final HttpPeers peers;

    /** Opens no connection yet. */
    public PeerSteps(HttpPeers peers) {
        this.peers = peers;
    }

    /**
     * The response to {@link HttpPeers#stepV1}.
     *
     * @param step null if the broker has not run the command
     */
    public record ResponseV1(@Nullable StepState step) {}

    /** Each broker runs only one of the two requests. Null if it does not answer; never fails. */
    public CompletionStage<@Nullable StepState> run(BrokerView broker, StepCommand command) {
        int timeoutMs = command.timeoutMs();
        return peers.stepV1(broker, command.verb(), command.follower(), ResponseV1.class, timeoutMs)
                .thenCompose(response -> {
                    if (response != null && response.step == null) {
                        return peers.post(broker, ApiRoutes.stepAtOneBroker(command), null, StepState.class, timeoutMs);
                    }
                    return CompletableFuture.completedFuture(response == null ? null : response.step);
                });
    }
}
