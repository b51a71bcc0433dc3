package io.highwater.broker.observe.lint;

import org.jspecify.annotations.Nullable;

/**
 * Something that makes records less safe than they could be.
 *
 * @param rule its kind
 * @param severity {@code warning} or {@code info}
 * @param topic the topic it is about; null if it is about the cluster
 * @param text what it is
 * @param fix what could be done
 */
public record LintFinding(
        String rule, String severity, @Nullable String topic, String text, String fix) {
    /** The finding for a sentence about a codec or a metrics reporter that a node cannot load. */
    public static LintFinding notLoaded(int nodeId, String sentence) {
        return new LintFinding(
                LintRule.NOT_LOADED.label(),
                "warning",
                null,
                "node " + nodeId + ": " + sentence,
                "remove the cause, and restart the node");
    }
}
