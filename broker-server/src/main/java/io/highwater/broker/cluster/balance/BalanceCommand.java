package io.highwater.broker.cluster.balance;

import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.config.DynamicSettings;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/**
 * What {@code drain}, {@code balance} and {@code can-stop} ask of a broker. A command travels in Kafka's requests about
 * the settings of all brokers, as the name of a setting that is never stored: in IncrementalAlterConfigs if it changes
 * something, otherwise in DescribeConfigs. So it needs no other port or login than any client.
 *
 * @param node the broker or controller, if the kind has one
 * @param drain the options of a drain
 */
public record BalanceCommand(Kind kind, int node, Drain drain) {
    private static final String PREFIX = DynamicSettings.OF_BALANCER + "command.";
    private static final Pattern FORMAT =
            Pattern.compile(Pattern.quote(PREFIX) + "([A-Z_]{1,30})\\.(-?\\d{1,10})(\\.unregister)?(\\.fewer-racks)?");

    /** What is asked for, and what a client needs for it on the cluster. */
    public enum Kind {
        STATUS(AclOperation.DESCRIBE, false),
        CAN_STOP(AclOperation.DESCRIBE, false),
        PLAN_DRAIN(AclOperation.ALTER, false),
        PLAN_BALANCE(AclOperation.ALTER, false),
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

    /** One without options. */
    public static BalanceCommand of(Kind kind, int node) {
        return new BalanceCommand(kind, node, new Drain(false, false));
    }

    /** The name that it travels in. */
    public String name() {
        return PREFIX + kind + "." + node + (drain.unregister() ? ".unregister" : "")
                + (drain.fewerRacks() ? ".fewer-racks" : "");
    }

    /** Null if the name is no command. */
    static @Nullable BalanceCommand parse(String name) {
        Matcher parts = FORMAT.matcher(name);
        try {
            return parts.matches()
                    ? new BalanceCommand(
                            Kind.valueOf(parts.group(1)),
                            Integer.parseInt(parts.group(2)),
                            new Drain(parts.group(3) != null, parts.group(4) != null))
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
