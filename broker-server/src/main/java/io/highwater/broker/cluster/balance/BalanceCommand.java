package io.highwater.broker.cluster.balance;

import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.config.DynamicSettings;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * What {@code drain}, {@code balance}, {@code can-stop} and {@code apply} ask of a broker. A command travels in Kafka's requests about
 * the settings of all brokers, as the name of a setting that is never stored: in IncrementalAlterConfigs if it changes
 * something, otherwise in DescribeConfigs. So it needs no other port or login than any client.
 *
 * @param node the broker or controller, or the replication factor, if the kind has one
 * @param drain the options of a drain
 * @param topics those that are to get the factor, at most {@link #MAX_TOPICS}
 */
public record BalanceCommand(Kind kind, int node, Drain drain, List<Uuid> topics) {
    /** A name has at most 32,767 bytes. */
    public static final int MAX_TOPICS = 1_400;

    private static final String PREFIX = DynamicSettings.OF_BALANCER + "command.";
    private static final Pattern FORMAT = Pattern.compile(
            Pattern.quote(PREFIX) + "([A-Z_]{1,30})\\.(-?\\d{1,10})(\\.unregister)?(\\.fewer-racks)?(?::([\\w,-]+))?");

    /** What is asked for, and what a client needs for it on the cluster. */
    public enum Kind {
        STATUS(AclOperation.DESCRIBE, false),
        CAN_STOP(AclOperation.DESCRIBE, false),
        PLAN_DRAIN(AclOperation.ALTER, false),
        PLAN_BALANCE(AclOperation.ALTER, false),
        PLAN_FACTOR(AclOperation.ALTER, false),
        FACTOR(AclOperation.ALTER, true),
        DRAIN(AclOperation.ALTER, true),
        BALANCE(AclOperation.ALTER, true),
        CANCEL_DRAIN(AclOperation.ALTER, true),
        CANCEL_BALANCE(AclOperation.ALTER, true);

        private final AclOperation needs;
        private final boolean changes;

        Kind(AclOperation needs, boolean changes) {
            this.needs = needs;
            this.changes = changes;
        }

        /** The operation on the cluster. */
        public AclOperation needs() {
            return needs;
        }

        /** Whether it stores or deletes a request. */
        public boolean changes() {
            return changes;
        }
    }

    /** One without topics. */
    public BalanceCommand(Kind kind, int node, Drain drain) {
        this(kind, node, drain, List.of());
    }

    /** One about the replication factor of these topics. */
    public static BalanceCommand ofFactor(Kind kind, int factor, List<Uuid> topics) {
        return new BalanceCommand(kind, factor, new Drain(false, false), topics);
    }

    /** One without options. */
    public static BalanceCommand of(Kind kind, int node) {
        return new BalanceCommand(kind, node, new Drain(false, false));
    }

    /** The name that it travels in. */
    public String name() {
        return PREFIX + kind + "." + node + (drain.unregister() ? ".unregister" : "")
                + (drain.fewerRacks() ? ".fewer-racks" : "")
                + (topics.isEmpty()
                        ? ""
                        : topics.stream().map(Uuid::toString).collect(Collectors.joining(",", ":", "")));
    }

    /** Null if the name is no command. */
    static @Nullable BalanceCommand parse(String name) {
        Matcher parts = FORMAT.matcher(name);
        try {
            return parts.matches()
                    ? new BalanceCommand(
                            Kind.valueOf(parts.group(1)),
                            Integer.parseInt(parts.group(2)),
                            new Drain(parts.group(3) != null, parts.group(4) != null),
                            parts.group(5) == null
                                    ? List.of()
                                    : Stream.of(parts.group(5).split(",", -1))
                                            .map(Uuid::fromString)
                                            .toList())
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
