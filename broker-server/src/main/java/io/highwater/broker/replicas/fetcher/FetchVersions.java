package io.highwater.broker.replicas.fetcher;

import java.io.IOException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * The API versions that a follower uses with a leader: the newest ones that both support and the metadata version of
 * the cluster allows.
 *
 * @param fetch the version of Fetch
 * @param listOffsets the version of ListOffsets
 */
record FetchVersions(short fetch, short listOffsets) {
    /** The first version with topic ids. */
    private static final short OLDEST_FETCH = 13;

    private static final short OLDEST_LIST_OFFSETS = 7;

    /** Pairs of {@code metadata.version} and the version of the API from there on. */
    private static final short[][] FETCH_BY_LEVEL = {{9, 14}, {10, 15}, {19, 16}, {21, 17}, {27, 18}};

    private static final short[][] LIST_OFFSETS_BY_LEVEL = {{9, 8}, {21, 9}, {25, 10}, {29, 11}};

    /**
     * Selects the versions.
     *
     * @param metadataVersion the finalized level of {@code metadata.version}
     * @throws IOException if the leader is too old or does not send its versions
     */
    static FetchVersions of(ApiVersionsResponseData leader, short metadataVersion) throws IOException {
        Errors error = Errors.forCode(leader.errorCode());
        if (error != Errors.NONE) {
            throw new IOException("it does not send its API versions: " + error);
        }
        return new FetchVersions(
                common(leader, ApiKeys.FETCH, OLDEST_FETCH, allowed(FETCH_BY_LEVEL, OLDEST_FETCH, metadataVersion)),
                common(
                        leader,
                        ApiKeys.LIST_OFFSETS,
                        OLDEST_LIST_OFFSETS,
                        allowed(LIST_OFFSETS_BY_LEVEL, OLDEST_LIST_OFFSETS, metadataVersion)));
    }

    private static short allowed(short[][] byLevel, short oldest, short metadataVersion) {
        short version = oldest;
        for (short[] step : byLevel) {
            if (metadataVersion >= step[0]) {
                version = step[1];
            }
        }
        return version;
    }

    private static short common(ApiVersionsResponseData leader, ApiKeys api, short min, short max) throws IOException {
        ApiVersion range = leader.apiKeys().find(api.id);
        short version = range == null ? -1 : (short) Math.min(max, Math.min(range.maxVersion(), api.latestVersion()));
        if (range == null || version < Math.max(min, range.minVersion())) {
            throw new IOException("it does not support " + api.name + " in a version from " + min + " to " + max);
        }
        return version;
    }
}
