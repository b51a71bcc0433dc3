package io.highwater.wire.frame;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.jspecify.annotations.Nullable;

/**
 * The heap that one number in a request stands for. An element of an array becomes the same objects in every version,
 * but old versions send fewer of its fields, so their numbers count for more. Hot. Any thread.
 */
final class NumberCost {
    /** In the version that sends the most fields. */
    static final int MIN_BYTES = 64;

    private static final Map<ApiKeys, int[]> BY_VERSION = new ConcurrentHashMap<>();

    private NumberCost() {}

    static int bytes(ApiKeys api, short version) {
        return BY_VERSION.computeIfAbsent(api, NumberCost::ofAllVersions)[version];
    }

    private static int[] ofAllVersions(ApiKeys api) {
        Schema[] schemas = api.messageType.requestSchemas();
        Map<String, Integer> maxFields = new HashMap<>();
        for (Schema schema : schemas) {
            fieldsOfElements(schema).forEach((array, fields) -> maxFields.merge(array, fields, Math::max));
        }
        int[] costs = new int[schemas.length];
        for (int version = 0; version < schemas.length; version++) {
            costs[version] = fieldsOfElements(schemas[version]).entrySet().stream()
                    .mapToInt(array -> MIN_BYTES * maxFields.getOrDefault(array.getKey(), 0) / array.getValue())
                    .max()
                    .orElse(MIN_BYTES);
        }
        return costs;
    }

    /** How many fields the elements of each array have, by the array's path. A removed version has a null schema. */
    private static Map<String, Integer> fieldsOfElements(@Nullable Schema schema) {
        Map<String, Integer> counts = new HashMap<>();
        for (BoundField field : schema == null ? new BoundField[0] : schema.fields()) {
            if (field.def.type.arrayElementType().orElse(null) instanceof Schema element) {
                counts.put(field.def.name, element.numFields());
                fieldsOfElements(element).forEach((inner, fields) -> counts.put(field.def.name + "." + inner, fields));
            }
        }
        return counts;
    }
}
