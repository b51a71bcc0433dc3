package io.highwater.cli.apply;

import io.highwater.cli.apply.ClusterFile.Quota;
import io.highwater.cli.apply.YamlNodes.Field;
import io.highwater.text.Phrases;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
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

    private final YamlNodes yaml;
    private final Mistakes mistakes;

    QuotaEntries(YamlNodes yaml, Mistakes mistakes) {
        this.yaml = yaml;
        this.mistakes = mistakes;
    }

    List<Quota> read(Field all) {
        Map<ClientQuotaEntity, Quota> quotas = new LinkedHashMap<>();
        for (Field entry : yaml.list(all)) {
            Map<String, Field> fields = yaml.mapping(new Field("a quota", entry.line(), entry.value()), KEYS);
            Quota quota = new Quota(entity(fields, entry), values(fields, entry), entry.line());
            Quota first = quotas.putIfAbsent(quota.entity(), quota);
            if (first != null && !quota.entity().entries().isEmpty()) {
                mistakes.add(entry.line(), "the quotas of these clients are already in line " + first.line());
            }
        }
        return List.copyOf(quotas.values());
    }

    private ClientQuotaEntity entity(Map<String, Field> fields, Field entry) {
        Map<String, @Nullable String> names = new HashMap<>();
        TYPES.stream()
                .map(fields::get)
                .filter(Objects::nonNull)
                .forEach(field -> names.put(field.key(), yaml.text(field)));
        Field defaults = fields.get(DEFAULT);
        for (Field field : defaults == null ? List.<Field>of() : yaml.oneOrMore(defaults)) {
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

    private Map<String, Double> values(Map<String, Field> fields, Field entry) {
        if (QUOTAS.stream().noneMatch(fields::containsKey)) {
            mistakes.add(entry.line(), "a quota needs at least one of " + String.join(", ", QUOTAS));
        }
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
