package io.highwater.controlplane.controller;

import com.yammer.metrics.core.MetricsRegistry;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.MetadataMemory;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.SteadyTime;
import io.highwater.controlplane.SupportedFeatures;
import io.highwater.controlplane.TopicDefinition;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.image.MetadataFeed;
import io.highwater.controlplane.quorum.ControlExecutor;
import io.highwater.controlplane.quorum.Faults;
import io.highwater.controlplane.quorum.QuorumNode;
import io.highwater.controlplane.quorum.StaticConfig;
import io.highwater.controlplane.quota.QuotaCallback;
import io.highwater.controlplane.security.NodeSecurity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.BrokerHeartbeatRequestData;
import org.apache.kafka.common.message.BrokerHeartbeatResponseData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.controller.BrokerSessions;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.controller.QuorumFeatures;
import org.apache.kafka.controller.metrics.ControllerMetadataMetrics;
import org.apache.kafka.controller.metrics.QuorumControllerMetrics;
import org.apache.kafka.image.publisher.ControllerRegistrationsPublisher;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.metadata.bootstrap.BootstrapMetadata;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.config.DelegationTokenManagerConfigs;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller of this node, which is Kafka's own. It is a standby until the quorum elects it, and has its own
 * thread.
 */
public final class ControllerNode {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerNode.class);

    private final QuorumController controller;
    private final long sessionTimeoutNs;
    private final ControllerApis requests;
    private final List<AutoCloseable> policies;

    public ControllerNode(
            NodeSettings settings,
            NodeIdentity identity,
            StaticConfig config,
            QuorumNode quorum,
            MetadataFeed feed,
            ControlExecutor executor,
            NodeSecurity security,
            Supplier<ClusterImage> image,
            @Nullable QuotaCallback quotaCallback,
            Faults faults,
            MetricsRegistry metrics,
            MetadataMemory memory) {
        QuorumControllerMetrics measured = new QuorumControllerMetrics(Optional.of(metrics), SteadyTime.INSTANCE, (int)
                TimeUnit.NANOSECONDS.toMillis(config.sessionTimeoutNs()));
        Optional<CreateTopicPolicy> createTopic = config.createTopicPolicy();
        Optional<AlterConfigPolicy> alterConfig = config.alterConfigPolicy();
        this.policies = Stream.<Optional<? extends AutoCloseable>>of(createTopic, alterConfig)
                .flatMap(Optional::stream)
                .<AutoCloseable>map(policy -> policy)
                .toList();
        // An active controller looks at the sessions eight times within their timeout.
        PauseNoticingTime time = new PauseNoticingTime(SteadyTime.INSTANCE, config.sessionTimeoutNs() / 4);
        this.controller = build(
                settings, identity, config, quorum, feed, security, faults, measured, createTopic, alterConfig, time);
        time.onPause(pauseNs -> image.get()
                .brokers()
                .forEach(broker -> BrokerSessions.extend(controller, broker.id(), broker.brokerEpoch(), pauseNs)));
        this.sessionTimeoutNs = config.sessionTimeoutNs();
        ControllerMetadataMetrics seen = new ControllerMetadataMetrics(Optional.of(metrics));
        faults.onSurvived(seen::incrementMetadataErrorCount);
        feed.install(new RegistrationMetricsPublisher(seen, faults.survivable("controller metrics")));
        feed.install(new UncleanElections(metrics));
        ControllerRegistrationsPublisher controllers = new ControllerRegistrationsPublisher();
        feed.install(controllers);
        MetadataRoom room =
                new MetadataRoom(memory, () -> quorum.highWatermark().orElse(0));
        feed.install(room);
        requests = new ControllerApis(controller::isActive, new Envelopes(), room);
        new QuorumRequests(quorum, executor).addTo(requests);
        MutationQuotas quotas = new MutationQuotas(image, quotaCallback, config.mutationQuotaBurstSeconds());
        new TopicRequests(controller, config.deleteTopicEnabled(), quotas, image, StorableNames.of(settings))
                .addTo(requests);
        new ConfigRequests(controller).addTo(requests);
        new BrokerRequests(controller, this::endSession).addTo(requests);
        new SecurityRequests(controller, security.aclRequests(controller), security.metadata()).addTo(requests);
        new ClusterRequests(controller, identity, quorum, controllers, image).addTo(requests);
        feed.install(new BlockedElections(settings.nodeId(), partitions -> elect(ElectionType.UNCLEAN, partitions)));
    }

    private static QuorumController build(
            NodeSettings settings,
            NodeIdentity identity,
            StaticConfig config,
            QuorumNode quorum,
            MetadataFeed feed,
            NodeSecurity security,
            Faults faults,
            QuorumControllerMetrics metrics,
            Optional<CreateTopicPolicy> createTopicPolicy,
            Optional<AlterConfigPolicy> alterConfigPolicy,
            Time time) {
        DelegationTokenManagerConfigs tokens = config.delegationTokens();
        try {
            return new QuorumController.Builder(settings.nodeId(), identity.clusterId())
                    .setTime(time)
                    .setMetrics(metrics)
                    .setThreadNamePrefix("highwater-" + settings.nodeId() + "-controller-")
                    .setConfigSchema(schema(settings))
                    .setRaftClient(BoundedWrites.to(quorum.client()))
                    .setQuorumFeatures(
                            new QuorumFeatures(settings.nodeId(), SupportedFeatures.library(), config.voterIds()))
                    .setDefaultReplicationFactor(config.defaultReplicationFactor())
                    .setDefaultNumPartitions(config.numPartitions())
                    .setSessionTimeoutNs(config.sessionTimeoutNs())
                    .setLeaderImbalanceCheckIntervalNs(OptionalLong.empty()) // the node decides that (ADR 12)
                    .setMaxIdleIntervalNs(config.maxIdleNs())
                    .setUncleanLeaderElectionCheckIntervalMs(config.uncleanElectionIntervalMs())
                    .setCreateTopicPolicy(createTopicPolicy)
                    .setAlterConfigPolicy(alterConfigPolicy)
                    .setConfigurationValidator(new ConfigValidation(config, settings.groupSettingCheck()))
                    .setSupportedConfigChecker(feed.supportedSettings())
                    .setControllerPerformanceSamplePeriodMs(config.performanceSamplePeriodMs())
                    .setControllerPerformanceAlwaysLogThresholdMs(config.slowEventMs())
                    .setStaticConfig(new HashMap<>(config.given()))
                    .setBootstrapMetadata(bootstrap(settings))
                    .setDelegationTokenCache(security.credentials().tokens())
                    .setDelegationTokenSecretKey(
                            tokens.tokenAuthEnabled()
                                    ? tokens.delegationTokenSecretKey().value()
                                    : null)
                    .setDelegationTokenMaxLifeMs(tokens.delegationTokenMaxLifeMs())
                    .setDelegationTokenExpiryTimeMs(tokens.delegationTokenExpiryTimeMs())
                    .setDelegationTokenExpiryCheckIntervalMs(tokens.delegationTokenExpiryCheckIntervalMs())
                    .setFatalFaultHandler(faults.fatal("controller"))
                    .setNonFatalFaultHandler(faults.survivable("controller"))
                    .build();
        } catch (Exception failed) {
            throw new IllegalStateException("the controller could not be built", failed);
        }
    }

    /** Tells the controller which settings are lists or passwords, and their defaults. */
    private static KafkaConfigSchema schema(NodeSettings settings) {
        ConfigDef broker = new ConfigDef(LogConfig.SERVER_CONFIG_DEF);
        broker.configKeys().putAll(settings.brokerDefinition().configKeys());
        return new KafkaConfigSchema(
                Map.of(ConfigResource.Type.BROKER, broker, ConfigResource.Type.TOPIC, TopicDefinition.SETTINGS),
                ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS);
    }

    /** The first metadata of a directory in Kafka's older format. In the current one they are in the log. */
    private static BootstrapMetadata bootstrap(NodeSettings settings) {
        return java.nio.file.Files.exists(settings.metadataLogDirectory().resolve("bootstrap.checkpoint"))
                ? BootstrapMetadata.fromDirectory(settings.metadataLogDirectory())
                : BootstrapMetadata.fromVersion(MetadataVersion.latestProduction(), "this build");
    }

    public boolean isActive() {
        return controller.isActive();
    }

    public CompletionStage<ApiMessage> answer(ControllerCall call) {
        return requests.answer(call);
    }

    /** See {@link io.highwater.controlplane.ControlPlane#fence}. */
    public CompletionStage<Void> fence(int brokerId, long brokerEpoch) {
        BrokerHeartbeatRequestData wish = new BrokerHeartbeatRequestData()
                .setBrokerId(brokerId)
                .setBrokerEpoch(brokerEpoch)
                .setWantFence(true);
        return answerOwn(wish).thenAccept(answer -> {
            Errors refusal = Errors.forCode(((BrokerHeartbeatResponseData) answer).errorCode());
            if (refusal != Errors.NONE) {
                throw refusal.exception();
            }
        });
    }

    /** See {@link io.highwater.controlplane.ControlPlane#electPreferred}. */
    public CompletionStage<Void> electPreferred(List<TopicPartition> partitions) {
        return elect(ElectionType.PREFERRED, partitions);
    }

    private CompletionStage<Void> elect(ElectionType type, List<TopicPartition> partitions) {
        var topics = new ElectLeadersRequestData.TopicPartitionsCollection();
        partitions.stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList())))
                .forEach((topic, indexes) -> topics.add(new ElectLeadersRequestData.TopicPartitions()
                        .setTopic(topic)
                        .setPartitions(indexes)));
        return answerOwn(new ElectLeadersRequestData()
                        .setElectionType(type.value)
                        .setTopicPartitions(topics))
                .thenAccept(answer -> {
                    Errors refusal = Errors.forCode(((ElectLeadersResponseData) answer).errorCode());
                    if (refusal != Errors.NONE) {
                        throw refusal.exception();
                    }
                });
    }

    private CompletionStage<ApiMessage> answerOwn(ApiMessage request) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        RequestHeader header = new RequestHeader(api, api.latestVersion(), "controller-watch", 0);
        return answer(new ControllerCall(header, request, Caller.self(), Authorizer.ALLOWS_EVERYTHING, false));
    }

    /** The process of this registration has ended. Another one can register in its place at once. */
    public void endSession(int brokerId, long brokerEpoch) {
        BrokerSessions.end(controller, brokerId, brokerEpoch, sessionTimeoutNs);
    }

    public void beginShutdown() {
        controller.beginShutdown();
    }

    /** Waits for the controller's thread. */
    public void close() {
        try {
            controller.close();
        } catch (InterruptedException interrupted) {
            LOG.debug("interrupted while the controller stops", interrupted);
            Thread.currentThread().interrupt();
        }
        policies.forEach(policy -> Utils.closeQuietly(policy, "policy"));
    }
}
