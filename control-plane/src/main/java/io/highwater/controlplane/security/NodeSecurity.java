package io.highwater.controlplane.security;

import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Credentials;
import io.highwater.controlplane.access.SecurityMetadata;
import io.highwater.controlplane.quorum.Faults;
import io.highwater.controlplane.quorum.StaticConfig;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Reconfigurable;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.jspecify.annotations.Nullable;

/** Who may log in at a node, and what they may do there. */
public final class NodeSecurity implements AutoCloseable {
    private final MetadataCredentials credentials;
    private final @Nullable Authorization authorization;
    private final Authorizer authorizer;

    /**
     * Creates the authorizer.
     *
     * @param ifNoneIsConfigured decides if there is no {@code authorizer.class.name}
     */
    public NodeSecurity(
            NodeSettings settings,
            NodeIdentity identity,
            StaticConfig config,
            Metrics metrics,
            Authorizer ifNoneIsConfigured) {
        credentials = new MetadataCredentials(config);

        authorization = Authorization.of(settings, identity, config, metrics);
        authorizer = authorization == null ? ifNoneIsConfigured : authorization.decisions();
    }

    /** Decides what clients may do. */
    public Authorizer authorizer() {
        return authorizer;
    }

    /** The authorizer, if it wants dynamic settings. */
    public List<Reconfigurable> reconfigurablePlugins() {
        return authorization != null && authorization.acls() instanceof Reconfigurable plugin
                ? List.of(plugin)
                : List.of();
    }

    /** What clients can log in with. */
    public Credentials credentials() {
        return credentials.caches();
    }

    /** Answers requests about all this. */
    public SecurityMetadata metadata() {
        return new SecurityAnswers(credentials, authorization);
    }

    /** They must come before the publisher that opens the listeners for clients. */
    public List<MetadataPublisher> publishers(int nodeId, Faults faults) {
        List<MetadataPublisher> all = new ArrayList<>(credentials.publishers(nodeId, faults));
        if (authorization != null) {
            all.addAll(authorization.publishers(nodeId, faults));
        }
        return all;
    }

    /** Changes of ACLs, for the controller of this node. */
    public AclRequests aclRequests(Controller controller) {
        if (authorization != null) {
            authorization.changeThrough(controller);
        }
        return new AclRequests(authorization == null ? null : authorization.acls());
    }

    @Override
    public void close() {
        if (authorization != null) {
            authorization.close();
        }
    }
}
