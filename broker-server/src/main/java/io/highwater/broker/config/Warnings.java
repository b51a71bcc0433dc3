package io.highwater.broker.config;

import io.highwater.controlplane.Hosts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Warnings about allowed but unsafe settings, logged at the start. */
final class Warnings {
    private final BrokerConfig config;
    private final List<String> sentences = new ArrayList<>();

    private Warnings(BrokerConfig config) {
        this.config = config;
    }

    static List<String> of(BrokerConfig config) {
        Warnings warnings = new Warnings(config);
        warnings.sentences.addAll(ofNames(config));
        warnings.durability();
        warnings.sizes();
        warnings.quorum();
        warnings.advertisedPorts();
        warnings.tryingOnly();
        warnings.shareStateCodec();
        return List.copyOf(warnings.sentences);
    }

    /** About settings that are unknown, or have no effect. */
    static List<String> ofNames(BrokerConfig config) {
        Map<String, String> given = new TreeMap<>(config.raw());
        boolean hasPlugins = given.entrySet().stream()
                .anyMatch(each -> KnownNames.namesPlugin(each.getKey())
                        && !each.getValue().isBlank());
        List<String> found = new ArrayList<>();
        TierNames tier = new TierNames(config);
        for (String name : given.keySet()) {
            (tier.covers(name) ? tier.complaint(name) : KnownNames.complaint(name, hasPlugins)).ifPresent(found::add);
        }
        found.addAll(SettingTable.BROKER.withoutEffect(given.keySet()));
        withoutEffect(tier.switchedOff(given.keySet()), "tiered storage is off").ifPresent(found::add);
        Set<String> providers = new TreeSet<>(config.clusterDefaults().keySet());
        providers.addAll(config.ofThisBroker().keySet());
        providers.removeIf(name -> !Variables.configures(name));
        withoutEffect(providers, "only the config providers in a node's file are used")
                .ifPresent(found::add);
        return found;
    }

    private static Optional<String> withoutEffect(Collection<String> names, String reason) {
        return names.isEmpty() ? Optional.empty() : Optional.of(SettingTable.withoutEffect(names, reason));
    }

    private void advertisedPorts() {
        for (ListenerEndpoint advertised : config.advertisedBrokerListeners()) {
            if (advertised.port() != 0
                    && config.controllerListeners().stream().anyMatch(each -> each.port() == advertised.port())) {
                say(
                        "advertised.listeners has " + advertised
                                + ", which is the port of this node's controller: clients fail there, unless that port is forwarded");
            }
        }
    }

    private void durability() {
        if (config.getBoolean("unclean.leader.election.enable")) {
            say(
                    "unclean.leader.election.enable=true: a replica that lacks acknowledged records may become leader, and they"
                            + " are lost");
        }
        int copies = config.getInt("default.replication.factor");
        int atLeast = config.getInt("min.insync.replicas");
        if (copies > 1 && atLeast == 1) {
            say("min.insync.replicas=1 with default.replication.factor=" + copies
                    + ": acks=all is answered when a single replica holds the record");
        }
        if (atLeast > copies) {
            say("min.insync.replicas=" + atLeast + " is more than default.replication.factor=" + copies
                    + ": on topics that are created with the default, acks=all waits for no more copies than these");
        }
        if (seenNodes() > 1) {
            oneCopyIn("offsets.topic.replication.factor", "the committed offsets");
            oneCopyIn("transaction.state.log.replication.factor", "the state of transactions");
            oneCopyIn("share.coordinator.state.topic.replication.factor", "the acknowledgements of share groups");
            if (copies == 1 && config.getBoolean("auto.create.topics.enable")) {
                say(
                        "default.replication.factor=1 in a cluster of several nodes: topics that clients create by using them are"
                                + " lost with one node");
            }
        }
        config.logDirs().stream()
                .filter(dir -> dir.startsWith("/tmp"))
                .forEach(dir -> say("log.dirs has " + dir + ": many systems empty /tmp when they start"));
    }

    private void oneCopyIn(String setting, String what) {
        if (config.getInt(setting) == 1) {
            say(setting + "=1 in a cluster of several nodes: " + what + " are lost with one node");
        }
    }

    private void sizes() {
        if (config.getInt("message.max.bytes") > config.getInt("socket.request.max.bytes")) {
            say("message.max.bytes=" + config.getInt("message.max.bytes")
                    + " is more than a request may have, socket.request.max.bytes="
                    + config.getInt("socket.request.max.bytes"));
        }
        if (config.getInt("broker.heartbeat.interval.ms") * 2L > config.getInt("broker.session.timeout.ms")) {
            say("broker.heartbeat.interval.ms=" + config.getInt("broker.heartbeat.interval.ms")
                    + " is more than half of broker.session.timeout.ms="
                    + config.getInt("broker.session.timeout.ms") + ": one late heartbeat fences the broker");
        }
    }

    private void quorum() {
        int voters = config.quorumVoters().size();
        if (voters > 0 && voters % 2 == 0) {
            say(Quorum.VOTERS + " names " + voters + " controllers: the quorum survives no more losses than with "
                    + (voters - 1));
        }
    }

    private void tryingOnly() {
        if (config.getBoolean("highwater.step.enabled")) {
            say("highwater.step.enabled=true: step mode is for trying only, never in production; whoever reaches "
                    + Hosts.withPort(config.http().host(), config.http().port())
                    + (config.isSet("highwater.http.token") ? " and has the token" : "")
                    + " can hold replication up, and with it every producer that waits for acks=all");
        }
    }

    private void shareStateCodec() {
        int given = config.getInt(BrokerConfig.SHARE_STATE_CODEC);
        if (given != config.shareStateCodec()) {
            say(BrokerConfig.SHARE_STATE_CODEC + "=" + given
                    + " is no codec, so nothing is compressed; allowed is 0 to 4");
        }
    }

    /** The minimum number of nodes in the cluster, according to this node's settings. */
    private int seenNodes() {
        return Math.max(
                config.quorumVoters().size(), config.quorumBootstrapServers().size());
    }

    private void say(String sentence) {
        sentences.add(sentence);
    }
}
