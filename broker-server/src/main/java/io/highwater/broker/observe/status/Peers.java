package io.highwater.broker.observe.status;

import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.controlplane.BrokerView;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The other brokers, to be asked. Any thread. */
@FunctionalInterface
public interface Peers {
    /**
     * Asks a broker.
     *
     * @param broker another than this one
     * @return its answer; null if it does not answer in time. Never fails
     */
    CompletionStage<@Nullable InspectionResponse> ask(BrokerView broker, InspectionRequest request);

    /** The same with a longer wait, and also if the broker was silent a moment ago. For when silence would mislead. */
    default CompletionStage<@Nullable InspectionResponse> askPatiently(BrokerView broker, InspectionRequest request) {
        return ask(broker, request);
    }

    /** For a broker that has just given no answer; null as long as one may still come, or if it has said that it is busy. */
    default @Nullable Silence whySilent(BrokerView broker) {
        return new Silence("no answer came", false);
    }

    /**
     * Why no answer comes.
     *
     * @param reason a clause
     * @param isTimeout whether only the long wait has run out, which overload can cause too
     */
    record Silence(String reason, boolean isTimeout) {}
}
