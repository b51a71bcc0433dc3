package io.highwater.cli.prepare;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartingBroker;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.apply.BatchSender;
import io.highwater.cli.apply.ChangeRequests;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.Contents;
import io.highwater.cli.apply.DeadRules;
import io.highwater.cli.apply.Differences;
import io.highwater.cli.apply.DifferencesText;
import io.highwater.cli.apply.Item;
import io.highwater.cli.apply.Mistakes;
import io.highwater.cli.apply.PreparedItems;
import io.highwater.cli.apply.RefusedItems;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.access.NodeRights;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps on one broker. Each creates its missing items first, and then notes them in {@link PreparedItems}. So
 * brokers can take the same step at once, and the next start finishes one that was cut short.
 */
final class PreparationSteps {
    private static final Logger LOG = LoggerFactory.getLogger(PreparationSteps.class);
    private static final int MAX_LOGGED = 20;

    /** For a controller that does not answer. */
    private static final long PATIENCE_MS = 300_000;

    private final StartingBroker broker;
    private final ControlPlane cluster;
    private final BrokerConfig config;
    private final ClusterFile file;
    private final BatchSender sender;
    private final ChangeRequests requests;
    private final BrokerWait rules;

    PreparationSteps(StartingBroker broker, ClusterFile file) {
        this.broker = broker;
        this.cluster = broker.controlPlane();
        this.config = broker.config();
        this.file = file;
        this.sender = new BatchSender(this::ask, PATIENCE_MS, LOG::info);
        this.requests = new ChangeRequests(sender, false);
        boolean hasTopics = cluster.image().topicNames().stream().anyMatch(name -> !name.startsWith("__"));
        this.rules = new BrokerWait(
                !hasTopics && pending(file.topics()).size() == file.topics().size(),
                StartMistakes.isOnlyVoter(config),
                config.isController() ? config.quorumVoters().size() : 0);
    }

    /** Those that the cluster was never prepared with. */
    <T extends Item> List<T> pending(List<T> items) {
        PreparedItems prepared = new PreparedItems(cluster.image().config(Contents.ALL_BROKERS));
        return items.stream().filter(item -> !prepared.contains(item)).toList();
    }

    void createAcls() throws IOException, InterruptedException {
        List<Item.Acl> pending = pending(file.acls());
        if (!pending.isEmpty()) {
            Map<Item, String> refused = dead(pending);
            refused.putAll(causesOf(requests.createAcls(pending(compare().access.acls).stream()
                    .filter(acl -> !refused.containsKey(acl))
                    .toList())));
            finish("ACLs", pending, refused);
        }
    }

    private Map<Item, String> dead(List<? extends Item> items) {
        Map<Item, String> dead = new LinkedHashMap<>();
        items.forEach(item -> dead.computeIfAbsent(item, DeadRules::mistakeIn));
        stopIfNeeded(dead);
        return dead;
    }

    /** A user without a password in the file is another's to create. */
    void createUsers() throws IOException, InterruptedException {
        List<Item.User> pending = pending(
                file.users().stream().filter(user -> user.password() != null).toList());
        Map<Item.User, String> passwords = new LinkedHashMap<>();
        Map<Item, String> refused = new LinkedHashMap<>();
        for (Item.User user : pending.isEmpty() ? pending : pending(compare().access.users)) {
            try {
                passwords.put(user, Objects.requireNonNull(user.password()).read());
            } catch (IOException e) {
                refused.put(user, Reason.of(e));
            }
        }
        refused.putAll(causesOf(requests.alterUsers(List.copyOf(passwords.keySet()), passwords, Map.of())));
        finish("users", pending, refused);
    }

    /** Of groups and of all brokers. Only a new cluster has a value replaced: the minimum that its controller sets. */
    void createSettings() throws IOException, InterruptedException {
        List<Item.Change> pending = pending(file.settings());
        if (!pending.isEmpty()) {
            List<Item.Change> missing = pending(compare().settings).stream()
                    .filter(change -> change.resource().type() != ConfigResource.Type.TOPIC
                            && change.to() != null
                            && change.loss() == null)
                    .filter(change -> change.from() == null
                            || (rules.isNew() && change.name().equals(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)))
                    .toList();
            finish("settings", pending, causesOf(requests.alter(missing)));
        }
    }

    void createQuotas() throws IOException, InterruptedException {
        List<Item.Quota> pending = pending(file.quotas());
        if (!pending.isEmpty()) {
            var present = Objects.requireNonNull(compare().cluster.quotas());
            Map<Item, String> refused = dead(pending);
            refused.putAll(causesOf(requests.alterQuotas(
                    pending.stream()
                            .filter(quota -> !refused.containsKey(quota)
                                    && !present.getOrDefault(quota.entity(), Map.of())
                                            .containsKey(quota.name()))
                            .toList(),
                    false)));
            finish("quotas", pending, refused);
        }
    }

    /** The controller gives each new partition a leader. */
    void createTopics() throws IOException, InterruptedException {
        awaitBrokers(pending(file.topics()));
        List<Item.Topic> pending = pending(file.topics());
        List<Item.Topic> missing = new ArrayList<>();
        Map<Item, String> refused = new LinkedHashMap<>();
        long partitions = 0;
        for (Item.Topic topic : missing(pending)) {
            int factor = factorOf(topic);
            int count = Objects.requireNonNullElse(topic.partitions(), config.getInt("num.partitions"));
            String cause = factor > registered()
                    ? StartMistakes.tooFew(factor, registered())
                    : broker.whyNoRoom(partitions + count);
            if (cause == null) {
                partitions += count;
                // As for a topic that is created automatically, a default of this broker wins over that of the
                // controller.
                missing.add(new Item.Topic(
                        topic.name(),
                        topic.partitions() != null || config.isSet("num.partitions") ? count : null,
                        topic.replicationFactor() != null || config.isSet("default.replication.factor")
                                ? (short) factor
                                : null,
                        topic.settings(),
                        topic.line()));
            } else {
                refused.put(topic, cause);
            }
        }
        // None is created if one is refused, so that all of a corrected file holds.
        refused.putAll(causesOf(new ChangeRequests(sender, true).create(missing)));
        stopIfNeeded(refused);
        missing.removeIf(refused::containsKey);
        refused.putAll(causesOf(requests.create(missing)));
        finish("topics", pending, refused);
    }

    void logDifferences() {
        List<String> lines = DifferencesText.lines(compare());
        if (!lines.isEmpty()) {
            LOG.warn(
                    "the cluster differs from {}. A start changes nothing, and brings nothing back; highwater apply does",
                    Phrases.printable(file.name()));
            warn(lines);
        }
    }

    private Differences compare() {
        return new Differences(file, ImageContents.of(broker, file), false, new Mistakes());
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
                widest(pending).map(this::factorOf).orElse(0), registered(), Clock.SYSTEM.monotonicMs() - startMs);
        broker.await(
                () -> wanted.getAsInt() + " brokers, of which it has " + active() + ", to create "
                        + widest(pending).map(topic -> line(topic, "")).orElse("topics"),
                () -> active() >= wanted.getAsInt());
    }

    /** The missing topic with the most replicas. */
    private Optional<Item.Topic> widest(List<Item.Topic> pending) {
        return missing(pending).stream().max(Comparator.comparingInt(this::factorOf));
    }

    private List<Item.Topic> missing(List<Item.Topic> topics) {
        ClusterImage image = cluster.image();
        return topics.stream()
                .filter(topic -> image.topic(topic.name()) == null)
                .toList();
    }

    private int factorOf(Item.Topic topic) {
        Short own = topic.replicationFactor();
        return own == null ? config.getInt("default.replication.factor") : own;
    }

    /** As the node's own user. No answer counts as one that can pass. */
    private ApiMessage ask(AbstractRequest.Builder<?> builder) throws IOException {
        AbstractRequest request = builder.build();
        CompletableFuture<ApiMessage> answer = cluster.ask(request.data())
                .exceptionally(failure -> request.getErrorResponse(
                                0, new TimeoutException(Reason.of(Errors.maybeUnwrapException(failure))))
                        .data())
                .toCompletableFuture();
        broker.await(() -> "the controller to take " + request.apiKey().name, answer);
        return answer.join();
    }

    private static Map<Item, String> causesOf(List<RefusedItems> refusals) {
        Map<Item, String> causes = new LinkedHashMap<>();
        for (RefusedItems refusal : refusals) {
            if (!refusal.error().is(Errors.TOPIC_ALREADY_EXISTS)) { // another node was faster
                refusal.items()
                        .forEach(item -> causes.put(
                                item,
                                NodeRights.isDenial(refusal.error().error())
                                        ? "this node's user lacks the right at the controller; add it to super.users"
                                        : refusal.error().messageWithFallback()));
            }
        }
        return causes;
    }

    /** Returns when this broker has read what it remembers, and so all earlier changes too. */
    private void finish(String kind, List<? extends Item> pending, Map<Item, String> refused)
            throws IOException, InterruptedException {
        Set<String> keys = refused.keySet().stream().map(Item::key).collect(Collectors.toSet());
        List<? extends Item> done =
                pending.stream().filter(item -> !keys.contains(item.key())).toList();
        List<Item.Change> memory = PreparedItems.adding(done);
        Map<Item, String> all = new LinkedHashMap<>(refused);
        causesOf(requests.alter(memory))
                .values()
                .forEach(cause -> all.put(done.getFirst(), "the cluster cannot note that it has it: " + cause));
        if (all.size() == refused.size() && !done.isEmpty()) {
            broker.await(
                    () -> "the metadata log to show what it has created",
                    () -> memory.stream()
                            .map(Item.Change::name)
                            .allMatch(cluster.image().config(Contents.ALL_BROKERS)::containsKey));
            LOG.info("prepared the cluster with {}: {}", kind, done.size());
        }
        stopIfNeeded(all);
        warn(all.entrySet().stream()
                .map(each ->
                        line(each.getKey(), "cannot be created, so the next start tries again: " + each.getValue()))
                .toList());
    }

    private void stopIfNeeded(Map<Item, String> refused) {
        if (rules.mustFinish(registered())) {
            Mistakes mistakes = new Mistakes();
            refused.forEach((item, cause) -> mistakes.add(item.line(), item.label() + " cannot be created: " + cause));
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
        return Phrases.printable((item.label() + " (" + item.line() + ") " + rest).strip());
    }

    private static void warn(List<String> lines) {
        lines.stream().limit(MAX_LOGGED).forEach(line -> LOG.warn("{}", line));
        if (lines.size() > MAX_LOGGED) {
            LOG.warn("and {} more; highwater apply --dry-run lists all", lines.size() - MAX_LOGGED);
        }
    }
}
