package io.highwater.controlplane.security;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.PluginFailure;
import io.highwater.controlplane.quorum.Faults;
import io.highwater.controlplane.quorum.StaticConfig;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.ClusterResource;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.image.publisher.MetadataPublisher;
import org.apache.kafka.metadata.authorizer.ClusterMetadataAuthorizer;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.metadata.publisher.AclPublisher;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.jspecify.annotations.Nullable;

/**
 * The authorizer of a node, an instance of {@code authorizer.class.name}: created with the node, started before it
 * serves clients. Gets its ACLs from the metadata log.
 */
public final class Authorization implements AutoCloseable {
    private final Plugin<org.apache.kafka.server.authorizer.Authorizer> plugin;
    private final Authorizer decisions;
    private final Authorizer logged;
    private final Map<String, CompletionStage<Void>> loaded = new HashMap<>();

    private Authorization(Plugin<org.apache.kafka.server.authorizer.Authorizer> plugin, Map<String, String> settings) {
        this.plugin = plugin;
        // A subclass may have rules of its own.
        this.decisions = plugin.get().getClass() == StandardAuthorizer.class
                ? new CurrentAcls(settings)
                : new WaitingAuthorizer(new PluginAuthorizer(principal -> plugin.get()));
        this.logged = new RefusedNodes(decisions);
    }

    /** Creates and starts the authorizer; null if none is configured. */
    static @Nullable Authorization of(
            NodeSettings settings, NodeIdentity identity, StaticConfig config, Metrics metrics) {
        String name = config.authorizer();
        if (name.isEmpty()) {
            return null;
        }
        Map<String, String> given = new HashMap<>(config.given());
        given.put("node.id", String.valueOf(settings.nodeId()));
        try {
            var authorizer = Utils.newInstance(name, org.apache.kafka.server.authorizer.Authorizer.class);
            authorizer.configure(given);
            Authorization created =
                    new Authorization(Plugin.wrapInstance(authorizer, metrics, StaticConfig.AUTHORIZER), given);
            authorizer
                    .start(new ServerInfo(settings, identity, config))
                    .forEach((endpoint, done) -> created.loaded.put(endpoint.listener(), done.thenApply(v -> null)));
            return created;
        } catch (Exception | Error failed) {
            throw new ControlPlaneException(
                    Reason.BAD_SETTING,
                    StaticConfig.AUTHORIZER + "=" + name + " cannot be used: " + PluginFailure.reason(failed),
                    failed);
        }
    }

    /** What an authorizer learns about the node. */
    private record ServerInfo(NodeSettings settings, NodeIdentity identity, StaticConfig config)
            implements AuthorizerServerInfo {
        @Override
        public ClusterResource clusterResource() {
            return new ClusterResource(identity.clusterId());
        }

        @Override
        public int brokerId() {
            return settings.nodeId();
        }

        @Override
        public Collection<Endpoint> endpoints() {
            List<Endpoint> all = new ArrayList<>(settings.brokerEndpoints());
            all.addAll(settings.controllerEndpoints());
            return all;
        }

        @Override
        public Endpoint interBrokerEndpoint() {
            Map<String, String> given = config.given();
            String name = given.get("inter.broker.listener.name");
            String protocol = given.getOrDefault("security.inter.broker.protocol", SecurityProtocol.PLAINTEXT.name);
            return endpoints().stream()
                    .filter(endpoint -> name == null
                            ? endpoint.securityProtocol().name.equals(protocol)
                            : endpoint.listener().equals(name))
                    .findFirst()
                    .orElseGet(() -> endpoints().iterator().next());
        }

        @Override
        public Collection<String> earlyStartListeners() {
            return config.earlyStartListeners().orElseGet(settings::controllerListenerNames);
        }
    }

    /** Decides what clients may do. */
    Authorizer decisions() {
        return logged;
    }

    /** See {@link io.highwater.controlplane.access.SecurityMetadata#loadedFor}. */
    CompletionStage<Void> loadedFor(String listener) {
        return loaded.getOrDefault(listener, CompletableFuture.completedFuture(null));
    }

    /** Bring the ACLs of the metadata log to the authorizer, if it is one that uses them. */
    List<MetadataPublisher> publishers(int nodeId, Faults faults) {
        MetadataPublisher acls = new AclPublisher(nodeId, faults.survivable("ACLs"), "node", Optional.of(plugin)) {
            /** Kafka's would make the authorizer log a timeout, also in {@code doctor} and after a refused start. */
            @Override
            public void close() {
                loaded.values().forEach(stage -> stage.toCompletableFuture().cancel(false));
            }
        };
        return decisions instanceof CurrentAcls current
                ? List.of(new AclChanges(current, faults.survivable("ACLs")), acls) // the latter opens the listeners
                : List.of(acls);
    }

    /** The authorizer changes ACLs through this controller, if it keeps them in the metadata log. */
    void changeThrough(Controller controller) {
        if (plugin.get() instanceof ClusterMetadataAuthorizer authorizer) {
            authorizer.setAclMutator(controller);
        }
    }

    /** For requests about ACLs. */
    org.apache.kafka.server.authorizer.Authorizer acls() {
        return plugin.get();
    }

    @Override
    public void close() {
        Utils.closeQuietly(plugin, "authorizer");
    }
}
