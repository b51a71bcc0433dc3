package io.highwater.broker.net;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.Client;
import io.highwater.wire.frame.Request;
import org.apache.kafka.common.protocol.ApiKeys;

/** Whether the other end of a connection is a node, whose requests have memory of their own. Hot. */
enum PeerKind {
    /** Has not logged in, or uses a listener that nodes do not use. */
    CLIENT,

    /** May be a node. The first fetch of a follower looks like that of a consumer until it is decoded. */
    UNKNOWN,

    /** May be a node, but has fetched as a consumer. */
    CONSUMER,

    /** A request has shown that it is a node. */
    NODE;

    static PeerKind of(Client client) {
        return client.privileged() ? UNKNOWN : CLIENT;
    }

    /** Whether a request that is not decoded yet counts as that of a node. */
    boolean seemsNode(int apiKey) {
        return switch (this) {
            case CLIENT -> false;
            case UNKNOWN -> apiKey == ApiKeys.FETCH.id || isClusterAction(apiKey);
            case CONSUMER -> isClusterAction(apiKey);
            case NODE -> true;
        };
    }

    /** What is known after this request. An authorizer that may wait is not asked here; the handler asks it. */
    PeerKind after(Request decoded, Client client) {
        if (this == CLIENT || this == NODE) {
            return this;
        }
        ApiRequest request = new ApiRequest(decoded.api(), decoded.header(), decoded.body(), 0, client, 0, () -> {});
        if (request.isBetweenNodes() && (request.authorizer().mayWait() || request.mayActAsNode())) {
            return NODE;
        }
        return decoded.api() == ApiKeys.FETCH ? CONSUMER : this;
    }

    private static boolean isClusterAction(int apiKey) {
        return ApiKeys.hasId(apiKey) && ApiKeys.forId(apiKey).clusterAction;
    }
}
