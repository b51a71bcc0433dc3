package io.highwater.broker.api;

import io.highwater.broker.inspection.MoveFields;
import io.highwater.wire.api.ApiSupport;
import io.highwater.wire.api.VersionRange;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Returns the supported APIs, versions and features. Never waits.
 *
 * <p>A request with an unknown version gets UNSUPPORTED_VERSION and the supported range, in v0, so that the client can
 * ask again on the same connection. v3: the name of the client's software; features. v4: also features that start at
 * level 0, which older clients cannot read. v5: the client names the cluster and node that it expects, and gets
 * REBOOTSTRAP_REQUIRED if they are wrong.
 */
final class ApiVersionsHandler implements ApiHandler<ApiVersionsRequestData> {
    private static final int SOFTWARE_NAMED_FROM = 3;
    private static final int LEVEL_ZERO_FROM = 4;
    private static final int EXPECTED_NODE_FROM = 5;
    private static final int NO_NODE = -1;
    private static final Pattern SOFTWARE = Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9\\-.]*[a-zA-Z0-9])?");

    private final ApiSupport support;
    private final Supplier<BrokerVersions> broker;
    private final Map<ApiKeys, Predicate<String>> offers;

    /** @param offers for the APIs that only some clients learn of: whether one with this software name does */
    ApiVersionsHandler(ApiSupport support, Supplier<BrokerVersions> broker, Map<ApiKeys, Predicate<String>> offers) {
        this.offers = offers;
        this.support = support;
        this.broker = broker;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, ApiVersionsRequestData body) {
        ApiVersionsResponseData answer = answer(request.version(), body);
        if (answer.errorCode() == Errors.NONE.code() && MoveFields.hasSupport(body)) {
            MoveFields.addSupport(answer);
        }
        return Future.succeededFuture(answer);
    }

    private ApiVersionsResponseData answer(short version, ApiVersionsRequestData body) {
        if (!support.supports(ApiKeys.API_VERSIONS, version)) {
            return refusal(Errors.UNSUPPORTED_VERSION).setApiKeys(ownRange());
        }
        if (!isValid(version, body)) {
            return refusal(Errors.INVALID_REQUEST);
        }
        BrokerVersions versions = broker.get();
        return version >= EXPECTED_NODE_FROM && expectsAnother(body, versions)
                ? refusal(Errors.REBOOTSTRAP_REQUIRED)
                : answer(version, body.clientSoftwareName(), versions);
    }

    /** The response to a valid request. */
    ApiVersionsResponseData answer(short version, String software) {
        return answer(version, software, broker.get());
    }

    private ApiVersionsResponseData answer(short version, String software, BrokerVersions versions) {
        ApiVersionsResponseData answer =
                new ApiVersionsResponseData().setFinalizedFeaturesEpoch(versions.finalizedEpoch());
        List<ApiVersion> advertised = support.advertised();
        answer.setApiKeys(new ApiVersionsResponseData.ApiVersionCollection(advertised.size()));
        for (ApiVersion api : advertised) {
            if (offers.getOrDefault(ApiKeys.forId(api.apiKey()), any -> true).test(software)) {
                answer.apiKeys().add(api);
            }
        }
        addFeatures(answer, version, versions);
        return answer;
    }

    private static ApiVersionsResponseData refusal(Errors error) {
        return new ApiVersionsResponseData().setErrorCode(error.code());
    }

    private ApiVersionsResponseData.ApiVersionCollection ownRange() {
        ApiVersionsResponseData.ApiVersionCollection own = new ApiVersionsResponseData.ApiVersionCollection();
        VersionRange range = support.versions(ApiKeys.API_VERSIONS);
        if (range != null) {
            own.add(new ApiVersion()
                    .setApiKey(ApiKeys.API_VERSIONS.id)
                    .setMinVersion(range.min())
                    .setMaxVersion(range.max()));
        }
        return own;
    }

    private static boolean isValid(short version, ApiVersionsRequestData body) {
        if (version >= EXPECTED_NODE_FROM && (body.clusterId() == null) != (body.nodeId() == NO_NODE)) {
            return false;
        }
        if (version < SOFTWARE_NAMED_FROM) {
            return true;
        }
        return SOFTWARE.matcher(body.clientSoftwareName()).matches()
                && SOFTWARE.matcher(body.clientSoftwareVersion()).matches();
    }

    private static boolean expectsAnother(ApiVersionsRequestData body, BrokerVersions versions) {
        return body.clusterId() != null
                && (!body.clusterId().equals(versions.clusterId()) || body.nodeId() != versions.nodeId());
    }

    private static void addFeatures(ApiVersionsResponseData answer, short version, BrokerVersions versions) {
        versions.supported().forEach((name, range) -> {
            if (version >= LEVEL_ZERO_FROM || range.min() != 0) {
                answer.supportedFeatures()
                        .add(new SupportedFeatureKey()
                                .setName(name)
                                .setMinVersion(range.min())
                                .setMaxVersion(range.max()));
            }
        });
        versions.finalized().forEach((name, level) -> {
            if (level != 0) {
                answer.finalizedFeatures()
                        .add(new FinalizedFeatureKey()
                                .setName(name)
                                .setMinVersionLevel(level)
                                .setMaxVersionLevel(level));
            }
        });
    }
}
