package io.highwater.wire.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.EnumSet;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ApiSupportTest {
    @Test
    void theBrokerListenerAnswersAllOfKafkasApis() {
        assertThat(ApiSupport.known(ListenerRole.BROKER))
                .containsExactlyElementsOf(EnumSet.copyOf(ApiKeys.apisForListener(ListenerType.BROKER)));
    }

    @Test
    void theControllerListenerAnswersAllOfKafkasApis() {
        assertThat(ApiSupport.known(ListenerRole.CONTROLLER))
                .containsExactlyElementsOf(EnumSet.copyOf(ApiKeys.apisForListener(ListenerType.CONTROLLER)));
    }

    @ParameterizedTest
    @EnumSource
    void versionsAreWithinThoseThatKafkaAdvertises(ListenerRole role) {
        ListenerType type = ListenerType.valueOf(role.name());
        ApiSupport all = ApiSupport.of(role, ApiSupport.known(role));

        assertThat(all.advertised())
                .allSatisfy(
                        version -> assertThat(ApiKeys.forId(version.apiKey()).toApiVersionForApiResponse(false, type))
                                .contains(version));
    }

    @Test
    void produceIsAdvertisedFromVersionZeroForOldClientsAndAnsweredFromThree() {
        ApiSupport support = ApiSupport.of(ListenerRole.BROKER, EnumSet.of(ApiKeys.PRODUCE));

        assertThat(support.advertised())
                .containsExactly(new ApiVersion()
                        .setApiKey(ApiKeys.PRODUCE.id)
                        .setMinVersion((short) 0)
                        .setMaxVersion((short) 13));
        assertThat(support.supports(ApiKeys.PRODUCE, (short) 2)).isFalse();
        assertThat(support.supports(ApiKeys.PRODUCE, (short) 3)).isTrue();
        assertThat(support.supports(ApiKeys.PRODUCE, (short) 13)).isTrue();
        assertThat(support.supports(ApiKeys.PRODUCE, (short) 14)).isFalse();
    }

    @Test
    void anApiWithoutAHandlerIsNeitherAdvertisedNorSupported() {
        ApiSupport support = ApiSupport.of(ListenerRole.BROKER, EnumSet.of(ApiKeys.METADATA));

        assertThat(support.advertised()).extracting(ApiVersion::apiKey).containsExactly(ApiKeys.METADATA.id);
        assertThat(support.supports(ApiKeys.FETCH, (short) 4)).isFalse();
        assertThat(support.versions(ApiKeys.FETCH)).isNull();
    }

    @Test
    void aHandlerForAnApiThatIsNotInTheTableIsRejected() {
        assertThatThrownBy(() -> ApiSupport.of(ListenerRole.BROKER, EnumSet.of(ApiKeys.VOTE)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("VOTE")
                .hasMessageContaining("BROKER");
    }
}
