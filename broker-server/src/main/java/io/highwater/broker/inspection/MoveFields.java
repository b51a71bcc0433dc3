package io.highwater.broker.inspection;

import io.highwater.storage.log.MoveState;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/** What a copy that keeps offsets adds to Kafka's protocol. */
public final class MoveFields {
    /** A broker takes the offsets of groups from this client only for topics in the state {@link MoveState#FOLLOW}. */
    public static final String FOLLOWING_CLIENT_ID = "highwater-follow";

    /** In a topic of a Produce request: the index in {@link #STATES} (int8). In ApiVersions, asked and answered: empty. */
    private static final int TAG = 10_011;

    private static final List<MoveState> STATES = List.of(MoveState.NONE, MoveState.FOLLOW, MoveState.CUTOVER);

    private MoveFields() {}

    /** Says that the topic's batches bring their offsets. Each partition may then have several. */
    public static void addPlacing(TopicProduceData topic, MoveState expected) {
        topic.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[] {(byte) STATES.indexOf(expected)}));
    }

    /** Null if the log is to give the offsets. Hot. */
    public static @Nullable MoveState placingOf(TopicProduceData topic) {
        List<RawTaggedField> fields = topic.unknownTaggedFields();
        for (int index = 0; index < fields.size(); index++) {
            RawTaggedField field = fields.get(index);
            if (field.tag() == TAG && field.size() == 1 && Byte.toUnsignedInt(field.data()[0]) < STATES.size()) {
                return STATES.get(field.data()[0]);
            }
        }
        return null;
    }

    /** Asks whether a broker takes such batches. */
    public static ApiVersionsRequestData question() {
        ApiVersionsRequestData request =
                new ApiVersionsRequestData().setClientSoftwareName("highwater").setClientSoftwareVersion("1");
        addSupport(request);
        return request;
    }

    public static void addSupport(ApiMessage versions) {
        versions.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    /** Whether a request asks that, or a response confirms it. */
    public static boolean hasSupport(ApiMessage versions) {
        return versions.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }
}
