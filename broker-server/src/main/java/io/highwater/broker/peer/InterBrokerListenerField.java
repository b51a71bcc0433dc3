package io.highwater.broker.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.jspecify.annotations.Nullable;

/**
 * The name of the sender's inter-broker listener, as a tagged field of BrokerHeartbeat, which Kafka ignores. A
 * registration does not tell the listeners apart, and a dedicated controller does not have the brokers' settings.
 */
public final class InterBrokerListenerField {
    /** The name in UTF-8. Only a broker with several listeners sends it. */
    private static final int TAG = 10_006;

    private InterBrokerListenerField() {}

    public static RawTaggedField write(String listenerName) {
        return new RawTaggedField(TAG, listenerName.getBytes(UTF_8));
    }

    /** Null if there is no such field, or if it is longer than a registered name can be. */
    public static @Nullable String read(List<RawTaggedField> fields) {
        for (RawTaggedField field : fields) {
            if (field.tag() == TAG && field.size() <= Short.MAX_VALUE) {
                return new String(field.data(), UTF_8);
            }
        }
        return null;
    }
}
