package io.highwater.broker.limits.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.Test;

class ThrottleTimeTest {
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
