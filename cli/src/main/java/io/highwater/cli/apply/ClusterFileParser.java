package io.highwater.cli.apply;

import io.highwater.cli.apply.ClusterFile.Setting;
import io.highwater.cli.apply.YamlNodes.Field;
import io.highwater.cli.client.InternalTopics;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.text.Phrases;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/** Makes a {@link ClusterFile} of a text, and reads its topics itself. */
final class ClusterFileParser {
    static final String PARTITIONS = "partitions";
    static final String FACTOR = "replication.factor";
    static final String SETTINGS = "settings";

    private final String name;
    private final Mistakes mistakes;
    private final YamlNodes yaml;

    ClusterFileParser(String name) {
        this.name = name;
        this.mistakes = new Mistakes(name);
        this.yaml = new YamlNodes(mistakes);
    }

    ClusterFile parse(String text) {
        boolean isExported = text.startsWith(ClusterFileWriter.BEGIN, text.startsWith("\uFEFF") ? 1 : 0);
        if (isExported && text.lines().noneMatch(line -> line.strip().equals(ClusterFileWriter.END))) {
            throw mistakes.only(
                    (int) text.lines().count(),
                    "the file is cut off: export has ended it with the line \"" + ClusterFileWriter.END
                            + "\". If you have shortened it yourself, add that line again");
        }
        try {
            Map<String, Field> parts = yaml.mapping(yaml.document(text), List.of("topics", "acls", "quotas"));
            Field topics = parts.get("topics");
            Field acls = parts.get("acls");
            Field quotas = parts.get("quotas");
            ClusterFile file = new ClusterFile(
                    name,
                    topics == null ? List.of() : topics(topics),
                    acls == null ? List.of() : new AclEntries(yaml, mistakes).read(acls),
                    quotas == null ? List.of() : new QuotaEntries(yaml, mistakes).read(quotas));
            mistakes.throwIfAny();
            return file;
        } catch (StackOverflowError e) { // the library has no limit of depth
            throw mistakes.only(1, "the file is nested too deeply");
        }
    }

    private List<ClusterFile.Topic> topics(Field all) {
        List<ClusterFile.Topic> topics = new ArrayList<>();
        Map<String, Field> byUnifiedName = new HashMap<>();
        for (Field topic : yaml.mapping(all).values()) {
            Topic.validate(topic.key(), "the topic's name", cause -> mistakes.add(topic.line(), Phrases.cut(cause)));
            if (InternalTopics.contains(topic.key())) {
                mistakes.add(topic.line(), topic.key() + " is an internal topic, which the cluster manages itself");
            }
            Field other = byUnifiedName.putIfAbsent(Topic.unifyCollisionChars(topic.key()), topic);
            if (other != null) {
                mistakes.add(
                        topic.line(),
                        topic.key() + " collides with " + other.key() + " in line " + other.line()
                                + ", because Kafka does not tell . from _ in names");
            }
            Map<String, Field> fields = yaml.mapping(topic, List.of(PARTITIONS, FACTOR, SETTINGS));
            Integer factor = count(fields.get(FACTOR), Short.MAX_VALUE);
            Field settings = fields.get(SETTINGS);
            topics.add(new ClusterFile.Topic(
                    topic.key(),
                    count(fields.get(PARTITIONS), Integer.MAX_VALUE),
                    factor == null ? null : factor.shortValue(),
                    settings == null ? null : settings(settings),
                    topic.line()));
        }
        return List.copyOf(topics);
    }

    private @Nullable Integer count(@Nullable Field field, int max) {
        String text = field == null ? null : yaml.text(field);
        if (field == null || text == null) {
            return null;
        }
        if (text.matches("[1-9][0-9]{0,9}") && Long.parseLong(text) <= max) {
            return Integer.valueOf(text);
        }
        mistakes.add(field.line(), field.key() + " needs a number from 1 to " + max + ", not " + Phrases.quoted(text));
        return null;
    }

    private SortedMap<String, Setting> settings(Field all) {
        SortedMap<String, Setting> settings = new TreeMap<>();
        for (Field setting : yaml.mapping(all).values()) {
            String value = yaml.oneOrMore(setting).stream().map(yaml::text).collect(Collectors.joining(","));
            if (TopicDefinition.TEMPORARY.contains(setting.key())) {
                mistakes.add(
                        setting.line(), setting.key() + " belongs to a reassignment or a move, and not into this file");
            }
            settings.put(setting.key(), new Setting(value, setting.line()));
        }
        return settings;
    }
}
