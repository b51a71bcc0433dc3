package io.highwater.testkit;

import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.Item;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * What a cluster has from its start, and again after each reset.
 *
 * @param topics each with its number of partitions
 */
record Declared(
        List<NewTopic> topics,
        List<AclBinding> acls,
        Map<ClientQuotaEntity, Map<String, Double>> quotas,
        Set<String> users) {
    Declared(List<NewTopic> topics) {
        this(topics, List.of(), Map.of(), Set.of());
    }

    /** These topics, and all that the file has. */
    Declared with(ClusterFile file, int defaultPartitions) {
        List<NewTopic> all = new ArrayList<>(topics);
        for (Item.Topic topic : file.topics()) {
            if (topics.stream().anyMatch(named -> named.name().equals(topic.name()))) {
                throw new IllegalArgumentException(
                        "the topic " + topic.name() + " is also in " + file.name() + "; name it only once");
            }
            int partitions = Objects.requireNonNullElse(topic.partitions(), defaultPartitions);
            all.add(new NewTopic(topic.name(), Optional.of(partitions), Optional.ofNullable(topic.replicationFactor()))
                    .configs(topic.values()));
        }
        Map<ClientQuotaEntity, Map<String, Double>> limits = new HashMap<>();
        file.quotas()
                .forEach(quota -> limits.computeIfAbsent(quota.entity(), none -> new HashMap<>())
                        .put(quota.name(), quota.value()));
        return new Declared(
                all,
                file.acls().stream().map(Item.Acl::binding).toList(),
                limits,
                file.users().stream().map(Item.User::name).collect(Collectors.toSet()));
    }
}
