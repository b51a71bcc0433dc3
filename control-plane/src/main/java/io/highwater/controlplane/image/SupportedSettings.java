package io.highwater.controlplane.image;

import io.highwater.controlplane.TopicDefinition;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.metadata.SupportedConfigChecker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which settings in the metadata log count. An older Kafka may have given a topic one that Kafka 4 has removed;
 * the controller checks all settings of a topic together, so it would refuse every change. The names for other
 * resources all count, because the controller does not check them. Any thread.
 */
final class SupportedSettings implements SupportedConfigChecker {
    private static final Logger LOG = LoggerFactory.getLogger(SupportedSettings.class);
    private static final Set<String> OF_TOPICS = TopicDefinition.SETTINGS.names();

    /** At most the names that other versions of Kafka accept: a controller writes no other one. */
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    @Override
    public boolean isSupported(ConfigResource.Type type, String name) {
        if (type != ConfigResource.Type.TOPIC || OF_TOPICS.contains(name)) {
            return true;
        }
        if (logged.add(name)) {
            LOG.warn(
                    "the topic setting {} in the cluster's metadata is ignored; it is of another version of Kafka",
                    name);
        }
        return false;
    }
}
