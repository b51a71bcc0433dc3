package io.highwater.broker.config;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** The allowed values of a setting. The heads of the setting tables explain how they are written. */
abstract class AllowedValues {
    /** Whether a parsed value is allowed. */
    abstract boolean allows(@Nullable Object value);

    /** Completes the sentence "allowed is ...". */
    abstract String inWords();

    static AllowedValues parse(String text) {
        return switch (text) {
            case "-" -> new Anything();
            case "present" -> new Present();
            case "filled" -> new Filled();
            case "reset" -> new OffsetReset();
            case "external" -> new ExternalTopic();
            default -> text.contains("..") ? Range.parse(text) : OneOf.parse(text);
        };
    }

    /** The allowed values of a log setting; null for any. */
    static AllowedValues of(ConfigDef.@Nullable Validator validator) {
        return validator == null ? new Anything() : new Validated(validator);
    }

    /**
     * Converts a validator of Kafka, whose text is a range such as {@code [1,...,9]} or a list such as {@code [a, b]}.
     */
    private static final class Validated extends AllowedValues {
        private final ConfigDef.Validator validator;

        private Validated(ConfigDef.Validator validator) {
            this.validator = validator;
        }

        @Override
        boolean allows(@Nullable Object value) {
            try {
                validator.ensureValid("", value);
                return true;
            } catch (ConfigException e) {
                return false;
            }
        }

        @Override
        String inWords() {
            return validator
                    .toString()
                    .replaceFirst("^\\[(.*)]$", "$1")
                    .replaceFirst("^(-?[\\d.]+),\\.\\.\\.,(-?[\\d.]+)$", "$1 to $2")
                    .replaceFirst(",\\.\\.\\.$", " or more");
        }
    }

    /** Whatever parses. */
    private static final class Anything extends AllowedValues {
        @Override
        boolean allows(@Nullable Object value) {
            return true;
        }

        @Override
        String inWords() {
            return "any value of its type";
        }
    }

    private static final class Present extends AllowedValues {
        @Override
        boolean allows(@Nullable Object value) {
            return value != null;
        }

        @Override
        String inWords() {
            return "any value, even an empty one";
        }
    }

    /** A string or list that is not empty; it need not be set. */
    private static final class Filled extends AllowedValues {
        @Override
        boolean allows(@Nullable Object value) {
            return value == null
                    || (value instanceof List<?> list
                            ? !list.isEmpty()
                            : !value.toString().isEmpty());
        }

        @Override
        String inWords() {
            return "anything but an empty value";
        }
    }

    /** Where a share group begins. */
    private static final class OffsetReset extends AllowedValues {
        private static final String BY_DURATION = "by_duration:";

        @Override
        boolean allows(@Nullable Object value) {
            String text = String.valueOf(value);
            try {
                return text.startsWith(BY_DURATION)
                        ? !Duration.parse(text.substring(BY_DURATION.length())).isNegative()
                        : text.equals("earliest") || text.equals("latest");
            } catch (DateTimeParseException e) {
                return false;
            }
        }

        @Override
        String inWords() {
            return "earliest, latest, or by_duration: with an ISO 8601 duration such as PT1H";
        }
    }

    private static final class ExternalTopic extends AllowedValues {
        @Override
        boolean allows(@Nullable Object value) {
            return !String.valueOf(value).startsWith("__");
        }

        @Override
        String inWords() {
            return "a name that does not start with __";
        }
    }

    /** A number in a range (inclusive), or one other number. */
    private static final class Range extends AllowedValues {
        private final double least;
        private final double most;
        private final double beside;
        private final String words;

        private Range(double least, double most, double beside, String words) {
            this.least = least;
            this.most = most;
            this.beside = beside;
            this.words = words;
        }

        static Range parse(String text) {
            String[] rangeAndBeside = text.split(",", 2);
            String[] ends = rangeAndBeside[0].split("\\.\\.", 2);
            double least = Double.parseDouble(ends[0]);
            double most = ends[1].isEmpty() ? Double.POSITIVE_INFINITY : Double.parseDouble(ends[1]);
            double beside = rangeAndBeside.length == 1 ? Double.NaN : Double.parseDouble(rangeAndBeside[1]);
            String words = ends[1].isEmpty() ? ends[0] + " or more" : ends[0] + " to " + ends[1];
            return new Range(least, most, beside, Double.isNaN(beside) ? words : words + ", or " + rangeAndBeside[1]);
        }

        @Override
        boolean allows(@Nullable Object value) {
            if (!(value instanceof Number number)) {
                return value == null;
            }
            double asked = number.doubleValue();
            return (asked >= least && asked <= most) || asked == beside;
        }

        @Override
        String inWords() {
            return words;
        }
    }

    /** One of some words; for a list, each element must be one. */
    private static final class OneOf extends AllowedValues {
        private final List<String> words;
        private final boolean anyCase;

        private OneOf(List<String> words, boolean anyCase) {
            this.words = words;
            this.anyCase = anyCase;
        }

        static OneOf parse(String text) {
            boolean anyCase = text.endsWith("|?i");
            String plain = anyCase ? text.substring(0, text.length() - "|?i".length()) : text;
            return new OneOf(List.copyOf(Arrays.asList(plain.split("\\|", -1))), anyCase);
        }

        @Override
        boolean allows(@Nullable Object value) {
            if (value instanceof List<?> list) {
                return list.stream().allMatch(each -> isOne(String.valueOf(each)));
            }
            return value != null && isOne(value.toString());
        }

        private boolean isOne(String asked) {
            return words.stream().anyMatch(word -> anyCase ? word.equalsIgnoreCase(asked) : word.equals(asked));
        }

        @Override
        String inWords() {
            return (anyCase ? "in any case: " : "") + String.join(", ", words);
        }
    }
}
