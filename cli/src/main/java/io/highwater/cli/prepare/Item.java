package io.highwater.cli.prepare;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.cli.apply.ClusterFile;
import io.highwater.cli.apply.SettingValues;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.jspecify.annotations.Nullable;

/** One thing that a file asks for, and that a cluster is prepared with at most once. */
sealed interface Item {
    /** The name of its file. */
    String file();

    int line();

    /** Identifies it. Clusters store a hash of this text, so it must never change. */
    String key();

    /** For messages. */
    default String label() {
        return key();
    }

    /** How the cluster's one differs from the file's; null if the cluster has none. */
    @Nullable
    List<String> differences(ClusterImage image, Set<AclBinding> acls);

    record Topic(String file, int line, ClusterFile.Topic wanted) implements Item {
        @Override
        public String key() {
            return "topic " + wanted.name();
        }

        int partitions(BrokerConfig config) {
            return Objects.requireNonNullElse(wanted.partitions(), config.getInt("num.partitions"));
        }

        int factor(BrokerConfig config) {
            Short own = wanted.replicationFactor();
            return own == null ? config.getInt("default.replication.factor") : own;
        }

        @Override
        public @Nullable List<String> differences(ClusterImage image, Set<AclBinding> acls) {
            TopicView topic = image.topic(wanted.name());
            if (topic == null) {
                return null;
            }
            List<String> found = new ArrayList<>();
            compare("partitions", topic.partitions().size(), wanted.partitions(), found);
            compare(
                    "replication.factor",
                    topic.partitions().get(0).replicas().size(),
                    wanted.replicationFactor(),
                    found);
            Map<String, String> own = image.config(new ConfigResource(ConfigResource.Type.TOPIC, wanted.name()));
            wanted.values().forEach((name, value) -> {
                if (!SettingValues.areEqual(name, own.get(name), value)) {
                    compare(name, own.getOrDefault(name, "unset"), value, found);
                }
            });
            return found;
        }
    }

    record Acl(String file, int line, AclBinding binding) implements Item {
        @Override
        public String key() {
            var entry = binding.entry();
            var pattern = binding.pattern();
            return String.join(
                    "\0",
                    "acl",
                    entry.principal(),
                    entry.host(),
                    pattern.name(),
                    entry.permissionType().code() + " " + entry.operation().code(),
                    pattern.resourceType().code() + " " + pattern.patternType().code());
        }

        @Override
        public String label() {
            var entry = binding.entry();
            return "ACL to %s %s %s on %s %s"
                    .formatted(
                            entry.permissionType().name().toLowerCase(Locale.ROOT),
                            entry.principal(),
                            entry.operation(),
                            binding.pattern().resourceType(),
                            binding.pattern().name());
        }

        @Override
        public @Nullable List<String> differences(ClusterImage image, Set<AclBinding> acls) {
            return acls.contains(binding) ? List.of() : null;
        }
    }

    record Quota(String file, int line, ClientQuotaEntity entity, String name, double value) implements Item {
        @Override
        public String key() {
            return new TreeMap<>(entity.entries())
                    .entrySet().stream()
                            .map(part -> part.getValue() == null
                                    ? "default " + part.getKey()
                                    : part.getKey() + " " + part.getValue())
                            .collect(Collectors.joining(" and ", "quota " + name + " of ", ""));
        }

        @Override
        public @Nullable List<String> differences(ClusterImage image, Set<AclBinding> acls) {
            var request = new DescribeClientQuotasRequestData().setStrict(true);
            entity.entries()
                    .forEach((type, match) -> request.components()
                            .add(new ComponentData()
                                    .setEntityType(type)
                                    .setMatch(match)
                                    .setMatchType(
                                            match == null
                                                    ? DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT
                                                    : DescribeClientQuotasRequest.MATCH_TYPE_EXACT)));
            var entries = image.clientQuotas().describe(request).entries();
            if (entries == null) {
                return null;
            }
            return entries.stream()
                    .flatMap(entry -> entry.values().stream())
                    .filter(each -> each.key().equals(name))
                    .findAny()
                    .map(each -> compare("its value", each.value(), value, new ArrayList<>()))
                    .orElse(null);
        }
    }

    private static List<String> compare(String name, Object present, @Nullable Object wanted, List<String> found) {
        if (wanted != null && !wanted.toString().equals(present.toString())) {
            found.add(name + " is " + present + ", not " + wanted);
        }
        return found;
    }
}
