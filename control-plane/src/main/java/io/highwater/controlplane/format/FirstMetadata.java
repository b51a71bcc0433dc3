package io.highwater.controlplane.format;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import java.util.List;
import java.util.Map;
import org.apache.kafka.metadata.storage.Formatter;
import org.apache.kafka.server.common.MetadataVersion;
import org.jspecify.annotations.Nullable;

/**
 * What the metadata log of a new cluster begins with, as the options of Kafka's storage tool name it.
 *
 * @param scramUsers for example {@code SCRAM-SHA-512=[name=alice,password=secret]}
 * @param releaseVersion such as {@code 4.3} or {@code 4.3-IV0}; null for the newest
 * @param features the levels that differ from those of that release
 */
public record FirstMetadata(
        List<String> scramUsers, @Nullable String releaseVersion, Map<String, Short> features) {
    /** No users, and the feature levels of the newest release. */
    public static final FirstMetadata DEFAULT = new FirstMetadata(List.of(), null, Map.of());

    /** Of the oldest Kafka that Highwater can take over. */
    private static final MetadataVersion OLDEST = MetadataVersion.IBP_3_9_IV0;

    void applyTo(Formatter formatter) {
        formatter.setScramArguments(scramUsers).setReleaseVersion(metadataVersion());
        features.forEach(formatter::setFeatureLevel);
    }

    private MetadataVersion metadataVersion() {
        MetadataVersion newest = MetadataVersion.latestProduction();
        String allowed = "the release version is one from " + OLDEST + " to " + newest + ", not " + releaseVersion;
        try {
            MetadataVersion named =
                    releaseVersion == null ? newest : MetadataVersion.fromVersionString(releaseVersion, false);
            if (named.isLessThan(OLDEST)) {
                throw new ControlPlaneException(Reason.BAD_SETTING, allowed);
            }
            return named;
        } catch (IllegalArgumentException unknown) {
            throw new ControlPlaneException(Reason.BAD_SETTING, allowed, unknown);
        }
    }
}
