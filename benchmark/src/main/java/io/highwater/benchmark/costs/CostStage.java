package io.highwater.benchmark.costs;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.nodes.ClusterPlan;
import io.highwater.benchmark.nodes.Product;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** A kind of cluster. Its rows share it, so that each warms it up for the next: first all small inputs, then all large. */
public enum CostStage {
    PARTITIONS,
    /** Each process may open 4,096 files. */
    FEW_FILES,
    GROUPS,
    /** With an authorizer, and a second listener for SCRAM. */
    SECURED,
    /** The cleaner and retention look for work all the time, which is cheap only because there are few partitions. */
    LOGS,
    /** Two brokers with two log directories each. The first is the controller. */
    TWO_NODES,
    /** For rows that leave the broker cold. */
    KILLED;

    /** Of the users that are made for one run. */
    static final String PASSWORD = Uuid.randomUuid().toString();

    /** From a node's port for clients. */
    static final int HTTP_PORT_OFFSET = 2;

    static final int SCRAM_PORT_OFFSET = 3;

    Cost row(String name, String title, int smallInput, Cost.Setup setup, ApiKeys... apis) {
        return new Cost(name, title, smallInput, this, setup, List.of(apis));
    }

    public Product limit(Product product) {
        return this == FEW_FILES ? product.after(List.of("prlimit", "--nofile=4096")) : product;
    }

    /** The turns of one input. The length is the factor for times and repetitions. */
    public Alternation alternation(double length) {
        return this == KILLED
                ? new Alternation(0, 0, (int) Math.ceil(length), 0)
                : new Alternation(1, 1.8 * length, (int) Math.ceil(2 * length), 0.9 * length, 4);
    }

    public ClusterPlan plan(int port) {
        return new ClusterPlan(
                this == TWO_NODES ? 2 : 1, false, false, port, settings(port), ClusterPlan.Disks.SHARED, 1, 0);
    }

    private Map<String, Object> settings(int port) {
        return switch (this) {
            case PARTITIONS, FEW_FILES, KILLED -> Map.of();
            case GROUPS ->
                Map.of(
                        "group.initial.rebalance.delay.ms", 0,
                        "group.streams.initial.rebalance.delay.ms", 0,
                        "share.coordinator.state.topic.replication.factor", 1,
                        "share.coordinator.state.topic.min.isr", 1);
            case SECURED ->
                Map.of(
                        "listeners",
                        String.format(
                                Locale.ROOT,
                                "CLIENTS://%1$s:%2$d,CONTROLLER://%1$s:%3$d,SCRAM://%1$s:%4$d",
                                ClusterPlan.HOST,
                                port,
                                port + 1,
                                port + SCRAM_PORT_OFFSET),
                        "listener.security.protocol.map",
                        "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT,SCRAM:SASL_PLAINTEXT",
                        "sasl.enabled.mechanisms",
                        "SCRAM-SHA-256",
                        "listener.name.scram.scram-sha-256.sasl.jaas.config",
                        ScramLoginModule.class.getName() + " required;",
                        "authorizer.class.name",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                        "super.users",
                        "User:ANONYMOUS",
                        "delegation.token.secret.key",
                        PASSWORD);
            case LOGS -> Map.of("log.cleaner.backoff.ms", 50, "log.retention.check.interval.ms", 50);
            case TWO_NODES ->
                Map.of(
                        "log.dirs", ClusterPlan.DATA + "/a," + ClusterPlan.DATA + "/b",
                        "offsets.topic.num.partitions", 1,
                        "transaction.state.log.num.partitions", 1);
        };
    }
}
