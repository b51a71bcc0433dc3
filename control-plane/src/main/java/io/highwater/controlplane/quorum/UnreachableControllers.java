package io.highwater.controlplane.quorum;

import io.highwater.controlplane.Hosts;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Node;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Controllers that could not be reached at the last attempt. Logs once that a controller cannot be reached, and once
 * that it is reached again, whatever happens in between. Identifies them by address, because the id may not be known
 * yet. Any thread.
 */
final class UnreachableControllers {
    private static final Logger LOG = LoggerFactory.getLogger(UnreachableControllers.class);

    private final Set<String> addresses = ConcurrentHashMap.newKeySet();

    private final Level level;

    UnreachableControllers() {
        this(Level.WARN);
    }

    /** @param level of the line about a controller that cannot be reached */
    UnreachableControllers(Level level) {
        this.level = level;
    }

    /** It could not be reached. Returns whether that is new. */
    boolean missed(Node node) {
        boolean news = addresses.add(address(node));
        if (news) {
            LOG.atLevel(level)
                    .log("the controller at {} cannot be reached; it is called again until it can", address(node));
        }
        return news;
    }

    /** It is connected. Returns whether that is new. */
    boolean met(Node node) {
        boolean news = !addresses.isEmpty() && addresses.remove(address(node));
        if (news) {
            LOG.info("the controller at {} is reached again", address(node));
        }
        return news;
    }

    private static String address(Node node) {
        return Hosts.withPort(node.host(), node.port());
    }
}
