package io.highwater.cli.backup;

import io.highwater.broker.backup.store.BackupCatalog.Topic;
import io.highwater.broker.backup.store.ProtectiveSettings;
import io.highwater.broker.backup.store.Suspension;
import io.highwater.broker.backup.store.TopicRestoreMark;
import io.highwater.broker.boot.Reason;
import io.highwater.cli.backup.restore.RestorePlan;
import io.highwater.cli.backup.restore.SuspendedSettings;
import io.highwater.controlplane.format.RestoredCluster;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Gives restored topics their own retention, compaction and tiering back, after either kind of restore. It leaves
 * alone a setting that was changed since the restore, and a topic that was created anew or is not complete. It can be
 * repeated until all is done, and then changes nothing.
 */
public final class RestoreFinish {
    private static final int TOPICS_AT_ONCE = 500;

    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    private final Admin admin;
    private final FinishScope scope;
    private final BackupConsole console;
    private final Map<String, ShownSettings> present = new TreeMap<>();
    private final Set<String> denied = new TreeSet<>();
    private final Set<String> refused = new TreeSet<>();
    private final Set<String> changed = new TreeSet<>();
    private final List<String> faults = new ArrayList<>();

    private RestoreFinish(Admin admin, FinishScope scope, BackupConsole console) {
        this.admin = admin;
        this.scope = scope;
        this.console = console;
    }

    /** The faults are one sentence for each change that the cluster has refused. */
    public record Result(List<String> changedTopics, List<String> faults) {}

    /** For a cluster that does not show its {@link SuspendedSettings}. */
    @FunctionalInterface
    public interface Fallback {
        /** Reads them from this backup, or with null from the newest. */
        SuspendedSettings read(@Nullable String id) throws IOException;
    }

    /** Changes the settings of the restored topics that are meant, and that the cluster still has. */
    public static Result run(Admin admin, FinishScope scope, Fallback store, BackupConsole console)
            throws IOException, ExecutionException, InterruptedException {
        RestoreFinish finish = new RestoreFinish(admin, scope, console);
        finish.run(store);
        return new Result(
                List.copyOf(finish.changed), finish.faults.stream().distinct().toList());
    }

    private void run(Fallback store) throws IOException, ExecutionException, InterruptedException {
        List<TopicListing> listed = admin.listTopics().listings().get().stream()
                .filter(listing -> scope.includes(listing.name()))
                .toList();
        for (List<String> some :
                batchesOf(listed.stream().map(TopicListing::name).toList())) {
            present.putAll(ShownSettings.read(admin, some, denied));
        }
        MarkedTopics marked = new MarkedTopics(present, scope.id());
        Config defaults = readDefaults(marked);
        ConfigEntry mark = defaults == null ? null : defaults.get(RestoredCluster.UNFINISHED_SETTING);
        String doubt = scope.doubt(marked.unfinished(), mark != null && scope.includesBackup(mark.value()));
        if (doubt != null) {
            faults.add(doubt);
            faults.addAll(marked.faults);
            return;
        }
        finishTopics(marked);
        Set<String> ids =
                listed.stream().map(listing -> listing.topicId().toString()).collect(Collectors.toSet());
        if (defaults == null) {
            console.note("This login has rights only on topics, so a restore of the whole cluster stays as it is.");
        } else if (!scope.namesTopics() || (mark != null && !marked.names.containsAll(present.keySet()))) {
            finishCluster(defaults, ids, marked, store);
        }
        if (scope.namesTopics()) {
            explainNamedTopics(marked);
        }
    }

    /** The settings of all brokers. Null if the login may not see them, and there are topics to finish without them. */
    private @Nullable Config readDefaults(MarkedTopics marked) throws ExecutionException, InterruptedException {
        try {
            return Objects.requireNonNull(
                    admin.describeConfigs(List.of(ALL_BROKERS)).all().get().get(ALL_BROKERS));
        } catch (ExecutionException e) {
            if ((marked.isEmpty() && !scope.namesTopics())
                    || !(e.getCause() instanceof ClusterAuthorizationException)) {
                throw e;
            }
            return null;
        }
    }

    /** A topic that is finished already is no fault, so that the command can be repeated. */
    private void explainNamedTopics(MarkedTopics marked) {
        boolean hasFailed = !faults.isEmpty();
        for (String name : scope.topics()) {
            if (denied.contains(name)) {
                faults.add(withoutSettings(name));
            } else if (!present.containsKey(name)) {
                faults.add("There is no topic " + name + ", or it is hidden from this login.");
            } else if (marked.ofOtherBackups.contains(name)) {
                faults.add(name + " was restored from another backup. Name that one, or none.");
            } else if (!marked.names.contains(name) && !changed.contains(name)) {
                console.note(hasFailed ? name + " is not changed." : "Nothing is left to finish for " + name + ".");
            }
        }
    }

    private static String withoutSettings(String topic) {
        return topic + " does not show its settings. This login needs DescribeConfigs on it.";
    }

    /** Those that were restored into the running cluster. A topic loses its mark last, so that this can be repeated. */
    private void finishTopics(MarkedTopics marked) throws InterruptedException {
        faults.addAll(marked.faults);
        for (List<Topic> some : batchesOf(marked.ready)) {
            giveBack(some);
            change(
                    "list of throttled replicas",
                    some,
                    topic -> refused.contains(topic.name()) ? List.of() : List.of(TopicRestoreMark.SETTING));
        }
    }

    /** With named topics, it finishes only those, and the cluster keeps its mark. */
    private void finishCluster(Config defaults, Set<String> ids, MarkedTopics marked, Fallback store)
            throws IOException, ExecutionException, InterruptedException {
        String id = scope.id();
        ConfigEntry mark = defaults.get(RestoredCluster.UNFINISHED_SETTING);
        String origin = mark == null ? null : mark.value(); // Kafka hides the value
        if (!scope.includesBackup(origin)) {
            if (marked.isEmpty() || scope.namesTopics()) {
                faults.add("This cluster was restored from another backup, " + origin + ".");
            }
            return;
        }
        if (mark == null) {
            if (!denied.isEmpty()) {
                console.note("Not checked, because this login lacks DescribeConfigs: " + Phrases.list(denied) + ".");
            }
            if (marked.isEmpty()) {
                if (marked.names.isEmpty()) {
                    console.note("This cluster has no unfinished restore, so nothing is changed.");
                }
                marked.hints().forEach(console::note);
                compareWithBackup(ids, id, store);
            }
            return;
        }
        SuspendedSettings suspended = suspendedOf(defaults, origin == null ? id : origin, store);
        List<Topic> all = suspended.asInCatalog().stream()
                .filter(topic -> scope.includes(topic.name()))
                .toList();
        List<Topic> topics = all.stream()
                .filter(topic -> ids.contains(topic.id()) && !marked.names.contains(topic.name()))
                .toList();
        int faultsOfTopics = faults.size();
        checkRetention(defaults, suspended.fileSettings(), topics);
        if (faults.size() > faultsOfTopics) {
            return;
        }
        findHidden(all.stream()
                .filter(topic -> !topic.isInternal() && !ids.contains(topic.id()))
                .map(Topic::name)
                .toList());
        topics.stream()
                .filter(topic -> !present.containsKey(topic.name()))
                .forEach(topic -> faults.add(withoutSettings(topic.name())));
        int done = 0;
        for (List<Topic> some : batchesOf(topics)) {
            giveBack(some.stream()
                    .filter(topic -> present.containsKey(topic.name()))
                    .toList());
            done += some.size();
            console.progress(done + " of " + topics.size() + " topics are done");
        }
        if (faults.size() == faultsOfTopics && origin != null && !scope.namesTopics()) {
            List<AlterConfigOp> unmark = defaults.entries().stream()
                    .map(ConfigEntry::name)
                    .filter(name -> name.equals(mark.name()) || name.startsWith(RestoredCluster.SUSPENDED_PREFIX))
                    .map(name -> new AlterConfigOp(new ConfigEntry(name, null), AlterConfigOp.OpType.DELETE))
                    .toList();
            admin.incrementalAlterConfigs(Map.of(ALL_BROKERS, unmark)).all().get();
        }
    }

    /** Apart, because a cluster without a tiered store refuses the second. */
    private void giveBack(List<Topic> topics) throws InterruptedException {
        change("retention", topics, this::retentionOf);
        change("tiering", topics, this::tieringOf);
    }

    private static SuspendedSettings suspendedOf(Config defaults, @Nullable String id, Fallback store)
            throws IOException {
        SuspendedSettings kept = SuspendedSettings.in(defaults);
        try {
            return kept == null ? store.read(id) : kept;
        } catch (IOException e) {
            throw new IOException(
                    "this cluster was restored by 0.5, or runs that or Kafka, so only the backup has its topics' settings: "
                            + e.getMessage(),
                    e);
        }
    }

    private void compareWithBackup(Set<String> topicIds, @Nullable String id, Fallback store) {
        try {
            if (store.read(id).topics().stream().noneMatch(topic -> topicIds.contains(topic.id()))) {
                faults.add("This cluster has no topic of that backup.");
            }
        } catch (IOException e) {
            console.note("It was not compared with a backup: " + e.getMessage());
        }
    }

    /** The list of topics leaves out those that the login may not see, as if they were deleted. */
    private void findHidden(List<String> unlisted) throws ExecutionException, InterruptedException {
        for (List<String> some : batchesOf(unlisted)) {
            for (var each : admin.describeTopics(some).topicNameValues().entrySet()) {
                try {
                    each.getValue().get();
                } catch (ExecutionException e) {
                    if (e.getCause() instanceof TopicAuthorizationException) {
                        faults.add(each.getKey() + " is hidden from this login, which needs Describe on it.");
                    } else if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                        throw e;
                    }
                }
            }
        }
    }

    /**
     * Asks the running brokers, because a changed file has no effect before a restart. Of one that is down, only the
     * cluster's dynamic defaults are known.
     */
    private void checkRetention(Config defaults, ProtectiveSettings original, List<Topic> topics)
            throws ExecutionException, InterruptedException {
        List<String> withoutDefault = original.missingRetention(givenIn(defaults));
        if (withoutDefault.isEmpty()) {
            return;
        }
        Set<Integer> down = brokersWithReplicas(topics);
        List<ConfigResource> running = new ArrayList<>();
        for (Node broker : admin.describeCluster().nodes().get()) {
            down.remove(broker.id());
            running.add(new ConfigResource(ConfigResource.Type.BROKER, broker.idString()));
        }
        for (int broker : down) {
            for (String sentence : withoutDefault) {
                faults.add("Broker " + broker + " is down, and may lack a setting. " + sentence
                        + " Start the broker, or give all brokers the value that you want, with kafka-configs.");
            }
        }
        admin.describeConfigs(running).all().get().forEach((broker, config) -> {
            for (String sentence : original.missingRetention(givenIn(config))) {
                faults.add("Broker " + broker.name() + " runs without a setting. " + sentence
                        + " Give it the value that you want, with kafka-configs, or in its file and with a restart.");
            }
        });
    }

    /** No list of brokers has one that has not started since the restore. */
    private Set<Integer> brokersWithReplicas(List<Topic> topics) throws ExecutionException, InterruptedException {
        Set<Integer> brokers = new TreeSet<>();
        for (List<String> some : batchesOf(topics.stream().map(Topic::name).toList())) {
            admin.describeTopics(some).allTopicNames().get().values().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .flatMap(partition -> partition.replicas().stream())
                    .forEach(replica -> brokers.add(replica.id()));
        }
        return brokers;
    }

    private static Set<String> givenIn(Config config) {
        return config.entries().stream()
                .filter(entry -> !entry.isDefault() && entry.value() != null)
                .map(ConfigEntry::name)
                .collect(Collectors.toSet());
    }

    private List<String> retentionOf(Topic topic) {
        return RestorePlan.suspendedSettings(topic).stream()
                .filter(name -> Suspension.isPending(name, ownSettings(topic), topic.settings()))
                .toList();
    }

    private List<String> tieringOf(Topic topic) {
        String name = TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG;
        return Boolean.parseBoolean(topic.settings().get(name))
                        && !ownSettings(topic).containsKey(name)
                ? List.of(name)
                : List.of();
    }

    /** @param names of the settings that get the values of the backup */
    private void change(String what, List<Topic> topics, Function<Topic, List<String>> names)
            throws InterruptedException {
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        for (Topic topic : topics) {
            for (String name : names.apply(topic)) {
                String own = topic.settings().get(name);
                changes.computeIfAbsent(ShownSettings.resourceOf(topic.name()), unused -> new ArrayList<>())
                        .add(new AlterConfigOp(
                                new ConfigEntry(name, own),
                                own == null ? AlterConfigOp.OpType.DELETE : AlterConfigOp.OpType.SET));
            }
        }
        for (var each : admin.incrementalAlterConfigs(changes).values().entrySet()) {
            try {
                each.getValue().get();
                changed.add(each.getKey().name());
            } catch (ExecutionException e) {
                refused.add(each.getKey().name());
                faults.add(each.getKey().name() + " has not got its " + what + " back: "
                        + Reason.of(Errors.maybeUnwrapException(e)));
            }
        }
    }

    private Map<String, String> ownSettings(Topic topic) {
        return Objects.requireNonNull(present.get(topic.name())).own();
    }

    private static <T> List<List<T>> batchesOf(List<T> topics) {
        List<List<T>> batches = new ArrayList<>();
        for (int from = 0; from < topics.size(); from += TOPICS_AT_ONCE) {
            batches.add(topics.subList(from, Math.min(topics.size(), from + TOPICS_AT_ONCE)));
        }
        return batches;
    }
}
