package io.highwater.controlplane.quorum;

import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.access.NodeRights;
import io.highwater.controlplane.access.RefusalLines;
import io.highwater.scheduling.Clock;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why a controller that can be reached refuses this node. Any thread. */
final class RefusingControllers {
    private static final Logger LOG = LoggerFactory.getLogger(RefusingControllers.class);

    private final RefusalLines lines = new RefusalLines(Clock.SYSTEM::nanos);
    private volatile @Nullable String last;

    /** Whether this is how a controller without ACLs answers in the quorum. The protocol has no error for that. */
    static boolean mayLackAcls(AbstractResponse response) {
        return switch (response.apiKey()) {
            case VOTE, BEGIN_QUORUM_EPOCH, END_QUORUM_EPOCH, FETCH, FETCH_SNAPSHOT ->
                response.errorCounts().containsKey(Errors.UNKNOWN_SERVER_ERROR);
            default -> false;
        };
    }

    void onResponse(Node node, AbstractRequest.Builder<?> request, AbstractResponse response) {
        if (response.errorCounts().keySet().stream().anyMatch(NodeRights::isDenial)) {
            log(node, NodeRights.denialOf(request.build().data()));
        } else if (mayLackAcls(response)) {
            log(
                    node,
                    "refuses " + request.apiKey().name
                            + " with UNKNOWN_SERVER_ERROR; its log has the cause. Until it has"
                            + " loaded the ACLs, it answers so to all who are not in super.users");
        }
    }

    void onFailedLogin(Node node, AuthenticationException failure) {
        String reason = failure.getMessage()
                + (failure.getCause() == null ? "" : ": " + failure.getCause().getMessage());
        log(
                node,
                failure instanceof SslAuthenticationException
                        ? "answers, but TLS fails (" + reason
                                + "); check the key store and the trust store of the controller listener on both nodes"
                        : "refuses the login of this node (" + reason
                                + "); check sasl.mechanism.controller.protocol, and the"
                                + " user and password in the controller listener's sasl.jaas.config");
    }

    /** The newest refusal, as a sentence. */
    Optional<String> last() {
        return Optional.ofNullable(last);
    }

    private void log(Node node, String refusal) {
        String sentence = "the controller at " + Hosts.withPort(node.host(), node.port()) + " " + refusal;
        last = sentence;
        if (lines.isDue(sentence)) {
            LOG.warn("{}", sentence);
        }
    }
}
