package io.highwater.cli.apply;

import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

import io.highwater.cli.apply.ClusterFile.Acl;
import io.highwater.cli.apply.ClusterFile.Quota;
import io.highwater.cli.apply.ClusterFile.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Decides what has to change for a cluster to match a file, and which of it is a mistake. Pure. */
final class Differences {
    /** More partitions, or another replication factor. */
    record Count(Topic topic, Contents.Topic now, int to) {}

    /**
     * @param from null if the topic has no value of its own
     * @param to null returns it to the default
     * @param result the value in force afterwards; null if it is a default that cannot be read
     * @param loss how it drops records, as a clause
     * @param waitsForReplicas a minimum of in-sync replicas that could stop writes during the moves
     */
    record Change(
            Topic topic,
            String name,
            @Nullable String from,
            @Nullable String to,
            @Nullable String result,
            @Nullable String loss,
            boolean waitsForReplicas) {
        int line() {
            ClusterFile.Setting setting =
                    topic.settings() == null ? null : topic.settings().get(name);
            return setting == null ? topic.line() : setting.line();
        }
    }

    final List<Topic> newTopics = new ArrayList<>();
    final List<Change> settings = new ArrayList<>();
    final List<Count> partitions = new ArrayList<>();
    final List<Count> factors = new ArrayList<>();
    final List<Acl> acls = new ArrayList<>();
    /** Only with the values that differ. */
    final List<Quota> quotas = new ArrayList<>();
    /** The topics that the balancer is bringing to the factor that they have in the file. */
    final Set<String> underWay = new TreeSet<>();

    final Contents cluster;
    private final Mistakes mistakes;

    Differences(ClusterFile file, Contents cluster, Mistakes mistakes) {
        this.cluster = cluster;
        this.mistakes = mistakes;
        file.topics().forEach(this::compare);
        compareAcls(file.acls());
        file.quotas().forEach(quota -> compare(quota, file.quotas().get(0).line()));
    }

    boolean isEmpty() {
        return count() == 0;
    }

    int count() {
        return newTopics.size()
                + settings.size()
                + partitions.size()
                + factors.size()
                + acls.size()
                + quotas.stream().mapToInt(quota -> quota.values().size()).sum();
    }

    /** Whether no change of a setting has to wait for new replicas. */
    boolean hasReplicas() {
        return settings.stream().noneMatch(Change::waitsForReplicas);
    }

    private static int minInSync(@Nullable String text) {
        return SettingValues.parse(MIN_IN_SYNC_REPLICAS_CONFIG, text) instanceof Integer count ? count : 1;
    }

    private void compare(Topic topic) {
        String lacking = cluster.deniedTopics().get(topic.name());
        Contents.Topic now = cluster.topics().get(topic.name());
        if (lacking != null) {
            mistakes.add(topic.line(), "this user needs " + lacking + " on the topic " + topic.name());
        } else if (now == null) {
            newTopics.add(topic);
        } else {
            comparePartitions(topic, now);
            Short wanted = topic.replicationFactor();
            int factor = wanted == null ? now.minFactor() : wanted;
            boolean changesFactor = wanted != null && (factor != now.minFactor() || factor != now.maxFactor());
            if (changesFactor) {
                factors.add(new Count(topic, now, factor));
            } else if (wanted != null && now.isChangingFactor()) {
                underWay.add(topic.name());
            }
            int minInSync = minInSync(compareSettings(topic, now, factor).get(MIN_IN_SYNC_REPLICAS_CONFIG));
            if (changesFactor && factor < Math.min(minInSync, now.fewestReplicas())) {
                mistakes.add(
                        topic.line(),
                        topic.name() + " would have a replication factor of " + factor + ", below its "
                                + MIN_IN_SYNC_REPLICAS_CONFIG + " of " + minInSync
                                + "; change one of them in the file");
            }
        }
    }

    /** Whether this minimum stops writes until the topic has this factor. The brokers cap it at the factor. */
    private static boolean lacksReplicas(Contents.Topic now, int factor, int minInSync) {
        return Math.min(minInSync, factor) > now.fewestReplicas();
    }

    private void comparePartitions(Topic topic, Contents.Topic now) {
        int wanted = Objects.requireNonNullElse(topic.partitions(), now.partitions());
        if (wanted > now.partitions()) {
            partitions.add(new Count(topic, now, wanted));
        } else if (wanted < now.partitions()) {
            mistakes.add(
                    topic.line(),
                    topic.name() + " has " + now.partitions() + " partitions, and a topic cannot go down to " + wanted);
        }
    }

    /** Returns the values in force afterwards. */
    private Map<String, String> compareSettings(Topic topic, Contents.Topic now, int factor) {
        SortedMap<String, String> own = now.settings();
        if (topic.settings() != null && own == null) {
            mistakes.add(topic.line(), "the restore of " + topic.name() + " is not complete, and owns its settings");
        }
        if (topic.settings() == null || own == null) {
            return now.inForce();
        }
        Map<String, String> wanted = topic.values();
        Set<String> names = new TreeSet<>(wanted.keySet());
        names.addAll(own.keySet());
        names.removeIf(name -> SettingValues.areEqual(name, own.get(name), wanted.get(name)));
        if (names.isEmpty()) {
            return now.inForce();
        }
        Map<String, String> after = new HashMap<>(now.inForce());
        names.forEach(name -> after.compute(
                name,
                (same, old) -> wanted.getOrDefault(name, cluster.defaults().get(name))));
        RecordLoss loss = new RecordLoss(now.inForce(), after);
        for (String name : names) {
            boolean waits =
                    name.equals(MIN_IN_SYNC_REPLICAS_CONFIG) && lacksReplicas(now, factor, minInSync(after.get(name)));
            settings.add(
                    new Change(topic, name, own.get(name), wanted.get(name), after.get(name), loss.by(name), waits));
        }
        return after;
    }

    private void compareAcls(List<Acl> wanted) {
        var existing = cluster.acls();
        if (wanted.isEmpty()) {
            return;
        }
        if (!cluster.hasAuthorizer()) {
            mistakes.add(wanted.get(0).line(), "the cluster has no ACLs, because authorizer.class.name is not set");
        } else if (existing == null) {
            mistakes.add(wanted.get(0).line(), "this user needs Describe on the cluster to read the ACLs");
        } else {
            wanted.stream().filter(acl -> !existing.contains(acl.binding())).forEach(acls::add);
        }
    }

    private void compare(Quota quota, int firstLine) {
        Map<ClientQuotaEntity, Map<String, Double>> existing = cluster.quotas();
        if (existing == null) {
            mistakes.add(firstLine, "this user needs DescribeConfigs on the cluster to read the quotas");
            return;
        }
        Map<String, Double> values = new TreeMap<>(quota.values());
        values.entrySet()
                .removeAll(existing.getOrDefault(quota.entity(), Map.of()).entrySet());
        if (!values.isEmpty()) {
            quotas.add(new Quota(quota.entity(), values, quota.line()));
        }
    }
}
