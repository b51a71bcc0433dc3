package io.highwater.cli.transfer;

import java.util.function.Function;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;

/** Sends a request as it is. Kafka's builders drop tagged fields, refuse a second batch, and choose the newest version. */
public final class PlainRequest extends AbstractRequest.Builder<AbstractRequest> {
    private final Function<Short, AbstractRequest> inVersion;

    public PlainRequest(ApiKeys api, short maxVersion, Function<Short, AbstractRequest> inVersion) {
        super(api, api.oldestVersion(), maxVersion);
        this.inVersion = inVersion;
    }

    @Override
    public AbstractRequest build(short version) {
        return inVersion.apply(version);
    }
}
