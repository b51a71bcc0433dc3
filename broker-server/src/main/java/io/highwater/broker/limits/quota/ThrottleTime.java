package io.highwater.broker.limits.quota;

import io.highwater.wire.frame.PreEncodedMessage;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/** The field {@code throttle_time_ms} of responses, which almost all of them have. Any thread. */
final class ThrottleTime {
    /** The setter of each kind of response; one that does nothing for those without the field. */
    private static final ClassValue<MethodHandle> SETTERS = new ClassValue<>() {
        @Override
        protected MethodHandle computeValue(Class<?> response) {
            MethodType type = MethodType.methodType(void.class, ApiMessage.class, int.class);
            try {
                return MethodHandles.publicLookup()
                        .findVirtual(response, "setThrottleTimeMs", MethodType.methodType(response, int.class))
                        .asType(type);
            } catch (NoSuchMethodException e) {
                return MethodHandles.empty(type);
            } catch (IllegalAccessException e) {
                throw new IllegalStateException("the messages of Kafka's library are public", e);
            }
        }
    };

    private ThrottleTime() {}

    static void set(ApiMessage response, int throttleTimeMs) {
        if (response instanceof PreEncodedMessage encoded) {
            set(encoded.message(), throttleTimeMs);
            encoded.onThrottled(throttleTimeMs);
            return;
        }
        try {
            SETTERS.get(response.getClass()).invokeExact(response, throttleTimeMs);
        } catch (Throwable e) {
            throw new IllegalStateException("a setter of Kafka's library has failed", e);
        }
    }

    /** The time that the controller has set, because the client has changed too many partitions. */
    static int byController(ApiMessage response) {
        if (response instanceof PreEncodedMessage encoded) {
            return byController(encoded.message());
        }
        if (response instanceof CreateTopicsResponseData created) {
            return created.throttleTimeMs();
        }
        if (response instanceof DeleteTopicsResponseData deleted) {
            return deleted.throttleTimeMs();
        }
        return response instanceof CreatePartitionsResponseData grown ? grown.throttleTimeMs() : 0;
    }
}
