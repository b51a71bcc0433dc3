package io.highwater.broker.api.share;

/** Gives tests of other packages the handler of ShareFetch. */
public final class ShareHandlers {
    private ShareHandlers() {}

    public static io.highwater.broker.api.ApiHandler<org.apache.kafka.common.message.ShareFetchRequestData> fetch(ShareFetchServices services) {
        return new ShareFetchHandler(services);
    }
}
