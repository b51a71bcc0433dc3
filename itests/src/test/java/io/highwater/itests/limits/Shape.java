package io.highwater.itests.limits;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Type;

/**
 * One way to make a request costly. All other fields are ordinary, and all other arrays have one element.
 *
 * @param array the path of the array that is as long as fits, such as {@code /topics/partitions}; empty for none
 * @param hasLongIds whether the client id and the free text outside that array are as long as allowed
 */
record Shape(ApiKeys api, short version, String array, Fill fill, boolean hasLongIds) {
    /** What the long array contains. */
    enum Fill {
        /** Other names and numbers in each element. The first one exists. */
        DISTINCT,
        /** The same existing name or number in each. */
        REPEATED,
        /** Distinct names that are as long as allowed. */
        LONG_NAMES
    }

    /** All shapes of one version, from its schema. */
    static List<Shape> of(ApiKeys api, short version) {
        List<Shape> shapes = new ArrayList<>(List.of(new Shape(api, version, "", Fill.DISTINCT, true)));
        addArrays(api, version, api.messageType.requestSchemas()[version], "", shapes);
        return shapes;
    }

    private static void addArrays(ApiKeys api, short version, Schema schema, String path, List<Shape> shapes) {
        for (BoundField field : schema.fields()) {
            String inner = path + "/" + field.def.name;
            Type element = field.def.type.arrayElementType().orElse(field.def.type);
            if (field.def.type.isArray()) {
                for (Fill fill : List.of(Fill.DISTINCT, Fill.REPEATED)) {
                    shapes.add(new Shape(api, version, inner, fill, false));
                    shapes.add(new Shape(api, version, inner, fill, true));
                }
                if (hasText(element)) {
                    shapes.add(new Shape(api, version, inner, Fill.LONG_NAMES, false));
                }
            }
            if (element instanceof Schema nested) {
                addArrays(api, version, nested, inner, shapes);
            }
        }
    }

    private static boolean hasText(Type type) {
        Type element = type.arrayElementType().orElse(type);
        return element instanceof Schema schema
                ? List.of(schema.fields()).stream().anyMatch(field -> hasText(field.def.type))
                : element.toString().matches(".*(STRING|BYTES)");
    }

    /** The field that numbers the requests of a session; null if this API has no sessions. */
    String sessionEpochField() {
        return List.of(api.messageType.requestSchemas()[version].fields()).stream()
                .map(field -> field.def.name)
                .filter(name -> name.endsWith("session_epoch"))
                .findAny()
                .orElse(null);
    }

    boolean mayWait() {
        return api.messageType.requestSchemas()[version].get("max_wait_ms") != null || api == ApiKeys.JOIN_GROUP;
    }

    /** The same for all versions. */
    String kind() {
        return api.name + array + " " + fill + (hasLongIds ? " with long ids" : "");
    }

    @Override
    public String toString() {
        return kind() + " v" + version;
    }
}
