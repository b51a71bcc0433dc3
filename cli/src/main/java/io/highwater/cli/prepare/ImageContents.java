package io.highwater.cli.prepare;

import io.highwater.broker.boot.StartingBroker;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.Contents;
import io.highwater.cli.apply.Item;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.SecurityMetadata;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;

/** Reads the {@link Contents} that files ask for from the metadata of a broker that starts. */
final class ImageContents {
    private ImageContents() {}

    static Contents of(StartingBroker broker, ClusterFile file) {
        ClusterImage image = broker.controlPlane().image();
        SecurityMetadata security = broker.controlPlane().securityMetadata();
        SortedMap<String, Contents.Topic> topics = new TreeMap<>();
        Map<Map<String, String>, Map<String, String>> inForce = new HashMap<>();
        for (Item.Topic wanted : file.topics()) {
            TopicView topic = image.topic(wanted.name());
            if (topic != null) {
                int factor = topic.partitions().getFirst().replicas().size();
                SortedMap<String, String> own = settingsOf(image, ConfigResource.Type.TOPIC, wanted.name());
                own.keySet().removeAll(TopicDefinition.TEMPORARY);
                topics.put(
                        wanted.name(),
                        new Contents.Topic(
                                topic.id(),
                                topic.partitions().size(),
                                factor,
                                factor,
                                factor,
                                false,
                                own,
                                inForce.computeIfAbsent(own, broker.config()::topicConfig)));
            }
        }
        SortedMap<String, SortedMap<String, String>> groups = new TreeMap<>();
        file.groups().keySet().forEach(name -> groups.put(name, settingsOf(image, ConfigResource.Type.GROUP, name)));
        // All at once, because the authorizer reads all of them for any filter.
        var acls = security.acls(
                new DescribeAclsRequest.Builder(AclBindingFilter.ANY).build().data());
        return new Contents(
                topics,
                image.topicNames().stream().anyMatch(name -> !name.startsWith("__")),
                Map.of(),
                new Contents.Brokers(broker.config().raw(), Set.of(), image.config(Contents.ALL_BROKERS), List.of()),
                groups,
                true, // without one, the controller says so
                Set.copyOf(DescribeAclsResponse.aclBindings(acls.resources())),
                Contents.quotasIn(image.clientQuotas().describe(new DescribeClientQuotasRequestData())),
                Contents.usersIn(security.scramUsers(new DescribeUserScramCredentialsRequestData().setUsers(null))));
    }

    private static SortedMap<String, String> settingsOf(ClusterImage image, ConfigResource.Type type, String name) {
        return new TreeMap<>(image.config(new ConfigResource(type, name)));
    }
}
