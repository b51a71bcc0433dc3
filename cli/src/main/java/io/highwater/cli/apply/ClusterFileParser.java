package io.highwater.cli.apply;

import io.highwater.cli.apply.YamlNodes.Field;
import io.highwater.cli.client.InternalTopics;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.text.Phrases;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Makes one {@link ClusterFile} of several texts. It reads all but their ACLs and quotas itself. */
final class ClusterFileParser {
    static final String PARTITIONS = "partitions";
    static final String FACTOR = "replication.factor";
    static final String SETTINGS = "settings";

    private final Mistakes mistakes = new Mistakes();
    private final YamlNodes yaml = new YamlNodes(mistakes);
    private final AclEntries acls = new AclEntries(yaml, mistakes);
    private final QuotaEntries quotas = new QuotaEntries(yaml, mistakes);
    private final Definitions<String, FileSettings.Value> cluster =
            new Definitions<>(mistakes, FileSettings.Value::text);
    private final Definitions<String, FileSettings.Value> defaults =
            new Definitions<>(mistakes, FileSettings.Value::text);
    private final Definitions<String, FileSettings> groups = new Definitions<>(mistakes, FileSettings::values);
    private final Definitions<String, Item.User> users =
            new Definitions<>(mistakes, user -> Optional.ofNullable(user.password()));
    private final Definitions<String, Item.Topic> topics = new Definitions<>(
            mistakes,
            topic -> Arrays.asList(
                    topic.partitions(), topic.replicationFactor(), topic.settings() == null ? null : topic.values()));
    private final Map<String, FileSettings.Value> byUnifiedName = new HashMap<>();

    /** The first line with each setting that Kafka 4 has dropped. */
    private final Map<String, FileLine> dropped = new TreeMap<>();

    /** @param folder where the relative paths of passwords begin */
    void add(String text, String name, Path folder) {
        boolean isExported = text.startsWith(ClusterFileWriter.BEGIN, text.startsWith("\uFEFF") ? 1 : 0);
        if (isExported && text.lines().noneMatch(line -> line.strip().equals(ClusterFileWriter.END))) {
            throw Mistakes.only(
                    new FileLine(name, (int) text.lines().count()),
                    "the file is cut off: export has ended it with the line \"" + ClusterFileWriter.END
                            + "\". If you have shortened it yourself, add that line again");
        }
        YamlTree.Node root = YamlTree.of(text, name);
        try {
            Map<String, Field> parts = yaml.mapping(
                    new Field("the file", new FileLine(name, root.line()), root),
                    List.of("cluster", "defaults", "topics", "groups", "users", "acls", "quotas"));
            yaml.mapping(parts.get("cluster"), List.of("id", "whole")).values().forEach(this::readClaim);
            readDefaults(parts.get("defaults"));
            yaml.mapping(parts.get("topics")).values().forEach(this::readTopic);
            yaml.mapping(parts.get("groups")).values().forEach(this::readGroup);
            yaml.mapping(parts.get("users")).values().forEach(user -> readUser(user, folder));
            yaml.list(parts.get("acls")).forEach(acls::read);
            yaml.list(parts.get("quotas")).forEach(quotas::read);
        } catch (StackOverflowError e) { // each mapping can merge the one before it
            throw Mistakes.only(new FileLine(name, 1), "the file is nested too deeply");
        }
    }

    ClusterFile result(String name, boolean checksRules) {
        for (Item item : checksRules
                ? Stream.<Item>concat(acls.all().stream(), quotas.all().stream())
                        .toList()
                : List.<Item>of()) {
            Optional.ofNullable(DeadRules.mistakeIn(item)).ifPresent(mistake -> mistakes.add(item.line(), mistake));
        }
        Map<String, FileLine> principals = new LinkedHashMap<>(acls.granted);
        acls.revoked.forEach(principals::putIfAbsent);
        quotas.entities.forEach((entity, line) -> Optional.ofNullable(
                        entity.entries().get(ClientQuotaEntity.USER))
                .ifPresent(user -> principals.putIfAbsent(Ownership.USER + user, line)));
        users.values().forEach(user -> principals.putIfAbsent(user.principal(), user.line()));
        acls.checkContradictions(quotas.all());
        mistakes.throwIfAny();
        FileSettings.Value whole = cluster.byName().get("whole");
        return new ClusterFile(
                name,
                cluster.byName().get("id"),
                new Ownership(
                        whole != null && whole.text().equals("true") ? whole.line() : null,
                        principals,
                        acls.revoked,
                        quotas.entities),
                new FileSettings(new TreeMap<>(defaults.byName()), new FileLine(name, 1)),
                topics.values(),
                new TreeMap<>(groups.byName()),
                users.values(),
                acls.all(),
                quotas.all(),
                dropped.entrySet().stream()
                        .map(each -> Phrases.printable(each.getValue() + ": " + each.getKey()
                                + " is skipped everywhere, because Kafka 4 has dropped it."))
                        .toList());
    }

    private void readClaim(Field field) {
        String text = field.key().startsWith("x-") ? null : yaml.text(field);
        if (text != null && field.key().equals("whole") && !text.matches("true|false")) {
            mistakes.add(field.line(), "whole needs true or false, not " + Phrases.quoted(text));
        } else if (text != null) {
            cluster.add(
                    field.key(),
                    new FileSettings.Value(text, field.line()),
                    field.line(),
                    "the cluster's " + field.key());
        }
    }

    private void readDefaults(@Nullable Field all) {
        if (all != null) {
            settings(all).byName().forEach((name, value) -> {
                String mistake = SettingValues.mistakeInDefault(name, value.text());
                if (mistake != null) {
                    mistakes.add(value.line(), mistake);
                }
                defaults.add(name, value, value.line(), name);
            });
        }
    }

    private void readTopic(Field topic) {
        Topic.validate(topic.key(), "the topic's name", cause -> mistakes.add(topic.line(), Phrases.cut(cause)));
        if (InternalTopics.contains(topic.key())) {
            mistakes.add(topic.line(), topic.key() + " is an internal topic, which the cluster manages itself");
        }
        FileSettings.Value other = byUnifiedName.putIfAbsent(
                Topic.unifyCollisionChars(topic.key()), new FileSettings.Value(topic.key(), topic.line()));
        if (other != null && !other.text().equals(topic.key())) {
            mistakes.add(
                    topic.line(),
                    topic.key() + " collides with " + other.text() + " in "
                            + other.line().from(topic.line()) + ", because Kafka does not tell . from _ in names");
        }
        Map<String, Field> fields = yaml.mapping(topic, List.of(PARTITIONS, FACTOR, SETTINGS));
        Integer factor = count(fields.get(FACTOR), Short.MAX_VALUE);
        Field settings = fields.get(SETTINGS);
        topics.add(
                topic.key(),
                new Item.Topic(
                        topic.key(),
                        count(fields.get(PARTITIONS), Integer.MAX_VALUE),
                        factor == null ? null : factor.shortValue(),
                        settings == null ? null : settings(settings),
                        topic.line()),
                topic.line(),
                "the topic " + topic.key());
    }

    private void readGroup(Field group) {
        Field settings = yaml.mapping(group, List.of(SETTINGS)).get(SETTINGS);
        if (settings == null) {
            mistakes.add(group.line(), "a group needs its settings, or settings: {} for none");
        } else {
            groups.add(group.key(), settings(settings), group.line(), "the group " + Phrases.cut(group.key()));
        }
    }

    private void readUser(Field user, Path folder) {
        String mistake = DeadRules.ofUser(user.key());
        if (mistake != null) {
            mistakes.add(user.line(), mistake);
        }
        Field password = yaml.mapping(user, List.of("password")).get("password");
        users.add(
                user.key(),
                new Item.User(user.key(), password == null ? null : password(password, folder), user.line()),
                user.line(),
                "the password of " + Phrases.cut(user.key()));
    }

    /** No message has the field's text, which may be the password itself. */
    private @Nullable Password password(Field field, Path folder) {
        Map<String, Field> sources = field.value() instanceof YamlTree.Mapping ? yaml.mapping(field) : Map.of();
        String variable = yaml.text(sources.get("variable"));
        String file = yaml.text(sources.get("file"));
        try {
            if (sources.size() == 1 && (variable != null || file != null)) {
                return new Password(
                        variable,
                        file == null
                                ? null
                                : folder.resolve(file).toAbsolutePath().normalize());
            }
            mistakes.add(
                    field.line(), "a password does not belong into this file; write {variable: NAME} or {file: PATH}");
        } catch (InvalidPathException e) {
            mistakes.add(field.line(), "that is no path: " + e.getReason());
        }
        return null;
    }

    private @Nullable Integer count(@Nullable Field field, int max) {
        String text = yaml.text(field);
        if (field == null || text == null) {
            return null;
        }
        if (text.matches("[1-9][0-9]{0,9}") && Long.parseLong(text) <= max) {
            return Integer.valueOf(text);
        }
        mistakes.add(field.line(), field.key() + " needs a number from 1 to " + max + ", not " + Phrases.quoted(text));
        return null;
    }

    private FileSettings settings(Field all) {
        SortedMap<String, FileSettings.Value> settings = new TreeMap<>();
        for (Field setting : yaml.mapping(all).values()) {
            if (TopicDefinition.TEMPORARY.contains(setting.key())) {
                mistakes.add(
                        setting.line(), setting.key() + " belongs to a reassignment or a move, and not into this file");
            } else if (SettingValues.isDropped(setting.key())) {
                dropped.putIfAbsent(setting.key(), setting.line());
            } else {
                settings.put(setting.key(), new FileSettings.Value(yaml.joined(setting), setting.line()));
            }
        }
        return new FileSettings(settings, all.line());
    }
}
