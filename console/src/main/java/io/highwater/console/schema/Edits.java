package io.highwater.console.schema;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/** Tells what a user has changed in a decoded value from what a tool has rounded, as jq before 1.7 does with each number. */
final class Edits {
    private final JsonNode original;
    private final Set<BigDecimal> numbers = new HashSet<>();
    private final Map<Double, JsonNode> byDouble = new HashMap<>();

    Edits(JsonNode original) {
        this.original = original;
        collect(original);
    }

    /** Whether it differs by more than rounding. */
    boolean areIn(JsonNode value) {
        return !value.equals((one, other) -> isSame(one, other) ? 0 : 1, original);
    }

    /** Fails if the value has a rounded number, wherever that has moved to. */
    void checkNumbers(JsonNode value) throws Misfit {
        check(value, UnaryOperator.identity());
    }

    private boolean isSame(JsonNode value, JsonNode before) {
        if (!value.isNumber() || !before.isNumber()) {
            return value.equals(before);
        }
        return value.decimalValue().compareTo(before.decimalValue()) == 0
                || (isRounded(value) && value.doubleValue() == before.doubleValue());
    }

    private boolean isRounded(JsonNode number) {
        return byDouble.containsKey(number.doubleValue())
                && !numbers.contains(number.decimalValue().stripTrailingZeros())
                && !JsonInput.hasManyDigits(number);
    }

    private void collect(JsonNode node) {
        if (node.isNumber()) {
            numbers.add(node.decimalValue().stripTrailingZeros());
            byDouble.put(node.doubleValue(), node);
        }
        node.forEach(this::collect);
    }

    private void check(JsonNode value, UnaryOperator<Misfit> place) throws Misfit {
        if (value.isNumber() && isRounded(value)) {
            throw place.apply(new Misfit("looks like " + byDouble.get(value.doubleValue())
                    + " after a tool has rounded it; use jq 1.7 or later, or write the number as a string"));
        }
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            check(field.getValue(), misfit -> place.apply(misfit.in(field.getKey())));
        }
        for (int index = 0; value.isArray() && index < value.size(); index++) {
            int at = index;
            check(value.get(at), misfit -> place.apply(misfit.at(at)));
        }
    }
}
