package io.highwater.broker.metrics;

import io.highwater.broker.inspection.journal.RefusalReport.Subject;
import io.highwater.wire.frame.PreEncodedMessage;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/**
 * The errors in a response of any API, each with the topic, group or transaction that it is about. Reads by reflection,
 * so it is only for responses that are known to have one.
 */
public final class ResponseErrors {
    /** Further errors of one response are listed without their subjects. */
    static final int MAX_SUBJECTS = 32;

    /** Of records, topics, groups and transactions. The messages of other APIs can name users. */
    private static final Set<ApiKeys> WITH_MESSAGES = Set.of(
            ApiKeys.API_VERSIONS,
            ApiKeys.METADATA,
            ApiKeys.FIND_COORDINATOR,
            ApiKeys.PRODUCE,
            ApiKeys.FETCH,
            ApiKeys.LIST_OFFSETS,
            ApiKeys.OFFSET_FOR_LEADER_EPOCH,
            ApiKeys.DELETE_RECORDS,
            ApiKeys.SHARE_FETCH,
            ApiKeys.SHARE_ACKNOWLEDGE,
            ApiKeys.CREATE_TOPICS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS,
            ApiKeys.ELECT_LEADERS,
            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
            ApiKeys.DESCRIBE_CONFIGS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.JOIN_GROUP,
            ApiKeys.SYNC_GROUP,
            ApiKeys.OFFSET_COMMIT,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.CONSUMER_GROUP_HEARTBEAT,
            ApiKeys.SHARE_GROUP_HEARTBEAT,
            ApiKeys.STREAMS_GROUP_HEARTBEAT,
            ApiKeys.DELETE_GROUPS,
            ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
            ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
            ApiKeys.INIT_PRODUCER_ID,
            ApiKeys.ADD_PARTITIONS_TO_TXN,
            ApiKeys.ADD_OFFSETS_TO_TXN,
            ApiKeys.TXN_OFFSET_COMMIT,
            ApiKeys.END_TXN);

    private static final List<String> TOPIC = List.of("name", "topic", "topicName");

    private static final Set<String> FIELDS = Set.of(
            "name",
            "topic",
            "topicName",
            "topicId",
            "groupId",
            "transactionalId",
            "key",
            "resourceType",
            "resourceName",
            "errorMessage");

    private static final ClassValue<Map<String, Method>> GETTERS = new ClassValue<>() {
        @Override
        protected Map<String, Method> computeValue(Class<?> type) {
            Map<String, Method> getters = new HashMap<>();
            for (Method method : type.getDeclaredMethods()) {
                if (method.getParameterCount() == 0 && FIELDS.contains(method.getName())) {
                    getters.put(method.getName(), method);
                }
            }
            return getters;
        }
    };

    private final ApiMessage request;
    private final Map<Found, String> messages = new LinkedHashMap<>();

    /** One error, however many partitions of the subject have it. */
    public record Found(Errors error, Subject subject) {}

    private ResponseErrors(ApiMessage request) {
        this.request = request;
    }

    /** Each error with the broker's message, which is empty if it is private or adds nothing to the code. */
    public static Map<Found, String> of(ApiMessage request, ApiMessage response) {
        ResponseErrors errors = new ResponseErrors(request);
        errors.visit(response instanceof PreEncodedMessage encoded ? encoded.message() : response, subjectOf(request));
        return errors.messages;
    }

    /** Whether it has such an error. Far cheaper than {@link #of}, and without reflection for records and metadata. */
    public static boolean hasAny(ApiMessage response, Predicate<Errors> wanted) {
        boolean[] isFound = {false};
        ErrorCodes.of(
                response, (code, times) -> isFound[0] = isFound[0] || (code != 0 && wanted.test(Errors.forCode(code))));
        return isFound[0];
    }

    /** Whether others than the client may read the broker's messages about such requests. */
    public static boolean keepsMessages(ApiKeys api) {
        return WITH_MESSAGES.contains(api);
    }

    /** The group or the transaction that a request is about as a whole. */
    public static Subject subjectOf(ApiMessage request) {
        return new ResponseErrors(request).within(request, Subject.NONE);
    }

    private void visit(Object message, Subject outer) {
        ErrorCodes codes = ErrorCodes.ofClass(message.getClass());
        short code = read(codes.own(), message) instanceof Short own ? own : 0;
        if (code == 0 && codes.deeper().isEmpty()) {
            return;
        }
        Subject subject = within(message, outer);
        if (code != 0) {
            add(Errors.forCode(code), subject, message);
        }
        for (Method field : codes.deeper()) {
            Object value = read(field, message);
            if (value instanceof Collection<?> elements) {
                elements.forEach(each -> visit(each, subject));
            } else if (value != null) {
                visit(value, subject);
            }
        }
    }

    private void add(Errors error, Subject subject, Object element) {
        Found found = new Found(error, subject);
        if (messages.containsKey(found)) {
            return;
        }
        String message = text(element, "errorMessage");
        // The message about a broker's setting can repeat what only its sender may know.
        boolean isPrivate = !keepsMessages(ApiKeys.forId(request.apiKey()))
                || (field(element, "resourceType") != null && subject.equals(Subject.NONE));
        messages.putIfAbsent(
                messages.size() < MAX_SUBJECTS ? found : new Found(error, Subject.NONE),
                isPrivate || message.equals(error.message()) ? "" : message);
    }

    /** Adds what one message names to what the messages around it name. */
    private Subject within(Object message, Subject outer) {
        String topic = outer.topic();
        for (String name : TOPIC) {
            topic = text(message, name, topic);
        }
        String group = text(message, "groupId", outer.group());
        String transaction = text(message, "transactionalId", outer.transactionalId());
        if (request instanceof FindCoordinatorRequestData find) {
            if (find.keyType() == CoordinatorType.GROUP.id()) {
                group = text(message, "key", group);
            } else if (find.keyType() == CoordinatorType.TRANSACTION.id()) {
                transaction = text(message, "key", transaction);
            }
        }
        if (field(message, "resourceType") instanceof Byte type) {
            topic = type == ConfigResource.Type.TOPIC.id() ? text(message, "resourceName") : topic;
            group = type == ConfigResource.Type.GROUP.id() ? text(message, "resourceName") : group;
        }
        String id = topic.isEmpty() && field(message, "topicId") instanceof Uuid known && !known.equals(Uuid.ZERO_UUID)
                ? known.toString()
                : outer.topicId();
        return new Subject(topic, id, group, transaction);
    }

    private static String text(Object message, String name) {
        return text(message, name, "");
    }

    private static String text(Object message, String name, String otherwise) {
        return field(message, name) instanceof String text && !text.isEmpty() ? text : otherwise;
    }

    private static @Nullable Object field(Object message, String name) {
        return read(GETTERS.get(message.getClass()).get(name), message);
    }

    private static @Nullable Object read(@Nullable Method getter, Object message) {
        try {
            return getter == null ? null : getter.invoke(message);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the getters of messages are public", e);
        }
    }
}
