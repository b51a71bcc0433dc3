package io.highwater.testkit;

import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.access.ErrorAnswers;
import io.vertx.core.Future;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Makes the response for {@link RequestSelection#fail}. Kafka's library mostly has it, but for some APIs it fails the
 * request as a whole, where a broker fails each partition or member. Clients treat the two differently.
 */
final class InjectedError {
    private static final int FETCH_SESSIONS_FROM = 7;
    private static final int REBOOTSTRAP_FROM = 13;

    private static final Set<Errors> OF_FETCH_SESSIONS = EnumSet.of(
            Errors.FETCH_SESSION_ID_NOT_FOUND, Errors.INVALID_FETCH_SESSION_EPOCH, Errors.FETCH_SESSION_TOPIC_ID_ERROR);

    private final Errors error;
    private final @Nullable String onlyTopic;
    private final RequestTopics topics;

    /** @param onlyTopic null for all */
    InjectedError(Errors error, @Nullable String onlyTopic, RequestTopics topics) {
        this.error = error;
        this.onlyTopic = onlyTopic;
        this.topics = topics;
    }

    /** On the request's event loop. Only Metadata needs the handler: clients ignore a response without brokers. */
    Future<@Nullable ApiMessage> answer(ApiRequest request, Supplier<Future<@Nullable ApiMessage>> handler) {
        if (request.body() instanceof MetadataRequestData metadata
                && (error != Errors.REBOOTSTRAP_REQUIRED || request.version() < REBOOTSTRAP_FROM)) {
            ApiMessage whole = ofWhole(request);
            if (onlyTopic == null) {
                metadata.setAllowAutoTopicCreation(false);
            }
            return handler.get()
                    .map(usual -> usual instanceof MetadataResponseData found
                                    && !found.topics().isEmpty()
                            ? ofTopics(found)
                            : whole);
        }
        if (request.body() instanceof FetchRequestData fetch && !isOfQuorum(fetch)) {
            return Future.succeededFuture(ofFetch(request, fetch));
        }
        ApiMessage ofParts = new PartErrors(error).answer(request, topics.fetchedBy(request.client()));
        return Future.succeededFuture(ofParts == null ? ofWhole(request) : ofParts);
    }

    private @Nullable ApiMessage ofWhole(ApiRequest request) {
        return ErrorAnswers.of(request.api(), request.version(), request.body(), error.exception());
    }

    private ApiMessage ofTopics(MetadataResponseData usual) {
        usual.topics().stream()
                .filter(topic -> isSelected(topic.name()))
                .forEach(topic -> topic.setErrorCode(error.code()).setPartitions(List.of()));
        return usual;
    }

    /** A controller's error for its partition names the leader and its epoch, which only the quorum knows. */
    private static boolean isOfQuorum(FetchRequestData fetch) {
        return fetch.topics().stream().anyMatch(topic -> topic.topicId().equals(Uuid.METADATA_TOPIC_ID));
    }

    /** The session does not hear of this fetch, so the client's next one fails, and it begins a new session. */
    private ApiMessage ofFetch(ApiRequest request, FetchRequestData fetch) {
        if (OF_FETCH_SESSIONS.contains(error) && request.version() >= FETCH_SESSIONS_FROM) {
            return new FetchResponseData().setErrorCode(error.code());
        }
        boolean isIncremental = fetch.sessionEpoch() > 0;
        var response = new FetchResponseData().setSessionId(isIncremental ? fetch.sessionId() : 0);
        topics.fetchedBy(request.client()).forEach((topic, partitions) -> {
            boolean fails = isSelected(topics.name(topic));
            if (!partitions.isEmpty() && (fails || !isIncremental)) {
                response.responses()
                        .add(new FetchResponseData.FetchableTopicResponse()
                                .setTopic(topic.name())
                                .setTopicId(topic.id())
                                .setPartitions(partitions.stream()
                                        .map(index ->
                                                FetchResponse.partitionResponse(index, fails ? error : Errors.NONE))
                                        .toList()));
            }
        });
        return response;
    }

    private boolean isSelected(@Nullable String topic) {
        return onlyTopic == null || onlyTopic.equals(topic);
    }
}
