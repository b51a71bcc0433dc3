package io.highwater.broker.api.cluster;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RetryWait;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.inspection.journal.KnownCauses;
import io.highwater.broker.inspection.journal.TopicChanges;
import io.highwater.broker.limits.StateLimit;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.access.Caller;
import io.highwater.coordination.runtime.StateTopicSettings;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates topics automatically when clients use them. Asks the controller once for each topic. All requests for
 * that topic share one wait, so a controller that does not answer delays only the first ones. Any thread.
 */
public final class TopicAutoCreation {
    private static final Logger LOG = LoggerFactory.getLogger(TopicAutoCreation.class);
    private static final short CREATE_TOPICS_VERSION = 7;
    private static final int AS_THE_CONTROLLER_HAS_IT = -1;
    private static final int MAX_REFUSED = 1_000;
    private static final int MAX_EXPLAINED = 32;

    private final ControlPlane controlPlane;
    private final LiveConfig config;
    private final List<StateTopicSettings> stateTopics;
    private final PartitionAdmission admission;
    private final ChangeVisibility visibility;
    private final KnownCauses causes;
    private final TopicChanges changes;
    private final Clock clock;
    private final RetryWait forController;
    private final RetryWait forCreations;

    /** Until the controller answers. Each future completes when requests stop waiting for that topic. */
    private final Map<String, Future<Void>> underWay = new ConcurrentHashMap<>();

    /** Topics whose last creation failed. No request waits for the next attempt. Emptied when it is full. */
    private final Set<String> refused = ConcurrentHashMap.newKeySet();

    /** Creates through this control plane, with what the configuration and the coordinators say about new topics. */
    public TopicAutoCreation(
            ControlPlane controlPlane,
            LiveConfig config,
            List<StateTopicSettings> stateTopics,
            PartitionAdmission admission,
            ChangeVisibility visibility,
            Clock clock,
            KnownCauses causes,
            TopicChanges changes) {
        this.changes = changes;
        this.causes = causes;
        this.visibility = visibility;
        this.clock = clock;
        this.forController = new RetryWait(clock);
        this.forCreations = new RetryWait(clock);
        this.admission = admission;
        this.controlPlane = controlPlane;
        this.config = config;
        this.stateTopics = stateTopics;
    }

    /**
     * Starts to create topics, unless they are being created already.
     *
     * @param names of topics that do not exist
     * @param onCreation gets what is worth an {@link #await}
     * @return the error for each topic: INVALID_TOPIC_EXCEPTION, POLICY_VIOLATION if there is no room, or
     *     UNKNOWN_TOPIC_OR_PARTITION, after which clients ask again
     */
    Map<String, Errors> start(Collection<String> names, ApiRequest request, Consumer<Future<Void>> onCreation) {
        Promise<Void> visible = Promise.promise();
        Map<String, Errors> toTell = new TreeMap<>();
        CreateTopicsRequestData.CreatableTopicCollection toCreate =
                new CreateTopicsRequestData.CreatableTopicCollection();
        for (String name : names) {
            if (!isValid(name)) {
                toTell.put(name, Errors.INVALID_TOPIC_EXCEPTION);
                continue;
            }
            toTell.put(name, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            Future<Void> earlier = underWay.putIfAbsent(name, visible.future());
            if (earlier == null) {
                toCreate.add(newTopic(name, config.current()));
            }
            if (!refused.contains(name)) {
                onCreation.accept(earlier == null ? visible.future() : earlier);
            }
        }
        Future<Boolean> created = admit(
                toCreate,
                request.caller(),
                causes::onCreationFailed,
                topic -> changes.add(new TopicChanges.Change(
                        TopicChanges.Kind.CREATED_BY_USE,
                        topic.name(),
                        topic.topicId(),
                        topic.numPartitions(),
                        request.act(clock.wallMs()))));
        if (created == null) {
            toCreate.forEach(topic -> toTell.put(topic.name(), StateLimit.ERROR));
            visible.complete();
        } else {
            forController
                    .until(request, created)
                    .compose(ended -> created.succeeded() && created.result()
                            ? visibility.await(request)
                            : Future.<Void>succeededFuture())
                    .onComplete(visible);
        }
        return toTell;
    }

    /** A client has asked for topics that do not exist, and its request or this broker forbids their creation. */
    void onForbidden(Collection<String> names) {
        boolean byBroker = !config.current().getBoolean("auto.create.topics.enable");
        names.stream().limit(MAX_EXPLAINED).forEach(name -> causes.onCreationForbidden(name, byBroker));
    }

    /** Waits until all brokers show the new topics, or their creation has failed. Never fails. */
    Future<Void> await(ApiRequest request, List<Future<Void>> creations) {
        return forCreations.until(request, Future.join(creations));
    }

    /**
     * Starts to create topics with their own partitions and settings, unless they are being created already.
     *
     * @param onFailure gets the name of each one that fails, and the cause
     */
    public void start(List<CreatableTopic> topics, Caller caller, BiConsumer<String, String> onFailure) {
        var toCreate = new CreateTopicsRequestData.CreatableTopicCollection();
        for (CreatableTopic topic : topics) {
            if (underWay.putIfAbsent(topic.name(), Future.succeededFuture()) == null) {
                toCreate.add(topic.duplicate());
            }
        }
        var unused = admit(toCreate, caller, onFailure, topic -> {});
    }

    /** Asks the controller, and tells whether any of the topics exists then. Null if there is no room for them. */
    private @Nullable Future<Boolean> admit(
            CreateTopicsRequestData.CreatableTopicCollection toCreate,
            Caller caller,
            BiConsumer<String, String> onFailure,
            Consumer<CreatableTopicResult> onCreated) {
        if (toCreate.isEmpty()) {
            return Future.succeededFuture(false);
        }
        long partitions = admission.added(toCreate);
        if (admission.reserve(partitions)) {
            return ask(toCreate, partitions, caller, onFailure, onCreated);
        }
        for (CreatableTopic topic : toCreate) {
            onFailure.accept(topic.name(), admission.refuse());
            underWay.remove(topic.name());
        }
        return null;
    }

    /** Whether Kafka allows a topic of that name. */
    static boolean isValid(String name) {
        try {
            Topic.validate(name);
            return true;
        } catch (InvalidTopicException e) {
            return false;
        }
    }

    private Future<Boolean> ask(
            CreateTopicsRequestData.CreatableTopicCollection topics,
            long reservedPartitions,
            Caller caller,
            BiConsumer<String, String> onFailure,
            Consumer<CreatableTopicResult> onCreated) {
        CreateTopicsRequestData request = new CreateTopicsRequestData()
                .setTopics(topics)
                .setTimeoutMs(config.current().getInt("request.timeout.ms"));
        Set<String> names = Set.copyOf(topics.stream().map(CreatableTopic::name).toList());
        LOG.info("creating topics that are used but do not exist: {}", names);
        return Future.fromCompletionStage(controlPlane
                .forward(new RequestHeader(ApiKeys.CREATE_TOPICS, CREATE_TOPICS_VERSION, "", 0), request, caller)
                .handle((answer, failure) -> {
                    admission.release(reservedPartitions);
                    if (answer instanceof CreateTopicsResponseData results) {
                        results.topics().stream()
                                .filter(topic -> topic.errorCode() == Errors.NONE.code())
                                .forEach(onCreated);
                    }
                    Set<String> failed = new HashSet<>();
                    finished(names, answer, failure, onFailure.andThen((name, cause) -> failed.add(name)));
                    remember(names, failed);
                    return failed.size() < names.size();
                }));
    }

    private void remember(Set<String> asked, Set<String> failed) {
        refused.removeAll(asked);
        if (refused.size() + failed.size() > MAX_REFUSED) {
            refused.clear();
        }
        failed.stream().limit(MAX_REFUSED).forEach(refused::add);
    }

    private void finished(
            Set<String> names,
            @Nullable ApiMessage answer,
            @Nullable Throwable failure,
            BiConsumer<String, String> onFailure) {
        names.forEach(underWay::remove);
        if (failure != null) {
            LOG.warn("could not create the topics {}: {}", names, failure.toString());
            names.forEach(name -> onFailure.accept(name, failure.toString()));
        } else if (answer instanceof CreateTopicsResponseData created) {
            var failed = created.topics().stream()
                    .filter(topic -> topic.errorCode() != Errors.NONE.code()
                            && topic.errorCode() != Errors.TOPIC_ALREADY_EXISTS.code())
                    .toList();
            failed.stream()
                    .findFirst()
                    .ifPresent(topic -> LOG.warn(
                            "could not create the topic {}{}: {} ({})",
                            topic.name(),
                            failed.size() > 1 ? " and " + (failed.size() - 1) + " more" : "",
                            Errors.forCode(topic.errorCode()),
                            topic.errorMessage()));
            failed.forEach(topic -> onFailure.accept(
                    topic.name(), new ApiError(topic.errorCode(), topic.errorMessage()).messageWithFallback()));
        }
    }

    private CreatableTopic newTopic(String name, BrokerConfig config) {
        for (StateTopicSettings topic : stateTopics) {
            if (topic.name().equals(name)) {
                return topic.asCreatable();
            }
        }
        return new CreatableTopic()
                .setName(name)
                .setNumPartitions(
                        config.isSet("num.partitions") ? config.getInt("num.partitions") : AS_THE_CONTROLLER_HAS_IT)
                .setReplicationFactor((short)
                        (config.isSet("default.replication.factor")
                                ? config.getInt("default.replication.factor")
                                : AS_THE_CONTROLLER_HAS_IT));
    }
}
