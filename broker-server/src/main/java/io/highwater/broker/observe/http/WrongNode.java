package io.highwater.broker.observe.http;

import io.vertx.core.http.HttpServerRequest;

/**
 * Refuses requests that another broker has meant for a different node. An address may lead to the wrong one: a loopback
 * address leads every machine to itself. Event loops.
 */
public final class WrongNode implements HttpRoutes {
    /** Names the node that a request is for. */
    static final String HEADER = "Highwater-Node";

    private static final int MISDIRECTED = 421;

    private final String own;

    /** Refuses everything that is not for this node. */
    public WrongNode(String clusterId, int nodeId) {
        this.own = name(clusterId, nodeId);
    }

    static String name(String clusterId, int nodeId) {
        return clusterId + "/" + nodeId;
    }

    @Override
    public boolean take(HttpServerRequest request) {
        String meant = request.getHeader(HEADER);
        if (meant == null || meant.equals(own)) {
            return false;
        }
        Answers.error(request, MISDIRECTED, "this is node " + own + ", not " + meant);
        return true;
    }
}
