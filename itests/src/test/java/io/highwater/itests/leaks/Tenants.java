package io.highwater.itests.leaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.soak.SoakCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;

/** Rounds of {@link Tenant}s that come and go on three brokers. */
final class Tenants {
    /** In each round. */
    static final int COUNT = 12;

    /** A topic that all tenants write to. It also keeps the connections between the brokers open. */
    static final String LASTING = "lasting";

    private static final String PREFIX = "tenant-";

    static final String SETTINGS = """
        offsets.topic.num.partitions=1
        transaction.state.log.num.partitions=1
        group.initial.rebalance.delay.ms=0
        group.consumer.min.heartbeat.interval.ms=200
        group.consumer.heartbeat.interval.ms=200
        share.coordinator.state.topic.num.partitions=1
        group.share.min.heartbeat.interval.ms=200
        group.share.heartbeat.interval.ms=200
        auto.create.topics.enable=false
        log.initial.task.delay.ms=0
        log.segment.delete.delay.ms=0
        log.cleaner.backoff.ms=100
        producer.id.expiration.check.interval.ms=100
        transactional.id.expiration.ms=3000
        transaction.remove.expired.transaction.cleanup.interval.ms=100
        """;

    private final ProcessCluster cluster;
    private int rounds;

    /** Waits for the brokers of a cluster that has the {@link #SETTINGS}. */
    Tenants(ProcessCluster cluster) throws Exception {
        this.cluster = cluster;
        // A client that has connected before the last broker joined fails in listTransactions().
        try (Admin early = Admin.create(Map.of("bootstrap.servers", cluster.servers()))) {
            Awaitility.await()
                    .atMost(Tenant.TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> early.describeCluster().nodes().get().size() == SoakCluster.SIZE);
            early.createTopics(List.of(new NewTopic(LASTING, SoakCluster.SIZE, (short) SoakCluster.SIZE)))
                    .all()
                    .get();
            set(early, "leader.replication.throttled.rate", "1000000000");
        }
    }

    /** Runs one round. Returns when its transactions have expired, and no resource is named after a tenant. */
    void comeAndGo(Callable<List<String>> namesOfResources) throws Exception {
        Admin admin = cluster.admin();
        set(admin, "producer.id.expiration.ms", "86400000");
        List<Background<Tenant>> running = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            Tenant tenant = new Tenant(PREFIX + rounds + "-" + i, cluster.servers(), admin);
            running.add(new Background<>(() -> {
                tenant.comeAndGo();
                return tenant;
            }));
        }
        rounds++;
        for (Background<Tenant> tenant : running) {
            tenant.result();
        }
        set(admin, "producer.id.expiration.ms", "1");
        Awaitility.await()
                .atMost(Tenant.TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    assertThat(admin.listTransactions().all().get()).isEmpty();
                    assertThat(namesOfResources.call())
                            .filteredOn(name -> name.contains(PREFIX))
                            .isEmpty();
                });
    }

    private static void set(Admin admin, String name, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
    }
}
