package io.highwater.controlplane;

import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.feature.SupportedVersionRange;
import org.apache.kafka.controller.QuorumFeatures;
import org.apache.kafka.metadata.VersionRange;
import org.apache.kafka.server.common.MetadataVersion;

/** The feature levels this build can run with. */
public final class SupportedFeatures {
    /** By feature name. */
    public static final Map<String, SupportedVersionRange> RANGES = ranges();

    private SupportedFeatures() {}

    /** The same, for the classes of Kafka's controller. */
    public static Map<String, VersionRange> library() {
        return QuorumFeatures.defaultSupportedFeatureMap(false);
    }

    /** Whether the cluster's metadata can contain cordoned log directories. */
    public static boolean knowsCordonedDirectories(ClusterImage image) {
        Short level = image.finalizedFeatures().get(MetadataVersion.FEATURE_NAME);
        return level != null && MetadataVersion.fromFeatureLevel(level).isCordonedLogDirsSupported();
    }

    /** Whether the cluster's metadata version is too old for controllers to register their addresses. */
    public static boolean lacksControllerRegistrations(ClusterImage image) {
        Short level = image.finalizedFeatures().get(MetadataVersion.FEATURE_NAME);
        return level != null && !MetadataVersion.fromFeatureLevel(level).isControllerRegistrationSupported();
    }

    private static Map<String, SupportedVersionRange> ranges() {
        Map<String, SupportedVersionRange> ranges = new TreeMap<>();
        library().forEach((name, range) -> ranges.put(name, new SupportedVersionRange(range.min(), range.max())));
        return java.util.Collections.unmodifiableMap(ranges);
    }
}
