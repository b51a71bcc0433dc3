package io.highwater.cli.apply;

import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

import io.highwater.cli.apply.Item.Change;
import io.highwater.cli.apply.Item.Topic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Decides what has to change for a cluster to match files, and which of it is a mistake. It compares the topics itself. Pure. */
public final class Differences {
    /** More partitions, or another replication factor. */
    record Count(Topic topic, Contents.Topic now, int to) {}

    public final List<Topic> newTopics = new ArrayList<>();

    /** Of all brokers, then of groups, and then of topics. */
    public final List<Change> settings = new ArrayList<>();

    public final AccessDifferences access;
    public final Contents cluster;

    final List<Count> partitions = new ArrayList<>();
    final List<Count> factors = new ArrayList<>();
    final List<Change> surplusSettings;

    /** The topics that the balancer is bringing to the factor that they have in the file. */
    final Set<String> underWay = new TreeSet<>();

    private final Mistakes mistakes;
    private final Map<String, String> inherited;

    /** @param prunes whether the {@link #surplus} will go */
    public Differences(ClusterFile file, Contents cluster, boolean prunes, Mistakes mistakes) {
        this.cluster = cluster;
        this.mistakes = mistakes;
        var others = new SettingDifferences(file, cluster, prunes, mistakes);
        settings.addAll(others.changes);
        surplusSettings = others.surplus;
        inherited = others.inherited;
        access = new AccessDifferences(file, cluster, mistakes);
        file.topics().forEach(this::compare);
    }

    /** Of what any run changes. */
    int changes() {
        return newTopics.size()
                + settings.size()
                + partitions.size()
                + factors.size()
                + access.acls.size()
                + access.quotas.size()
                + access.users.size();
    }

    /** What the cluster has beyond the files, of all that they own. */
    List<Item> surplus() {
        return Stream.<List<? extends Item>>of(
                        surplusSettings, access.surplusUsers, access.surplusQuotas, access.surplusAcls)
                .<Item>flatMap(List::stream)
                .toList();
    }

    int count() {
        return changes() + surplus().size() + access.withoutPassword.size();
    }

    /** Whether no change of a setting has to wait for new replicas. */
    boolean hasReplicas() {
        return settings.stream().noneMatch(Change::waitsForReplicas);
    }

    private static int minInSync(@Nullable String text) {
        return SettingValues.parse(MIN_IN_SYNC_REPLICAS_CONFIG, text) instanceof Integer count ? count : 1;
    }

    private void compare(Topic topic) {
        String lacking = cluster.denied().get(resourceOf(topic));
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

    private static ConfigResource resourceOf(Topic topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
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
        FileSettings given = topic.settings();
        if (given != null && own == null) {
            mistakes.add(topic.line(), "the restore of " + topic.name() + " is not complete, and owns its settings");
        }
        if (given == null || own == null) {
            return now.inForce();
        }
        Map<String, String> wanted = given.values();
        Set<String> names = SettingDifferences.differing(own, wanted);
        if (names.isEmpty()) {
            return now.inForce();
        }
        Map<String, String> after = new HashMap<>(now.inForce());
        names.forEach(name -> after.compute(name, (same, old) -> wanted.getOrDefault(name, inherited.get(name))));
        RecordLoss loss = new RecordLoss(now.inForce(), after);
        for (String name : names) {
            boolean waits =
                    name.equals(MIN_IN_SYNC_REPLICAS_CONFIG) && lacksReplicas(now, factor, minInSync(after.get(name)));
            settings.add(new Change(
                    resourceOf(topic),
                    name,
                    own.get(name),
                    wanted.get(name),
                    after.get(name),
                    loss.by(name),
                    waits,
                    given.lineOf(name)));
        }
        return after;
    }
}
