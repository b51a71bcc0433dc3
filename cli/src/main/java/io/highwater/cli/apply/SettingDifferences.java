package io.highwater.cli.apply;

import static org.apache.kafka.common.config.TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG;

import io.highwater.cli.apply.Item.Change;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/** Compares the settings of all brokers and of groups with those of files. Pure. */
final class SettingDifferences {
    final List<Change> changes = new ArrayList<>();

    /** Those that only files of the whole cluster own. */
    final List<Change> surplus = new ArrayList<>();

    /** What topics inherit after the changes. A value is missing if it cannot be known. */
    final Map<String, String> inherited = new HashMap<>();

    private final Contents cluster;
    private final Mistakes mistakes;

    /** @param prunes whether the surplus will go */
    SettingDifferences(ClusterFile file, Contents cluster, boolean prunes, Mistakes mistakes) {
        this.cluster = cluster;
        this.mistakes = mistakes;
        Contents.Brokers brokers = cluster.brokers();
        FileLine whole = file.owned().whole();
        if (brokers != null) {
            compareDefaults(file.defaults(), brokers, whole, prunes);
        } else {
            file.defaults().byName().values().stream()
                    .limit(1)
                    .forEach(value -> mistakes.add(
                            value.line(), "this user needs DescribeConfigs on the cluster to read its defaults"));
        }
        file.groups().forEach((name, wanted) -> compareGroup(name, wanted, changes));
        if (whole != null) {
            Stream.concat(
                            cluster.groups().keySet().stream(),
                            cluster.denied().keySet().stream()
                                    .filter(each -> each.type() == ConfigResource.Type.GROUP)
                                    .map(ConfigResource::name))
                    .filter(name -> !file.groups().containsKey(name))
                    .forEach(name -> compareGroup(name, new FileSettings(new TreeMap<>(), whole), surplus));
        }
    }

    /** The names whose values differ, if the wanted ones are the whole list. */
    static Set<String> differing(Map<String, String> own, Map<String, String> wanted) {
        Set<String> names = new TreeSet<>(wanted.keySet());
        names.addAll(own.keySet());
        names.removeIf(name -> SettingValues.areEqual(name, own.get(name), wanted.get(name)));
        return names;
    }

    /** A value that all brokers have from their own files is no difference. */
    private void compareDefaults(
            FileSettings wanted, Contents.Brokers brokers, @Nullable FileLine whole, boolean prunes) {
        Map<String, String> before = SettingValues.defaults(brokers.inForce());
        inherited.putAll(before);
        wanted.byName().forEach((name, value) -> {
            String ofTopics = SettingValues.inheritedFrom(name);
            Stream.concat(Stream.of(brokers.inForce()), brokers.ofEach().stream())
                    .map(inForce -> ofTopics == null ? inForce : SettingValues.defaults(inForce))
                    .filter(now -> !SettingValues.areEqual(
                            name,
                            brokers.dynamic().getOrDefault(name, now.get(ofTopics == null ? name : ofTopics)),
                            value.text()))
                    .map(now -> ofDefault(name, brokers.dynamic().get(name), value.text(), now, value.line()))
                    .max(Comparator.comparing(change -> change.loss() != null))
                    .ifPresent(changes::add);
        });
        new TreeMap<>(brokers.dynamic()).forEach((name, value) -> {
            // The controller sets that minimum itself, and refuses to delete it.
            if (whole != null
                    && SettingValues.isDefault(name)
                    && !wanted.byName().containsKey(name)
                    && !name.equals(MIN_IN_SYNC_REPLICAS_CONFIG)) {
                surplus.add(ofDefault(name, value, null, before, whole));
            }
        });
        for (Change change :
                prunes ? Stream.concat(changes.stream(), surplus.stream()).toList() : changes) {
            Optional.ofNullable(SettingValues.inheritedFrom(change.name()))
                    .ifPresent(name -> inherited.compute(name, (same, old) -> change.to()));
        }
    }

    /** A topic can inherit this value, and have any other of its own. */
    private Change ofDefault(
            String name, @Nullable String from, @Nullable String to, Map<String, String> before, FileLine line) {
        String key = Objects.requireNonNullElse(SettingValues.inheritedFrom(name), name);
        String loss =
                cluster.hasTopics() ? new RecordLoss(before, to == null ? Map.of() : Map.of(key, to)).by(key) : null;
        return new Change(Contents.ALL_BROKERS, name, from, to, to, loss, false, line);
    }

    private void compareGroup(String name, FileSettings wanted, List<Change> found) {
        var resource = new ConfigResource(ConfigResource.Type.GROUP, name);
        if (cluster.denied().containsKey(resource)) {
            mistakes.add(wanted.line(), "this user needs DescribeConfigs on the group " + Phrases.cut(name));
            return;
        }
        Map<String, String> own = cluster.groups().getOrDefault(name, new TreeMap<>());
        Map<String, String> values = wanted.values();
        for (String each : differing(own, values)) {
            found.add(new Change(
                    resource,
                    each,
                    own.get(each),
                    values.get(each),
                    values.get(each),
                    new RecordLoss(own, values).by(each),
                    false,
                    wanted.lineOf(each)));
        }
    }
}
