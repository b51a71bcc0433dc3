package io.highwater.controlplane.controller;

import io.highwater.controlplane.SteadyTime;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.controller.ControllerRequestContext;

/**
 * One request to the controller.
 *
 * @param header the request's header; the inner one if it came in an Envelope
 * @param body its body
 * @param caller the client; for an Envelope, the one that the broker names in it
 * @param authorizer decides what the caller may do
 * @param forwarded whether it came in an Envelope
 */
public record ControllerCall(
        RequestHeader header, ApiMessage body, Caller caller, Authorizer authorizer, boolean forwarded)
        implements ClientRequest {

    /** Keeps the ACLs of this moment. */
    public ControllerCall {
        authorizer = authorizer.forOneRequest();
    }

    @Override
    public ApiKeys api() {
        return header.apiKey();
    }

    @Override
    public short version() {
        return header.apiVersion();
    }

    @Override
    public String clientId() {
        String id = header.clientId();
        return id == null ? "" : id;
    }

    @Override
    public int correlationId() {
        return header.correlationId();
    }

    <T extends ApiMessage> T body(Class<T> type) {
        return type.cast(body);
    }

    /** For operations without a timeout. */
    ControllerRequestContext context() {
        return context(OptionalLong.empty());
    }

    /** For operations with a timeout from the client. */
    ControllerRequestContext context(int timeoutMs) {
        return context(ControllerRequestContext.requestTimeoutMsToDeadlineNs(SteadyTime.INSTANCE, timeoutMs));
    }

    private ControllerRequestContext context(OptionalLong deadlineNs) {
        return new ControllerRequestContext(header.data(), caller.principal(), deadlineNs);
    }

    /** The same for changes of partitions, which {@code quota} counts. */
    ControllerRequestContext context(int timeoutMs, Consumer<Integer> quota) {
        return new ControllerRequestContext(
                header.data(),
                caller.principal(),
                ControllerRequestContext.requestTimeoutMsToDeadlineNs(SteadyTime.INSTANCE, timeoutMs),
                quota);
    }
}
