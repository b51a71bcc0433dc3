package io.highwater.broker.config;

import java.util.List;

/** The names of Kafka's loggers that users switch on and off, and that Highwater writes to as well. */
public final class KafkaLoggers {
    /** Has a line for each answered request, at DEBUG. */
    public static final String REQUESTS = "kafka.request.logger";

    /** Has a line for each new role of a replica, at INFO. */
    public static final String STATE_CHANGES = "state.change.logger";

    /** Their levels can be set on each node, also before their first line. */
    public static final List<String> ALL = List.of(REQUESTS, STATE_CHANGES);

    private KafkaLoggers() {}
}
