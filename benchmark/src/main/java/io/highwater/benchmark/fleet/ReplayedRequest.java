package io.highwater.benchmark.fleet;

import io.highwater.benchmark.load.DirectRequests;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.network.ByteBufferSend;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/** A request that is encoded once, and sent by many clients. */
final class ReplayedRequest {
    private final RequestHeader header;
    private final ByteBuffer bytes;

    ReplayedRequest(AbstractRequest request) {
        header = DirectRequests.header(request);
        bytes = request.serializeWithHeader(header);
    }

    Send toSend() {
        return ByteBufferSend.sizePrefixed(bytes.duplicate());
    }

    Set<Errors> errorsIn(ByteBuffer response) {
        Set<Errors> errors = EnumSet.noneOf(Errors.class);
        errors.addAll(
                AbstractResponse.parseResponse(response, header).errorCounts().keySet());
        errors.remove(Errors.NONE);
        return errors;
    }
}
