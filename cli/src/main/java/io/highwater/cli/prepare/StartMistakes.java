package io.highwater.cli.prepare;

import io.highwater.broker.boot.Node;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.SettingTable;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.FileSettings;
import io.highwater.cli.apply.Item;
import io.highwater.cli.apply.Mistakes;
import io.highwater.cli.apply.SettingValues;
import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.format.NodeFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourceType;

/** Finds the mistakes in a file that need no running cluster, beyond those that its reader finds. */
final class StartMistakes {
    private StartMistakes() {}

    /** Those that are mistakes for every Highwater. */
    static void check(ClusterFile file) {
        Mistakes mistakes = new Mistakes();
        file.topics().stream()
                .map(Item.Topic::settings)
                .filter(Objects::nonNull)
                .forEach(settings -> check(SettingTable.TOPIC, settings, mistakes));
        file.groups().values().forEach(settings -> check(SettingTable.GROUP, settings, mistakes));
        mistakes.throwIfAny();
    }

    /** For a cluster that cannot have more brokers than these. */
    static void checkFactors(ClusterFile file, int brokers) {
        Mistakes mistakes = new Mistakes();
        for (Item.Topic topic : file.topics()) {
            Short factor = topic.replicationFactor();
            if (factor != null && factor > brokers) {
                mistakes.add(topic.line(), "topic " + topic.name() + " cannot be created: " + tooFew(factor, brokers));
            }
        }
        mistakes.throwIfAny();
    }

    static String tooFew(int factor, int brokers) {
        return "its replication factor is " + factor + ", but the cluster has only "
                + (brokers == 1 ? "one broker" : brokers + " brokers");
    }

    /** For a new node with these settings. */
    static void checkAcls(ClusterFile file, Map<String, String> settings) {
        Mistakes mistakes = new Mistakes();
        List<Item.Acl> ofCluster = file.acls().stream()
                .filter(acl -> acl.binding().pattern().resourceType() == ResourceType.CLUSTER)
                .toList();
        if (!file.acls().isEmpty()
                && settings.getOrDefault("authorizer.class.name", "").isBlank()) {
            mistakes.add(file.acls().get(0).line(), "ACLs need an authorizer; set authorizer.class.name");
        } else if (!ofCluster.isEmpty()
                && settings.getOrDefault("super.users", "").isBlank()
                && ofCluster.stream()
                        .map(acl -> acl.binding().entry())
                        .noneMatch(entry -> entry.permissionType() == AclPermissionType.ALLOW
                                && entry.operation() == AclOperation.ALL)) {
            mistakes.add(
                    ofCluster.get(0).line(),
                    "an ACL on the cluster would lock out its nodes; name their user in super.users");
        }
        mistakes.throwIfAny();
    }

    static boolean isOnlyVoter(BrokerConfig config) {
        return config.isController() && NodeFormat.formatsAtStart(Node.settings(config));
    }

    /** Whether the node is set up as the only broker, and no other machine can join it. */
    static boolean runsAlone(BrokerConfig config) {
        return isOnlyVoter(config)
                && config.getInt("offsets.topic.replication.factor") == 1
                && (config.quorumVoters().isEmpty()
                                ? config.quorumBootstrapServers()
                                : config.quorumVoters().values())
                        .stream().map(Hosts::withoutPort).allMatch(Hosts::isLocalhost);
    }

    private static void check(SettingTable table, FileSettings settings, Mistakes mistakes) {
        settings.byName()
                .forEach((name, value) -> Optional.ofNullable(SettingValues.mistakeIn(table, name, value.text()))
                        .ifPresent(mistake -> mistakes.add(value.line(), mistake)));
    }
}
