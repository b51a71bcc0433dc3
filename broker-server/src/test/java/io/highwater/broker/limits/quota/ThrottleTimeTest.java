package io.highwater.broker.limits.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.wire.frame.PreEncodedMessage;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.Test;

class ThrottleTimeTest {
    @Test
    void aResponseThatIsEncodedAlreadyGetsItAsAnyOther() {
        for (ApiKeys api : ApiKeys.values()) {
            for (short version : api.allVersions()) {
                ApiMessage plain = api.messageType.newResponse();
                ApiMessage encoded = PreEncodedMessage.of(api.messageType.newResponse(), version, 1 << 20);

                ThrottleTime.set(plain, 250);
                ThrottleTime.set(encoded, 250);

                assertThat(MessageUtil.toByteBufferAccessor(encoded, version).buffer())
                        .as("%s v%d", api, version)
                        .isEqualTo(
                                MessageUtil.toByteBufferAccessor(plain, version).buffer());
            }
        }
    }

    @Test
    void theControllersTimeIsFoundInAResponseThatIsEncodedAlready() {
        ApiMessage created = new CreateTopicsResponseData().setThrottleTimeMs(3_000);

        assertThat(ThrottleTime.byController(PreEncodedMessage.of(created, (short) 7, 1 << 20)))
                .isEqualTo(3_000);
    }

    @Test
    void everyResponseCanBeSentWithIt() {
        Set<ApiKeys> without = EnumSet.noneOf(ApiKeys.class);
        for (ApiKeys api : ApiKeys.values()) {
            for (short version : api.allVersions()) {
                ApiMessage response = api.messageType.newResponse();

                ThrottleTime.set(response, 250);

                AbstractResponse read = AbstractResponse.parseResponse(
                        api, MessageUtil.toByteBufferAccessor(response, version), version);
                if (version == api.latestVersion() && read.throttleTimeMs() != 250) {
                    without.add(api);
                }
            }
        }
        assertThat(without).doesNotContain(ApiKeys.PRODUCE, ApiKeys.FETCH, ApiKeys.METADATA, ApiKeys.CREATE_TOPICS);
    }
}
