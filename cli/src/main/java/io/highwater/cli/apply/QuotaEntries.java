package io.highwater.cli.apply;

import io.highwater.cli.apply.YamlNodes.Field;
import io.highwater.text.Phrases;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** Reads {@code quotas}. Any text can be a name, so the key {@code default} says which parts of an entity have none. */
final class QuotaEntries {
    static final String DEFAULT = "default";
    static final List<String> TYPES =
            List.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP);

    private static final List<String> QUOTAS = List.of(
            "producer_byte_rate",
            "consumer_byte_rate",
            "request_percentage",
            "controller_mutation_rate",
            "connection_creation_rate");
    private static final List<String> KEYS =
            Stream.of(TYPES, List.of(DEFAULT), QUOTAS).flatMap(List::stream).toList();
    private static final Pattern NUMBER = Pattern.compile("[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?");

    /** Also those whose entry has no value. */
    final Map<ClientQuotaEntity, FileLine> entities = new LinkedHashMap<>();

    private final YamlNodes yaml;
    private final Mistakes mistakes;
    private final Definitions<ClientQuotaEntity, List<Item.Quota>> quotas;

    QuotaEntries(YamlNodes yaml, Mistakes mistakes) {
        this.yaml = yaml;
        this.mistakes = mistakes;
        this.quotas = new Definitions<>(
                mistakes, values -> values.stream().collect(Collectors.toMap(Item.Quota::name, Item.Quota::value)));
    }

    List<Item.Quota> all() {
        return quotas.values().stream().flatMap(List::stream).toList();
    }

    void read(Field entry) {
        Map<String, Field> fields = yaml.mapping(entry.named("a quota"), KEYS);
        ClientQuotaEntity entity = entity(fields, entry);

        entities.putIfAbsent(entity, entry.line());
        quotas.add(
                entity,
                values(fields).entrySet().stream()
                        .map(each -> new Item.Quota(entity, each.getKey(), each.getValue(), entry.line()))
                        .toList(),
                entry.line(),
                "the quota of these clients");
    }

    private ClientQuotaEntity entity(Map<String, Field> fields, Field entry) {
        Map<String, @Nullable String> names = new HashMap<>();
        TYPES.stream()
                .map(fields::get)
                .filter(Objects::nonNull)
                .forEach(field -> names.put(field.key(), yaml.text(field)));
        for (Field field : yaml.oneOrMore(fields.get(DEFAULT))) {
            String type = yaml.text(field);
            if (type != null && !TYPES.contains(type)) {
                mistakes.add(field.line(), Mistakes.unknown("default", type, TYPES));
            } else if (names.containsKey(type)) {
                mistakes.add(field.line(), "this quota already has its " + type);
            }
            names.put(String.valueOf(type), null);
        }
        if (names.isEmpty() || (names.size() > 1 && names.containsKey(ClientQuotaEntity.IP))) {
            mistakes.add(entry.line(), "a quota is for a user, a client-id or both, or for an ip");
        }
        return new ClientQuotaEntity(names);
    }

    private Map<String, Double> values(Map<String, Field> fields) {
        Map<String, Double> values = new TreeMap<>();
        for (Field field : fields.values()) {
            String text = QUOTAS.contains(field.key()) ? yaml.text(field) : null;
            double value = text != null && NUMBER.matcher(text).matches() ? Double.parseDouble(text) : 0;
            if (value > 0 && Double.isFinite(value)) {
                values.put(field.key(), value);
            } else if (text != null) {
                mistakes.add(field.line(), field.key() + " needs a number above 0, not " + Phrases.quoted(text));
            }
        }
        return values;
    }
}
