package io.highwater.itests.backup;

import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/** A topic {@code no.SETTING} may not have that setting, and {@code capped...} no limit above Kafka's default. */
public final class NamedLimitPolicy implements CreateTopicPolicy {
    private static final int DEFAULT_MESSAGE_BYTES = 1_048_588;

    @Override
    public void validate(RequestMetadata request) {
        for (var setting : request.configs().entrySet()) {
            boolean isAboveCap = request.topic().startsWith("capped")
                    && setting.getKey().equals("max.message.bytes")
                    && Integer.parseInt(setting.getValue()) > DEFAULT_MESSAGE_BYTES;
            if (isAboveCap || request.topic().equals("no." + setting.getKey())) {
                throw new PolicyViolationException("the policy refuses " + setting.getKey());
            }
        }
    }

    @Override
    public void configure(Map<String, ?> settings) {}

    @Override
    public void close() {}
}
