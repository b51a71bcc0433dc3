package io.highwater.broker.observe.http;

import io.vertx.core.http.HttpServerRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses requests that another broker has meant for a different node. An address may lead to the wrong one: a loopback
 * address leads every machine to itself. Event loops.
 */
public final class WrongNode implements HttpRoutes {
    /** Names the node that a request is for. */
    public static final String HEADER = "Highwater-Node";

    private static final String OWN_NAME_FOLLOWS = "this is node ";
    private static final int MISDIRECTED = 421;

    private final String own;

    /** Refuses everything that is not for this node. */
    public WrongNode(String clusterId, int nodeId) {
        this.own = name(clusterId, nodeId);
    }

    public static String name(String clusterId, int nodeId) {
        return clusterId + "/" + nodeId;
    }

    /** The name of the node that has refused a request with this error; null for another error. */
    public static @Nullable String nameIn(String error) {
        int end = error.indexOf(", not ");
        return error.startsWith(OWN_NAME_FOLLOWS) && end > 0 ? error.substring(OWN_NAME_FOLLOWS.length(), end) : null;
    }

    @Override
    public List<Route> routes() {
        return List.of();
    }

    @Override
    public void checkAddressee(HttpServerRequest request) throws BadRequestException {
        String meant = request.getHeader(HEADER);
        if (meant != null && !meant.equals(own)) {
            throw new BadRequestException(MISDIRECTED, OWN_NAME_FOLLOWS + own + ", not " + meant);
        }
    }
}
