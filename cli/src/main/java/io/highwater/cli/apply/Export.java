package io.highwater.cli.apply;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.cli.client.InternalTopics;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.text.Phrases;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** One run of {@code export}. It gives all that the cluster has, or fails. */
public final class Export {
    private Export() {}

    /** The file in UTF-8. */
    public static byte[] of(ClusterConnection connection, Consumer<String> notes) throws InterruptedException {
        List<Node> brokers = connection.confirm(line -> {}).brokers();
        Contents contents;
        List<String> groups;
        try (ContentsReader reader = new ContentsReader(connection, brokers)) {
            SortedSet<String> names = reader.questions.topicNames();
            if (reader.questions.may(AclOperation.DESCRIBE)) {
                addTopicsOnDisks(connection, brokers, names);
            }
            groups = reader.questions.groupsWithSettings();
            contents = reader.read(names, Objects.requireNonNullElse(groups, List.of()), true);
        }
        var acls = contents.acls();
        var quotas = contents.quotas();
        var settings = contents.brokers();
        if (acls == null
                || quotas == null
                || settings == null
                || !contents.denied().isEmpty()) {
            throw new StartRefusedException(Phrases.printable(
                    "nothing is exported, because this user needs " + String.join("; ", lackingRights(contents))));
        }
        Consumer<String> printable = note -> notes.accept(Phrases.printable(note));
        if (groups == null) {
            notes.accept("Kafka 4.0 lists no settings of groups, so the file has none");
        }
        if (contents.users() == null) {
            notes.accept("the cluster does not show its users, so the file has none");
        }
        contents.groups().values().removeIf(Map::isEmpty);
        Map<String, Integer> users = new HashMap<>(Objects.requireNonNullElse(contents.users(), Map.of()));
        leaveOut(users.keySet(), DeadRules::ofUser, printable);
        if (leaveOut(acls, DeadRules::of, printable) && settings.mayAllowEveryone()) {
            notes.accept(
                    "if that is a resource's only ACL, allow.everyone.if.no.acl.found=true opens the resource without it");
        }
        leaveOut(quotas.keySet(), DeadRules::of, printable);
        note(
                contents,
                topic -> topic.minFactor() != topic.maxFactor(),
                notes,
                "have partitions with different numbers of replicas, and the file has the highest");
        note(
                contents,
                topic -> topic.settings() == null,
                notes,
                "are being restored, so the file leaves their settings out");
        byte[] file = ClusterFileWriter.write(
                        new Contents(
                                contents.topics(),
                                contents.hasTopics(),
                                Map.of(),
                                settings,
                                contents.groups(),
                                contents.hasAuthorizer(),
                                acls,
                                quotas,
                                users),
                        defaults(contents, settings, printable),
                        groups != null && contents.users() != null)
                .getBytes(StandardCharsets.UTF_8);
        if (file.length > ClusterFiles.MAX_BYTES) {
            notes.accept("apply reads at most " + Phrases.size(ClusterFiles.MAX_BYTES) + ", so split this file");
        }
        return file;
    }

    /** A file cannot have these, and the cluster does nothing by them. Returns whether there were any. */
    private static <T> boolean leaveOut(Set<T> items, Function<T, @Nullable String> whyDead, Consumer<String> notes) {
        List<T> dead =
                items.stream().filter(item -> whyDead.apply(item) != null).toList();
        dead.forEach(item -> notes.accept(
                "the file leaves out " + (item instanceof AclBinding acl ? "the ACL " + DifferencesText.of(acl) : item)
                        + ", which can match nothing: " + whyDead.apply(item)));
        dead.forEach(items::remove);
        return !dead.isEmpty();
    }

    /** The dynamic ones, and always those that decide what a topic takes and keeps, because another cluster has others. */
    private static SortedMap<String, String> defaults(
            Contents cluster, Contents.Brokers brokers, Consumer<String> notes) {
        SortedMap<String, String> defaults = new TreeMap<>();
        Map<String, String> ofBroker = SettingValues.defaults(brokers.inForce());
        List<Map<String, String>> ofEach =
                brokers.ofEach().stream().map(SettingValues::defaults).toList();
        for (String name : TopicDefinition.ESSENTIAL) {
            String brokersName = TopicDefinition.fallbacks(name).getFirst().getKey();
            List<String> values =
                    ofEach.stream().map(each -> each.get(name)).distinct().toList();
            if (values.size() > 1) {
                defaults.put(brokersName, keepingMost(name, values));
                notes.accept("the brokers differ in " + brokersName + ", with " + Phrases.list(values)
                        + "; the file has " + defaults.get(brokersName));
                continue;
            }
            // A managed Kafka shows only some settings of its brokers.
            String inherited = cluster.topics().values().stream()
                    .filter(topic ->
                            topic.settings() != null && !topic.settings().containsKey(name) && !brokers.areHighwater())
                    .map(topic -> topic.inForce().get(name))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .orElse(ofBroker.get(name));
            defaults.put(brokersName, inherited);
        }
        SortedSet<String> others = new TreeSet<>();
        brokers.dynamic().forEach((name, value) -> {
            if (SettingValues.isDefault(name)) {
                defaults.put(name, value);
            } else if (!name.startsWith("highwater.") && !name.endsWith(".throttled.rate")) {
                others.add(name);
            }
        });
        if (!others.isEmpty()) {
            notes.accept("a file cannot have these settings of all brokers: " + Phrases.list(others));
        }
        return defaults;
    }

    private static String keepingMost(String name, List<String> values) {
        return values.stream()
                .reduce((kept, other) ->
                        new RecordLoss(Map.of(name, other), Map.of(name, kept)).by(name) == null ? kept : other)
                .orElseThrow();
    }

    /** The list of topics silently leaves out those that a user may not describe. The log directories have them all. */
    private static void addTopicsOnDisks(ClusterConnection connection, List<Node> brokers, Set<String> names)
            throws InterruptedException {
        try (Admin admin = connection.admin()) {
            admin.describeLogDirs(brokers.stream().map(Node::id).toList()).allDescriptions().get().values().stream()
                    .flatMap(directories -> directories.values().stream())
                    .flatMap(directory -> directory.replicaInfos().keySet().stream())
                    .filter(partition -> !InternalTopics.contains(partition.topic()))
                    .forEach(partition -> names.add(partition.topic()));
        } catch (ExecutionException e) {
            throw connection.failure(e);
        }
    }

    private static List<String> lackingRights(Contents contents) {
        List<String> rights = new ArrayList<>();
        if (contents.acls() == null) {
            rights.add("Describe on the cluster");
        }
        if (contents.quotas() == null) {
            rights.add("DescribeConfigs on the cluster");
        }
        if (!contents.denied().isEmpty()) {
            rights.add("Describe and DescribeConfigs on all topics and groups, also on "
                    + Phrases.list(contents.denied().keySet().stream()
                            .map(ConfigResource::name)
                            .sorted()
                            .toList()));
        }
        return rights;
    }

    private static void note(Contents contents, Predicate<Contents.Topic> test, Consumer<String> notes, String clause) {
        List<String> names = contents.topics().entrySet().stream()
                .filter(each -> test.test(each.getValue()))
                .map(each -> each.getKey())
                .toList();
        if (!names.isEmpty()) {
            notes.accept("these topics " + clause + ": " + Phrases.list(names));
        }
    }
}
