package io.highwater.cli.apply;

import io.highwater.broker.config.SettingTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * What a cluster has refused of one topic, group, principal or ACL.
 *
 * @param operation that the change needs
 */
public record RefusedItems(List<? extends Item> items, String operation, ApiError error) {
    boolean lacksRight() {
        return error.error().exception() instanceof AuthorizationException;
    }

    /** Puts it into words, at the line of its cause. */
    void addTo(Mistakes mistakes) {
        Item first = items.getFirst();
        boolean isNamed = first instanceof Item.Topic
                || (first instanceof Item.Change change && !change.resource().isDefault());
        if (lacksRight()) {
            mistakes.add(
                    first.line(), "this user needs " + operation + " on the " + (isNamed ? first.label() : "cluster"));
            return;
        }
        Map<FileLine, String> explained = error.is(Errors.INVALID_CONFIG) ? wrongSettings() : Map.of();
        explained.forEach(mistakes::add);
        if (explained.isEmpty()) {
            mistakes.add(
                    first.line(),
                    "the cluster refuses " + (isNamed ? "the " + first.label() : "this") + ": "
                            + error.messageWithFallback());
        }
    }

    /** A cluster names only the first. */
    private Map<FileLine, String> wrongSettings() {
        Map<FileLine, String> found = new HashMap<>();
        for (Item item : items) {
            if (item instanceof Item.Topic topic && topic.settings() != null) {
                topic.settings()
                        .byName()
                        .forEach((name, value) -> check(SettingTable.TOPIC, name, value.text(), value.line(), found));
            } else if (item instanceof Item.Change change
                    && change.to() != null
                    && !change.resource().isDefault()) {
                check(
                        change.resource().type() == ConfigResource.Type.GROUP ? SettingTable.GROUP : SettingTable.TOPIC,
                        change.name(),
                        change.to(),
                        change.line(),
                        found);
            }
        }
        return found;
    }

    private static void check(
            SettingTable table, String name, String text, FileLine line, Map<FileLine, String> found) {
        Optional.ofNullable(SettingValues.mistakeIn(table, name, text))
                .ifPresent(mistake -> found.merge(line, mistake, (one, other) -> one + "; " + other));
    }
}
