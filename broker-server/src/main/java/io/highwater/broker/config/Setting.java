package io.highwater.broker.config;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one setting.
 *
 * @param name Kafka's name (or one of our own that start with {@code highwater.})
 * @param type Kafka's type
 * @param defaultText default as text, null when there is none
 * @param required whether it must be set
 * @param importance Kafka's importance
 * @param change how it can be changed while a broker runs
 * @param internal not shown by tools unless it is set
 * @param fallbacks broker settings that are the default for a topic or group, in this order
 * @param fate what Highwater does with it
 */
public record Setting(
        String name,
        ConfigDef.Type type,
        @Nullable String defaultText,
        boolean required,
        ConfigDef.Importance importance,
        Change change,
        boolean internal,
        List<Fallback> fallbacks,
        AllowedValues allowedValues,
        Fate fate) {

    /** How a setting can be changed while the broker runs. */
    public enum Change {
        /** Only the file, at start. */
        FIXED,
        /** One broker at a time. */
        BROKER,
        /** For one broker, or for all. */
        CLUSTER,
        /** Like {@link #CLUSTER}, but not in a file. */
        RATE,
        /** On the topic or group itself. */
        OWN
    }

    /**
     * A broker setting that is the default of a topic setting.
     *
     * @param name of the broker setting
     * @param factor from its unit to the topic setting's unit
     */
    public record Fallback(String name, long factor) {}

    /** Whether its value is secret. */
    public boolean sensitive() {
        return type == ConfigDef.Type.PASSWORD;
    }

    /** The allowed values, for a message. */
    public String allowedInWords() {
        return allowedValues.inWords();
    }

    /** The parsed default; null when there is none. */
    public @Nullable Object defaultValue() {
        return defaultText == null ? null : typed(defaultText);
    }

    /**
     * The typed value of a text, as Kafka reads it (trimmed; lists by comma, each entry once).
     *
     * @throws InvalidSettingException if it is of another type or not allowed
     */
    public @Nullable Object parse(@Nullable String text) {
        Object value = typed(text);
        if (!allowedValues.allows(value)) {
            throw refusal(text, "not allowed");
        }
        return value;
    }

    private @Nullable Object typed(@Nullable String text) {
        try {
            Object value = type == ConfigDef.Type.CLASS ? trimmed(text) : ConfigDef.parseType(name, text, type);
            return value instanceof List<?> list ? List.copyOf(new LinkedHashSet<>(list)) : value;
        } catch (ConfigException e) {
            throw refusal(text, "not a value of type " + type.name().toLowerCase(Locale.ROOT));
        }
    }

    private InvalidSettingException refusal(@Nullable String text, String why) {
        String shown = sensitive() ? "[hidden]" : String.valueOf(text);
        return new InvalidSettingException(
                name,
                name + "=" + shown + " is " + why + "; allowed is "
                        + type.name().toLowerCase(Locale.ROOT) + ", " + allowedInWords());
    }

    private static @Nullable String trimmed(@Nullable String text) {
        return text == null ? null : text.trim();
    }
}
