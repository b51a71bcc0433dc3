package io.highwater.controlplane.controller;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.image.AclsDelta;
import org.apache.kafka.image.ClientQuotasDelta;
import org.apache.kafka.image.ConfigurationsDelta;
import org.apache.kafka.image.DelegationTokenDelta;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/** Estimates the heap of the metadata that {@link MetadataRoom} limits: what an image has, and what a request adds. */
final class MetadataWeights {
    /** The controller, the image and a snapshot under way each have a copy. */
    private static final int BYTES_PER_CHARACTER = 3;

    private static final int ENTRY_BYTES = 200;

    /** Brokers compile each {@code match} of client metrics, twice during a change, and split its {@code metrics}. */
    private static final int CLIENT_METRICS_FACTOR = 64;

    /** Settings up to this weight come with any new topic, as the limit on partitions bounds their number. */
    private static final int FREE_TOPIC_BYTES = 2_500;

    private MetadataWeights() {}

    /** Told apart by who may add them, so that no tenant takes the administrators' room. */
    enum Kind {
        TOPICS("settings of topics"),
        GROUPS("settings of groups"),
        TOKENS("delegation tokens"),
        CLUSTER("ACLs, quotas, users, and settings of brokers and client metrics");

        private final String words;

        Kind(String words) {
            this.words = words;
        }

        String inWords() {
            return words;
        }
    }

    static boolean changes(MetadataDelta delta) {
        return delta.configsDelta() != null
                || delta.aclsDelta() != null
                || delta.clientQuotasDelta() != null
                || delta.scramDelta() != null
                || delta.delegationTokenDelta() != null;
    }

    static Map<Kind, Long> of(MetadataImage image) {
        return of(image, null);
    }

    /**
     * The weights of the next image, from only the entries that have changed.
     *
     * @param before of the image that the delta changes
     */
    static Map<Kind, Long> after(Map<Kind, Long> before, MetadataDelta delta, MetadataImage next) {
        Map<Kind, Long> sums = of(next, delta);
        before.forEach((kind, bytes) -> add(sums, kind, bytes));
        of(delta.image(), delta).forEach((kind, bytes) -> sums.merge(kind, -bytes, Long::sum));
        return sums;
    }

    /** @param only if not null, only the entries that it names count */
    private static Map<Kind, Long> of(MetadataImage image, @Nullable MetadataDelta only) {
        Map<Kind, Long> sums = new EnumMap<>(Kind.class);
        part(image.configs().resourceData(), only, MetadataDelta::configsDelta, ConfigurationsDelta::changes)
                .forEach((resource, settings) -> add(sums, kindOf(resource), of(resource, settings.data())));
        part(image.acls().acls(), only, MetadataDelta::aclsDelta, AclsDelta::changes)
                .values()
                .forEach(acl -> add(sums, Kind.CLUSTER, ofAcl(acl.resourceName(), acl.principal(), acl.host())));
        part(image.clientQuotas().entities(), only, MetadataDelta::clientQuotasDelta, ClientQuotasDelta::changes)
                .keySet()
                .forEach(entity -> add(sums, Kind.CLUSTER, ofAll(entity.entries().values().stream())));
        image.scram()
                .mechanisms()
                .forEach((mechanism, users) -> part(
                                users,
                                only,
                                MetadataDelta::scramDelta,
                                scram -> scram.changes().get(mechanism))
                        .forEach((name, user) -> add(sums, Kind.CLUSTER, ofUser(name, user.salt().length))));
        part(
                        image.delegationTokens().tokens(),
                        only,
                        MetadataDelta::delegationTokenDelta,
                        DelegationTokenDelta::changes)
                .values()
                .forEach(token -> add(
                        sums,
                        Kind.TOKENS,
                        ofToken(
                                token.tokenInformation().ownerAsString(),
                                token.tokenInformation().renewersAsString().stream())));
        return sums;
    }

    private static <K, V, D> Map<K, V> part(
            Map<K, V> all,
            @Nullable MetadataDelta only,
            Function<MetadataDelta, @Nullable D> section,
            Function<D, @Nullable Map<K, ?>> changes) {
        if (only == null) {
            return all;
        }
        Map<K, V> part = new HashMap<>();
        Optional.ofNullable(section.apply(only))
                .map(changes)
                .ifPresent(changed -> changed.keySet().forEach(key -> part.computeIfAbsent(key, all::get)));
        return part;
    }

    /** Only kinds that grow have an entry. */
    static Map<Kind, Long> addedBy(ApiMessage request, MetadataImage image) {
        Map<Kind, Long> sums = new EnumMap<>(Kind.class);
        if (request instanceof IncrementalAlterConfigsRequestData alter) {
            alter.resources().forEach(resource -> addChange(sums, resource, image));
        } else if (request instanceof AlterConfigsRequestData alter) {
            for (var resource : alter.resources()) {
                Map<String, String> after = new HashMap<>();
                resource.configs().forEach(config -> after.put(config.name(), config.value()));
                addGrowth(sums, resourceOf(resource.resourceType(), resource.resourceName()), after, image);
            }
        } else if (request instanceof CreateTopicsRequestData create) {
            for (var topic : create.topics()) {
                Map<String, String> settings = new HashMap<>();
                topic.configs().forEach(config -> settings.put(config.name(), config.value()));
                add(sums, Kind.TOPICS, of(topic.name(), settings) - FREE_TOPIC_BYTES);
            }
        } else if (request instanceof CreateAclsRequestData create) {
            create.creations()
                    .forEach(acl -> add(sums, Kind.CLUSTER, ofAcl(acl.resourceName(), acl.principal(), acl.host())));
        } else if (request instanceof AlterClientQuotasRequestData alter) {
            alter.entries().stream()
                    .filter(entry -> entry.ops().stream().anyMatch(op -> !op.remove()) && !exists(entry, image))
                    .forEach(entry -> add(
                            sums,
                            Kind.CLUSTER,
                            ofAll(entry.entity().stream().map(AlterClientQuotasRequestData.EntityData::entityName))));
        } else if (request instanceof AlterUserScramCredentialsRequestData alter) {
            alter.upsertions().stream()
                    .filter(user -> !exists(user, image))
                    .forEach(user -> add(sums, Kind.CLUSTER, ofUser(user.name(), user.salt().length)));
        } else if (request instanceof CreateDelegationTokenRequestData create) {
            long bytes = ofToken(
                    create.ownerPrincipalName(),
                    create.renewers().stream().map(renewer -> renewer.principalType() + renewer.principalName()));
            add(sums, Kind.TOKENS, bytes);
        }
        return sums;
    }

    private static boolean exists(AlterClientQuotasRequestData.EntryData quota, MetadataImage image) {
        Map<String, String> names = new HashMap<>();
        quota.entity().forEach(part -> names.put(part.entityType(), part.entityName()));
        return image.clientQuotas().entities().containsKey(new ClientQuotaEntity(names));
    }

    /** Whether it only replaces a password, with a salt of the usual size. */
    private static boolean exists(
            AlterUserScramCredentialsRequestData.ScramCredentialUpsertion user, MetadataImage image) {
        return user.salt().length <= ENTRY_BYTES
                && image.scram()
                        .mechanisms()
                        .getOrDefault(ScramMechanism.fromType(user.mechanism()), Map.of())
                        .containsKey(user.name());
    }

    private static void addChange(
            Map<Kind, Long> sums, IncrementalAlterConfigsRequestData.AlterConfigsResource change, MetadataImage image) {
        ConfigResource resource = resourceOf(change.resourceType(), change.resourceName());
        Map<String, String> after = new HashMap<>(image.configs().configMapForResource(resource));
        for (var config : change.configs()) {
            if (config.configOperation() == OpType.SET.id()) {
                after.put(config.name(), config.value());
            } else if (config.configOperation() == OpType.APPEND.id()) {
                after.put(config.name(), after.getOrDefault(config.name(), "") + config.value());
            }
        }
        addGrowth(sums, resource, after, image);
    }

    private static void addGrowth(
            Map<Kind, Long> sums, ConfigResource resource, Map<String, String> after, MetadataImage image) {
        Map<String, String> before = image.configs().configMapForResource(resource);
        add(sums, kindOf(resource), of(resource, after) - of(resource, before));
    }

    private static void add(Map<Kind, Long> sums, Kind kind, long bytes) {
        if (bytes > 0) {
            sums.merge(kind, bytes, Long::sum);
        }
    }

    private static ConfigResource resourceOf(byte type, String name) {
        return new ConfigResource(ConfigResource.Type.forId(type), name);
    }

    private static Kind kindOf(ConfigResource resource) {
        return switch (resource.type()) {
            case TOPIC -> Kind.TOPICS;
            case GROUP -> Kind.GROUPS;
            default -> Kind.CLUSTER;
        };
    }

    private static long of(ConfigResource resource, Map<String, String> settings) {
        long compiled = resource.type() == ConfigResource.Type.CLIENT_METRICS
                ? CLIENT_METRICS_FACTOR * (ofText(settings.get("match")) + ofText(settings.get("metrics")) / 8)
                : 0;
        return of(resource.name(), settings) + compiled;
    }

    /** Each record of a setting has the name of its resource. */
    private static long of(String resource, Map<String, String> settings) {
        long bytes = 0;
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            bytes += ENTRY_BYTES + ofText(resource) + ofText(setting.getKey()) + ofText(setting.getValue());
        }
        return bytes;
    }

    private static long ofAcl(String resource, String principal, String host) {
        return 2L * ENTRY_BYTES + ofText(resource) + ofText(principal) + ofText(host);
    }

    private static long ofUser(String name, int saltBytes) {
        return 4L * ENTRY_BYTES + ofText(name) + (long) BYTES_PER_CHARACTER * saltBytes;
    }

    private static long ofToken(@Nullable String owner, Stream<String> renewers) {
        return 4L * ENTRY_BYTES + ofText(owner) + ofAll(renewers);
    }

    private static long ofAll(Stream<String> names) {
        return ENTRY_BYTES + names.mapToLong(name -> ENTRY_BYTES + ofText(name)).sum();
    }

    private static long ofText(@Nullable String text) {
        return text == null ? 0 : (long) BYTES_PER_CHARACTER * text.length();
    }
}
