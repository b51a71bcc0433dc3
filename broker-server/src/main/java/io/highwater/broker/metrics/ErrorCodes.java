package io.highwater.broker.metrics;

import io.highwater.wire.frame.PreEncodedMessage;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.jspecify.annotations.Nullable;

/**
 * Finds all error codes in a response, at any depth, once for each element. Hot for Produce, Fetch and Metadata, which
 * have their own code; other responses are read by reflection. Any thread.
 */
final class ErrorCodes {
    private static final Set<String> FIELDS = Set.of("errorCode", "partitionErrorCode");
    private static final Object[] NO_ARGUMENTS = {};

    /** Their own error code is not in every version, so NONE does not count if their elements have codes. */
    private static final Set<Class<?>> WITH_ELEMENTS_INSTEAD =
            Set.of(FindCoordinatorResponseData.class, OffsetFetchResponseData.class);

    private static final ClassValue<ErrorCodes> OF_CLASS = new ClassValue<>() {
        @Override
        protected ErrorCodes computeValue(Class<?> type) {
            return new ErrorCodes(type);
        }
    };

    /** Reads the class's own code; null if it has none. */
    private final @Nullable Method own;

    /** Read the fields, each a message or a collection of messages, that have codes in them. */
    private final List<Method> deeper = new ArrayList<>();

    /** For the messages in each of those fields. */
    private final List<ErrorCodes> ofDeeper = new ArrayList<>();

    /** Receives the codes. */
    @FunctionalInterface
    interface Sink {
        void take(short code, int times);
    }

    /** Sums up the codes NONE of one response, because a sink's counter costs more than reading a code. */
    private static final class Tally {
        private final Sink sink;
        int successes;
        boolean hasError;

        Tally(Sink sink) {
            this.sink = sink;
        }

        void add(short code) {
            if (code == 0) {
                successes++;
            } else {
                hasError = true;
                sink.take(code, 1);
            }
        }
    }

    private ErrorCodes(Class<?> type) {
        Method found = null;
        for (Field field : type.getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers())) {
                continue;
            }
            if (FIELDS.contains(field.getName())) {
                found = getter(type, field);
            } else {
                Class<?> message = messageIn(field);
                if (message != null && areIn(message)) {
                    deeper.add(getter(type, field));
                    ofDeeper.add(OF_CLASS.get(message));
                }
            }
        }
        own = found;
    }

    static ErrorCodes ofClass(Class<?> message) {
        return OF_CLASS.get(message);
    }

    @Nullable
    Method own() {
        return own;
    }

    List<Method> deeper() {
        return deeper;
    }

    /** Whether messages of this class have error codes. */
    static boolean areIn(Class<?> message) {
        ErrorCodes codes = OF_CLASS.get(message);
        return codes.own != null || !codes.deeper.isEmpty();
    }

    /** The class of the message or messages in a field; null if it has none. */
    private static @Nullable Class<?> messageIn(Field field) {
        Class<?> type = field.getType();
        if (Message.class.isAssignableFrom(type)) {
            return type;
        }
        if (!Collection.class.isAssignableFrom(type)) {
            return null;
        }
        // A list names its elements itself, the generated collections do so in what they extend.
        Type named = type.isInterface() ? field.getGenericType() : type.getGenericSuperclass();
        return named instanceof ParameterizedType of
                        && of.getActualTypeArguments()[0] instanceof Class<?> element
                        && Message.class.isAssignableFrom(element)
                ? element
                : null;
    }

    private static Method getter(Class<?> type, Field field) {
        try {
            Method getter = type.getMethod(field.getName());
            getter.setAccessible(true); // or each call checks its caller
            return getter;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("messages have a getter for each field", e);
        }
    }

    /** Passes on all codes in the response, and NONE last. Returns whether one of them is an error. */
    static boolean of(ApiMessage answer, Sink sink) {
        ApiMessage message = answer instanceof PreEncodedMessage written ? written.message() : answer;
        Tally tally = new Tally(sink);
        if (message instanceof ProduceResponseData produce) {
            ofProduce(produce, tally);
        } else if (message instanceof FetchResponseData fetch) {
            ofFetch(fetch, tally);
        } else if (message instanceof MetadataResponseData metadata) {
            ofMetadata(metadata, tally);
        } else {
            OF_CLASS.get(message.getClass()).tell(message, tally);
        }
        if (tally.successes > 0) {
            sink.take(Errors.NONE.code(), tally.successes);
        }
        return tally.hasError;
    }

    private static void ofProduce(ProduceResponseData produce, Tally tally) {
        for (ProduceResponseData.TopicProduceResponse topic : produce.responses()) {
            List<ProduceResponseData.PartitionProduceResponse> partitions = topic.partitionResponses();
            for (int i = 0; i < partitions.size(); i++) {
                tally.add(partitions.get(i).errorCode());
            }
        }
    }

    private static void ofFetch(FetchResponseData fetch, Tally tally) {
        tally.add(fetch.errorCode());
        List<FetchResponseData.FetchableTopicResponse> topics = fetch.responses();
        for (int i = 0; i < topics.size(); i++) {
            List<FetchResponseData.PartitionData> partitions = topics.get(i).partitions();
            for (int j = 0; j < partitions.size(); j++) {
                tally.add(partitions.get(j).errorCode());
            }
        }
    }

    private static void ofMetadata(MetadataResponseData metadata, Tally tally) {
        for (MetadataResponseData.MetadataResponseTopic topic : metadata.topics()) {
            List<MetadataResponseData.MetadataResponsePartition> partitions = topic.partitions();
            for (int i = 0; i < partitions.size(); i++) {
                tally.add(partitions.get(i).errorCode());
            }
            tally.add(topic.errorCode());
        }
        if (metadata.errorCode() != Errors.NONE.code() || metadata.topics().isEmpty()) {
            tally.add(metadata.errorCode());
        }
    }

    private void tell(Object message, Tally tally) {
        try {
            boolean hasElements = false;
            for (int i = 0; i < deeper.size(); i++) {
                Object value = deeper.get(i).invoke(message, NO_ARGUMENTS);
                ErrorCodes inner = ofDeeper.get(i);
                if (value instanceof Collection<?> messages) {
                    for (Object each : messages) {
                        inner.tell(each, tally);
                        hasElements = true;
                    }
                } else if (value != null) {
                    inner.tell(value, tally);
                    hasElements = true;
                }
            }
            if (own != null) {
                short code = (Short) own.invoke(message, NO_ARGUMENTS);
                if (code != Errors.NONE.code() || !hasElements || !WITH_ELEMENTS_INSTEAD.contains(message.getClass())) {
                    tally.add(code);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the getters of messages are public", e);
        }
    }
}
