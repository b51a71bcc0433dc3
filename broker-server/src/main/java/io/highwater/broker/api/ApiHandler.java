package io.highwater.broker.api;

import io.vertx.core.Future;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of one API. Called on the event loop of the connection, so it must not block. With an authorizer
 * that may wait, it is called on {@link ApiRequest#authorizerThreads}, and must return there to ask it later.
 *
 * <p>The requests of one connection come one at a time. Only Produce behind Produce comes earlier, as soon as the
 * handler is {@link ApiRequest#doneWithRecords}.
 *
 * @param <Q> the message that requests of this API carry
 */
@FunctionalInterface
public interface ApiHandler<Q extends ApiMessage> {
    /**
     * Answers one request.
     *
     * @return completes with the response, on any thread; with null if the protocol has no response (acks=0). It is
     *     fastest if it is completed already. Errors of the protocol are responses too. If the future fails, or this
     *     method throws an exception, that is logged as a bug, and the client gets UNKNOWN_SERVER_ERROR; only an {@link
     *     UnanswerableException} closes the connection
     */
    Future<@Nullable ApiMessage> handle(ApiRequest request, Q body);
}
