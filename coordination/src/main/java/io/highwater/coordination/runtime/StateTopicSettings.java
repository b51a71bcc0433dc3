package io.highwater.coordination.runtime;

import java.util.Map;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;

/**
 * The settings with which an internal topic is created when it is first needed.
 *
 * @param partitions the number of partitions, which can never change, because it decides which partition an id belongs
 *     to
 * @param configs topic settings by Kafka's names
 */
public record StateTopicSettings(String name, int partitions, short replicationFactor, Map<String, String> configs) {
    /** As a request to the controller has it. */
    public CreatableTopic asCreatable() {
        CreatableTopic topic =
                new CreatableTopic().setName(name).setNumPartitions(partitions).setReplicationFactor(replicationFactor);
        configs.forEach((setting, value) ->
                topic.configs().add(new CreatableTopicConfig().setName(setting).setValue(value)));
        return topic;
    }
}
