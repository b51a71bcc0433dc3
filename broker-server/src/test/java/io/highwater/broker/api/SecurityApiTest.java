package io.highwater.broker.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.controlplane.ClusterImage;
import io.highwater.scheduling.Clock;
import io.highwater.wire.api.ListenerRole;
import java.util.Map;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecurityApiTest {
    private final RequestRouter router = router();

    private static RequestRouter router() {
        RequestRouter.Builder routes = RequestRouter.builder(ListenerRole.BROKER);
        SecurityApi.addTo(
                routes, new FakeControlPlane(ClusterImage.empty()), new LongWork(MemoryBudget.ofProcess(Clock.SYSTEM)));
        return routes.build(() -> new BrokerVersions("cluster", 1, Map.of(), Map.of(), -1));
    }

    @ParameterizedTest
    @CsvSource({
        "SASL_HANDSHAKE, ILLEGAL_SASL_STATE",
        "SASL_AUTHENTICATE, ILLEGAL_SASL_STATE",
        "CREATE_DELEGATION_TOKEN, DELEGATION_TOKEN_REQUEST_NOT_ALLOWED",
        "RENEW_DELEGATION_TOKEN, DELEGATION_TOKEN_REQUEST_NOT_ALLOWED",
        "EXPIRE_DELEGATION_TOKEN, DELEGATION_TOKEN_REQUEST_NOT_ALLOWED",
        "DESCRIBE_DELEGATION_TOKEN, DELEGATION_TOKEN_REQUEST_NOT_ALLOWED",
    })
    void whatDoesNotExistIsAnsweredInEveryVersion(ApiKeys api, Errors expected) {
        for (short version : api.allVersions()) {
            ApiMessage answer = router.route(Requests.request(api, version, api.messageType.newRequest()))
                    .result();

            AbstractResponse read =
                    AbstractResponse.parseResponse(api, MessageUtil.toByteBufferAccessor(answer, version), version);
            assertThat(read.errorCounts()).containsOnlyKeys(expected);
        }
    }
}
