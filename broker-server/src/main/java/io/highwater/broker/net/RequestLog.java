package io.highwater.broker.net;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.config.KafkaLoggers;
import io.highwater.broker.security.LogText;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each answered request, if that is switched on. Without its fields, which may be passwords or records. Hot. */
final class RequestLog {
    private static final Logger LOG = LoggerFactory.getLogger(KafkaLoggers.REQUESTS);

    private RequestLog() {}

    static void onAnswered(InFlightRequest inFlight, long responseBytes) {
        if (!LOG.isDebugEnabled()) {
            return;
        }
        ApiRequest request = inFlight.toApiRequest();
        LOG.debug(
                "Completed {} with correlation id {} of client \"{}\" ({}) on connection {}:"
                        + " {} bytes, answered with {} bytes after {} ms",
                inFlight.request().describe(),
                request.correlationId(),
                LogText.of(request.clientId()),
                LogText.of(String.valueOf(request.caller())),
                request.client().connectionId(),
                request.sizeBytes(),
                responseBytes,
                TimeUnit.NANOSECONDS.toMillis(inFlight.answeredNanos() - inFlight.arrivalNanos()));
    }
}
