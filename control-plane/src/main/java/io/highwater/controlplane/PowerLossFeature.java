package io.highwater.controlplane;

import java.util.Collection;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How a broker's registration tells the cluster when it last started after a power loss: as a feature of level 0, whose
 * name ends in that time. Kafka's controllers store such a feature too.
 */
public final class PowerLossFeature {
    private static final String PREFIX = "highwater.power.loss.";
    private static final Pattern NAME = Pattern.compile(Pattern.quote(PREFIX) + "\\d{1,18}");

    private PowerLossFeature() {}

    /** The name of the feature for that time. */
    public static String name(long powerLossMs) {
        return PREFIX + powerLossMs;
    }

    /** The time among a broker's features, if it has had a power loss. */
    public static Optional<Long> timeIn(Collection<String> features) {
        return features.stream()
                .filter(NAME.asMatchPredicate())
                .map(name -> Long.valueOf(name.substring(PREFIX.length())))
                .findAny();
    }
}
