package io.highwater.broker.api.share;

import io.highwater.broker.api.ApiHandler;
import org.apache.kafka.common.message.ShareFetchRequestData;

/** Gives tests of other packages the handler of ShareFetch. */
public final class ShareHandlers {
    private ShareHandlers() {}

    public static ApiHandler<ShareFetchRequestData> fetch(ShareFetchServices services) {
        return new ShareFetchHandler(services);
    }
}
