package io.highwater.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.inspection.journal.RefusalReport.Subject;
import io.highwater.broker.metrics.ResponseErrors.Found;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ResponseErrorsTest {
    private static final Errors ERROR = Errors.POLICY_VIOLATION;

    static Stream<ApiKeys> apis() {
        return ErrorCodesTest.apis();
    }

    @ParameterizedTest
    @MethodSource("apis")
    void anErrorIsNoticedAndFoundInEachPlaceOfEachApi(ApiKeys api) throws ReflectiveOperationException {
        ApiMessage response = api.messageType.newResponse();
        List<Object> places = new ArrayList<>();
        fill(response, places);
        assertThat(ErrorCodes.of(response, (code, times) -> {})).isFalse();

        for (Object place : places) {
            Method getter =
                    Objects.requireNonNull(ErrorCodes.ofClass(place.getClass()).own());
            field(place, getter).setShort(place, ERROR.code());

            assertThat(ErrorCodes.of(response, (code, times) -> {}))
                    .as("%s", response)
                    .isTrue();
            assertThat(ResponseErrors.of(api.messageType.newRequest(), response).keySet())
                    .extracting(Found::error)
                    .containsExactly(ERROR);
            field(place, getter).setShort(place, (short) 0);
        }
    }

    @ParameterizedTest
    @MethodSource("apis")
    void messagesAboutUsersAreLeftOut(ApiKeys api) throws ReflectiveOperationException {
        ApiMessage response = api.messageType.newResponse();
        List<Object> places = new ArrayList<>();
        fill(response, places);
        for (Object place : places) {
            for (Method setter : place.getClass().getMethods()) {
                if (setter.getName().equals("setErrorCode")) {
                    setter.invoke(place, ERROR.code());
                } else if (setter.getName().equals("setErrorMessage")) {
                    setter.invoke(place, "alice");
                }
            }
        }

        Collection<String> messages =
                ResponseErrors.of(api.messageType.newRequest(), response).values();

        if (api.name.matches(".*(Acls|Quotas|Scram|Token|Sasl|Envelope).*")) {
            assertThat(messages).doesNotContain("alice");
        } else if (api.name.matches("Produce|CreateTopics|ConsumerGroupHeartbeat")) {
            assertThat(messages).contains("alice");
        }
    }

    @Test
    void aResponseAboutManyTopicsNamesTheFirst() {
        MetadataResponseData response = new MetadataResponseData();
        for (int i = 0; i < 1_000; i++) {
            response.topics().add(new MetadataResponseTopic().setName("t" + i).setErrorCode(ERROR.code()));
        }

        assertThat(ResponseErrors.of(new MetadataRequestData(), response))
                .hasSize(ResponseErrors.MAX_SUBJECTS + 1)
                .containsKeys(new Found(ERROR, new Subject("t0", "", "", "")), new Found(ERROR, Subject.NONE));
    }

    @Test
    void theMessageAboutASettingOfABrokerIsLeftOut() {
        var response = new IncrementalAlterConfigsResponseData();
        for (ConfigResource.Type type : List.of(ConfigResource.Type.TOPIC, ConfigResource.Type.BROKER)) {
            response.responses()
                    .add(new AlterConfigsResourceResponse()
                            .setResourceType(type.id())
                            .setResourceName("1")
                            .setErrorCode(ERROR.code())
                            .setErrorMessage("a value"));
        }

        assertThat(ResponseErrors.of(new IncrementalAlterConfigsRequestData(), response))
                .isEqualTo(Map.of(
                        new Found(ERROR, new Subject("1", "", "", "")), "a value", new Found(ERROR, Subject.NONE), ""));
    }

    /** Gives each list that can have errors one element, and collects the messages that have a code. */
    @SuppressWarnings("unchecked")
    private static void fill(Object message, List<Object> places) throws ReflectiveOperationException {
        ErrorCodes codes = ErrorCodes.ofClass(message.getClass());
        if (codes.own() != null) {
            places.add(message);
        }
        for (Method getter : codes.deeper()) {
            Object inner = getter.invoke(message);
            if (inner instanceof Collection<?> elements) {
                Class<?> type = getter.getReturnType();
                Type named = type.isInterface() ? getter.getGenericReturnType() : type.getGenericSuperclass();
                Class<?> element = (Class<?>) ((ParameterizedType) named).getActualTypeArguments()[0];
                inner = element.getConstructor().newInstance();
                ((Collection<Object>) elements).add(inner);
            }
            fill(inner, places);
        }
    }

    private static Field field(Object message, Method getter) throws NoSuchFieldException {
        Field field = message.getClass().getDeclaredField(getter.getName());
        field.setAccessible(true);
        return field;
    }
}
