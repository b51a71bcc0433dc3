package io.highwater.console.schema;

import io.highwater.text.Phrases;
import org.jspecify.annotations.Nullable;

/**
 * A question to the registry. Each context of a registry has its own ids, and the subject says which context is meant.
 *
 * @param id null asks whether it has the subject, and for an encoder what its newest schema is
 */
record Lookup(String subject, @Nullable SchemaId id) {
    static String subjectOf(String topic, boolean isKey) {
        return topic + (isKey ? "-key" : "-value");
    }

    @Override
    public String toString() {
        return id == null ? "the subject " + Phrases.cut(subject) : id.toString();
    }
}
