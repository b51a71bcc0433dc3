package io.highwater.cli.prepare;

import io.highwater.broker.boot.StartingBroker;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.apply.Mistakes;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps on one broker. Each creates its missing items first, and then notes them in {@link PreparedItems}. So
 * brokers can take the same step at once, and the next start finishes one that was cut short.
 */
final class PreparationSteps {
    private static final Logger LOG = LoggerFactory.getLogger(PreparationSteps.class);
    private static final int MAX_LOGGED = 20;

    private final StartingBroker broker;
    private final ControlPlane cluster;
    private final BrokerConfig config;
    private final ControllerWrites writes;
    private final List<Item.Topic> topics;
    private final BrokerWait rules;

    PreparationSteps(StartingBroker broker, List<Item.Topic> topics) {
        this.broker = broker;
        this.cluster = broker.controlPlane();
        this.config = broker.config();
        this.writes = new ControllerWrites(broker);
        this.topics = topics;
        boolean hasTopics = cluster.image().topicNames().stream().anyMatch(name -> !name.startsWith("__"));
        this.rules = new BrokerWait(
                !hasTopics && pending(topics).size() == topics.size(),
                StartMistakes.isOnlyVoter(config),
                config.isController() ? config.quorumVoters().size() : 0);
    }

    /** Those that the cluster was never prepared with. */
    <T extends Item> List<T> pending(List<T> items) {
        PreparedItems prepared = new PreparedItems(cluster.image());
        return items.stream().filter(item -> !prepared.contains(item)).toList();
    }

    void createAcls(List<Item.Acl> acls) throws IOException {
        List<Item.Acl> pending = pending(acls);
        finish("ACLs", pending, writes.acls(missing(pending)));
    }

    void createQuotas(List<Item.Quota> quotas) throws IOException {
        List<Item.Quota> pending = pending(quotas);
        finish("quotas", pending, writes.quotas(missing(pending)));
    }

    /** The controller gives each new partition a leader. */
    void createTopics() throws IOException {
        awaitBrokers(pending(topics));
        List<Item.Topic> pending = pending(topics);
        List<Item.Topic> missing = new ArrayList<>(missing(pending));
        Map<Item, String> refused = new LinkedHashMap<>();
        long partitions = 0;
        for (Item.Topic topic : missing) {
            int factor = topic.factor(config);
            String cause = factor > registered()
                    ? StartMistakes.tooFew(factor, registered())
                    : broker.whyNoRoom(partitions + topic.partitions(config));
            if (cause == null) {
                partitions += topic.partitions(config);
            } else {
                refused.put(topic, cause);
            }
        }
        missing.removeIf(refused::containsKey);
        // None is created if one is refused, so that all of a corrected file holds.
        refused.putAll(writes.topics(missing, true));
        stopIfNeeded(refused);
        missing.removeIf(refused::containsKey);
        refused.putAll(writes.topics(missing, false));
        finish("topics", pending, refused);
    }

    void logDifferences(List<List<? extends Item>> all) {
        PreparedItems prepared = new PreparedItems(cluster.image());
        Set<AclBinding> acls = acls();
        List<String> lines = new ArrayList<>();
        all.stream().flatMap(List::stream).filter(prepared::contains).forEach(item -> {
            List<String> found = item.differences(cluster.image(), acls);
            if (found == null) {
                lines.add(line(item, "was deleted, and a start does not bring it back; highwater apply does"));
            } else if (!found.isEmpty()) {
                lines.add(line(
                        item,
                        "differs: " + String.join("; ", found) + ". A start does not change it; highwater apply does"));
            }
        });
        warn(lines);
    }

    private void awaitBrokers(List<Item.Topic> pending) throws IOException {
        if (pending.isEmpty()) {
            return;
        }
        broker.await(() -> "the metadata log to show it as unfenced", () -> {
            BrokerView own = cluster.image().broker(config.nodeId());
            return own != null && own.active();
        });
        if (StartMistakes.runsAlone(config)) {
            return;
        }
        long startMs = Clock.SYSTEM.monotonicMs();
        IntSupplier wanted = () -> rules.wanted(
                widest(pending).map(topic -> topic.factor(config)).orElse(0),
                registered(),
                Clock.SYSTEM.monotonicMs() - startMs);
        broker.await(
                () -> wanted.getAsInt() + " brokers, of which it has " + active() + ", to create "
                        + widest(pending).map(topic -> line(topic, "")).orElse("topics"),
                () -> active() >= wanted.getAsInt());
    }

    /** The missing topic with the most replicas. */
    private Optional<Item.Topic> widest(List<Item.Topic> pending) {
        ClusterImage image = cluster.image();
        return pending.stream()
                .filter(topic -> image.topic(topic.wanted().name()) == null)
                .max(Comparator.comparingInt(topic -> topic.factor(config)));
    }

    private <T extends Item> List<T> missing(List<T> items) {
        Set<AclBinding> acls = acls();
        return items.stream()
                .filter(item -> item.differences(cluster.image(), acls) == null)
                .toList();
    }

    /** All at once, because the authorizer reads all of them for any filter. */
    private Set<AclBinding> acls() {
        var request = new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build();
        return Set.copyOf(DescribeAclsResponse.aclBindings(
                cluster.securityMetadata().acls(request.data()).resources()));
    }

    private void finish(String kind, List<? extends Item> pending, Map<Item, String> refused) throws IOException {
        List<? extends Item> done =
                pending.stream().filter(item -> !refused.containsKey(item)).toList();
        Map<Item, String> all = new LinkedHashMap<>(refused);
        all.putAll(writes.remember(done));
        stopIfNeeded(all);
        if (!done.isEmpty()) {
            LOG.info("prepared the cluster with {}: {}", kind, done.size());
        }
        warn(all.entrySet().stream()
                .map(each ->
                        line(each.getKey(), "cannot be created, so the next start tries again: " + each.getValue()))
                .toList());
    }

    private void stopIfNeeded(Map<Item, String> refused) {
        if (!refused.isEmpty() && rules.mustFinish(registered())) {
            String file = refused.keySet().iterator().next().file();
            Mistakes mistakes = new Mistakes(file);
            refused.forEach((item, cause) -> {
                if (item.file().equals(file)) {
                    mistakes.add(item.line(), item.label() + " cannot be created: " + cause);
                }
            });
            mistakes.throwIfAny();
        }
    }

    private int registered() {
        return cluster.image().brokers().size();
    }

    private long active() {
        return cluster.image().brokers().stream().filter(BrokerView::active).count();
    }

    private static String line(Item item, String rest) {
        return Phrases.printable((item.label() + " (" + item.file() + ":" + item.line() + ") " + rest).strip());
    }

    private static void warn(List<String> lines) {
        lines.stream().limit(MAX_LOGGED).forEach(line -> LOG.warn("{}", line));
        if (lines.size() > MAX_LOGGED) {
            LOG.warn("and {} more; highwater apply --dry-run lists all", lines.size() - MAX_LOGGED);
        }
    }
}
