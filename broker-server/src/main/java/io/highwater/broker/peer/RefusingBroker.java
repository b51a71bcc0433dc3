package io.highwater.broker.peer;

import io.highwater.broker.metrics.ResponseErrors;
import io.highwater.controlplane.access.NodeRights;
import io.highwater.controlplane.access.RefusalLines;
import org.apache.kafka.common.protocol.ApiMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why another broker refuses this one, whatever the sender of the request then does. Any thread. */
record RefusingBroker(int id, RefusalLines lines) {
    private static final Logger LOG = LoggerFactory.getLogger(RefusingBroker.class);

    void onResponse(ApiMessage request, ApiMessage response) {
        if (ResponseErrors.hasAny(response, NodeRights::isDenial)) {
            log(NodeRights.denialOf(request));
        }
    }

    /** The TLS handshake or the login has failed. */
    void onInsecure(String reason) {
        log("answers, but this broker gets no secure connection: " + reason);
    }

    private void log(String refusal) {
        if (lines.isDue(id, refusal)) {
            LOG.warn("broker {} {}", id, refusal);
        }
    }
}
