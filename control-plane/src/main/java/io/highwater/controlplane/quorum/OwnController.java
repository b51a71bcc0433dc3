package io.highwater.controlplane.quorum;

import java.net.InetSocketAddress;
import java.util.Map;
import org.apache.kafka.common.Node;

/**
 * The address at which a node calls its own controller. A fixed voter has two, that of {@code controller.quorum.voters}
 * and the advertised one, and settings are in use in which only one of them works. They take turns until one has
 * answered. Any thread.
 */
final class OwnController {
    private Node chosen;
    private Node other;

    OwnController(Node advertised, Map<Integer, InetSocketAddress> fixedVoters) {
        InetSocketAddress fixed = fixedVoters.get(advertised.id());
        Node listed = fixed == null ? advertised : new Node(advertised.id(), fixed.getHostString(), fixed.getPort());
        // No other voter depends on the entry of a single one, so it may be wrong, or missing in the certificate.
        boolean isAlone = fixedVoters.size() == 1;
        chosen = isAlone ? advertised : listed;
        other = isAlone ? listed : advertised;
    }

    synchronized Node address() {
        return chosen;
    }

    /** A call of any controller has ended. */
    synchronized void onCalled(Node node, boolean hasAnswered) {
        if (node.equals(chosen)) {
            chosen = hasAnswered ? node : other;
            other = node;
        }
    }
}
