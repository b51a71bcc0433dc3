package io.highwater.broker.api.configs;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.DynamicSettings;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.config.SettingTable;
import io.highwater.controlplane.MoveSettings;
import io.highwater.controlplane.access.Access;
import io.highwater.wire.api.ListenerRole;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** Checks changes of a resource's settings, as far as this broker can. The controller checks those of topics. */
final class ResourceChecks {
    private final LiveConfig live;
    private final BrokerConfig broker;
    private final ListenerRole role;
    private final List<String> streamsAssignors;

    ResourceChecks(ConfigsServices services) {
        this.live = services.config();
        this.broker = live.current();
        this.role = services.role();
        this.streamsAssignors = services.streamsAssignors();
    }

    /** The settings of resources of this type. */
    static SettingTable tableOf(ConfigResource.Type type) {
        return switch (type) {
            case TOPIC -> SettingTable.TOPIC;
            case GROUP -> SettingTable.GROUP;
            case CLIENT_METRICS -> SettingTable.CLIENT_METRICS;
            case BROKER, BROKER_LOGGER, UNKNOWN -> SettingTable.BROKER;
        };
    }

    /**
     * Refuses clients that may not change the settings and loggers of brokers. To be called before anything else is
     * checked, because that reads files.
     */
    static void requireRight(ApiRequest request, ConfigResource.Type type) throws RefusedException {
        Access access = Access.toCluster(AclOperation.ALTER_CONFIGS);
        // Settings go on to the controller, which writes the line in the audit log if they are allowed.
        boolean allowed = (type == ConfigResource.Type.BROKER && request.wouldAllow(access)) || request.allows(access);
        if (!allowed) {
            throw new RefusedException(
                    Errors.CLUSTER_AUTHORIZATION_FAILED, Errors.CLUSTER_AUTHORIZATION_FAILED.message());
        }
    }

    /** Refuses resources that this broker does not forward. A controller takes those of any node, also a stopped one. */
    void requireOurs(byte typeId, String name) throws RefusedException {
        ConfigResource.Type type = ConfigResource.Type.forId(typeId);
        if (type == ConfigResource.Type.UNKNOWN || type == ConfigResource.Type.BROKER_LOGGER) {
            throw new RefusedException(Errors.INVALID_REQUEST, "resources of type " + typeId + " cannot be changed");
        }
        if (type == ConfigResource.Type.BROKER && !name.isEmpty() && role == ListenerRole.BROKER) {
            new BrokerIdentity(broker.nodeId()).require(name);
        }
    }

    /** Checks the settings that the resource would have, after a request with the {@code named} ones. */
    void check(ConfigResource resource, Map<String, String> entries, Set<String> named) throws RefusedException {
        switch (resource.type()) {
            case BROKER -> checkBroker(resource.name(), entries, named);
            case GROUP -> new GroupChanges(broker, streamsAssignors).check(entries, named);
            case CLIENT_METRICS -> ClientMetricsChanges.check(resource.name(), entries);
            case TOPIC, BROKER_LOGGER, UNKNOWN -> {}
        }
    }

    private void checkBroker(String id, Map<String, String> all, Set<String> named) throws RefusedException {
        List<String> ofBalancer = named.stream()
                .filter(name -> name.startsWith(DynamicSettings.OF_BALANCER))
                .toList();
        if (!ofBalancer.isEmpty()) {
            // The balancer writes to the controller directly, and apply notes what it removes. The controller checks
            // their rights.
            boolean mayWrite = role == ListenerRole.CONTROLLER
                    || ofBalancer.stream().allMatch(name -> name.startsWith(MoveSettings.PREPARED));
            if (mayWrite && ofBalancer.size() == named.size()) {
                return;
            }
            throw new RefusedException(
                    Errors.INVALID_REQUEST,
                    "Only highwater drain and highwater balance can change " + ofBalancer.get(0));
        }
        Map<String, String> entries = DynamicSettings.withoutBalancer(all);
        boolean isOwn = role == ListenerRole.BROKER
                || (id.isEmpty() ? broker.isBroker() : id.equals(String.valueOf(broker.nodeId())));
        if (isOwn) {
            new BrokerChanges(live).check(entries, named, !id.isEmpty());
        } else {
            Map<String, String> changed = new HashMap<>(entries);
            changed.keySet().retainAll(named);
            BrokerChanges.checkEach(changed, !id.isEmpty());
        }
    }
}
