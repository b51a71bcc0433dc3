package io.highwater.cli.apply;

import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.jspecify.annotations.Nullable;

/** One thing that files ask for, or that a cluster has beyond them. */
public sealed interface Item permits Item.Topic, Item.Acl, Item.Quota, Item.User, Item.Change {
    /** Where a file asks for it, or claims it. */
    FileLine line();

    /** Identifies it. Clusters store a hash of this text, so it must never change. */
    String key();

    /** For messages. */
    default String label() {
        return key();
    }

    /**
     * What is null is the broker's default for a new topic, and stays as it is for an existing one.
     *
     * @param settings all that differ from the brokers' defaults
     */
    record Topic(
            String name,
            @Nullable Integer partitions,
            @Nullable Short replicationFactor,
            @Nullable FileSettings settings,
            FileLine line)
            implements Item {
        @Override
        public String key() {
            return "topic " + name;
        }

        /** The settings without their lines. */
        public SortedMap<String, String> values() {
            return settings == null ? new TreeMap<>() : settings.values();
        }
    }

    /** One operation of an entry of {@code acls}. */
    record Acl(AclBinding binding, FileLine line) implements Item {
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
            return "ACL " + DifferencesText.of(binding);
        }
    }

    /** One value of an entry of {@code quotas}. In the entity, the name null is the default. */
    record Quota(ClientQuotaEntity entity, String name, double value, FileLine line) implements Item {
        @Override
        public String key() {
            return new TreeMap<>(entity.entries())
                    .entrySet().stream()
                            .map(part -> part.getValue() == null
                                    ? "default " + part.getKey()
                                    : part.getKey() + " " + part.getValue())
                            .collect(Collectors.joining(" and ", "quota " + name + " of ", ""));
        }
    }

    /** A SCRAM user, whose password is null if it is set elsewhere. */
    record User(String name, @Nullable Password password, FileLine line) implements Item {
        @Override
        public String key() {
            return "user " + name;
        }

        public String principal() {
            return Ownership.USER + name;
        }
    }

    /**
     * Of one setting of a topic, a group, or all brokers.
     *
     * @param from null if the resource has no value of its own
     * @param to null returns it to the default
     * @param result the value in force afterwards; null if it is a default that cannot be read
     * @param loss how it drops records, as a clause
     * @param waitsForReplicas a minimum of in-sync replicas that could stop writes during the moves
     */
    record Change(
            ConfigResource resource,
            String name,
            @Nullable String from,
            @Nullable String to,
            @Nullable String result,
            @Nullable String loss,
            boolean waitsForReplicas,
            FileLine line)
            implements Item {
        @Override
        public String key() {
            return "setting " + name + " of " + label();
        }

        @Override
        public String label() {
            return resource.isDefault() ? "defaults" : AclEntries.word(resource.type()) + " " + resource.name();
        }
    }
}
