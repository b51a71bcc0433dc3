package io.highwater.broker.api.cluster;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.cluster.LeaderWait.Changed;
import io.vertx.core.Future;
import java.util.List;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Creates topics. The controller does that; the response waits until the leaders accept records, as long as
 * {@link LeaderWait} allows. All versions are alike. Does not wait with {@code validateOnly}.
 */
final class CreateTopicsHandler implements ApiHandler<CreateTopicsRequestData> {
    private final Forwarding forwarding;
    private final LeaderWait leaderWait;

    CreateTopicsHandler(Forwarding forwarding, LeaderWait leaderWait) {
        this.forwarding = forwarding;
        this.leaderWait = leaderWait;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, CreateTopicsRequestData body) {
        return forwarding.forward(request, body).compose(answer -> {
            List<Changed> created = body.validateOnly() ? List.of() : created(answer);
            return leaderWait.until(request, created).map(nothing -> answer);
        });
    }

    private static List<Changed> created(ApiMessage answer) {
        return answer instanceof CreateTopicsResponseData topics
                ? topics.topics().stream()
                        .filter(topic -> topic.errorCode() == Errors.NONE.code())
                        .map(topic -> new Changed(topic.name(), topic.topicId(), 0))
                        .toList()
                : List.of();
    }
}
