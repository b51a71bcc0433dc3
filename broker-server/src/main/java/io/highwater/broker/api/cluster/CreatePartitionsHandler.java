package io.highwater.broker.api.cluster;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.cluster.LeaderWait.Changed;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Adds partitions to topics. The controller does that; the response waits until the new leaders accept records, as long
 * as {@link LeaderWait} allows. All versions are alike. Does not wait with {@code validateOnly}.
 */
final class CreatePartitionsHandler implements ApiHandler<CreatePartitionsRequestData> {
    private final Forwarding forwarding;
    private final LeaderWait leaderWait;

    CreatePartitionsHandler(Forwarding forwarding, LeaderWait leaderWait) {
        this.forwarding = forwarding;
        this.leaderWait = leaderWait;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, CreatePartitionsRequestData body) {
        return forwarding.forward(request, body).compose(answer -> {
            List<Changed> grown = body.validateOnly() ? List.of() : grown(body, answer);
            return leaderWait.until(request, grown).map(nothing -> answer);
        });
    }

    private static List<Changed> grown(CreatePartitionsRequestData body, ApiMessage answer) {
        List<Changed> grown = new ArrayList<>();
        if (answer instanceof CreatePartitionsResponseData results) {
            results.results().stream()
                    .filter(result -> result.errorCode() == Errors.NONE.code())
                    .forEach(result -> {
                        CreatePartitionsTopic asked = body.topics().find(result.name());
                        grown.add(new Changed(result.name(), Uuid.ZERO_UUID, asked == null ? 0 : asked.count()));
                    });
        }
        return grown;
    }
}
