package io.highwater.itests.released;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.boot.StopRequest;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

/** Nodes of a {@link Build}. Their files are small, contain no absolute path, and do not expire. */
final class BuildCluster extends ProcessCluster {
    private final Build build;

    /** Node 1, while it runs in this JVM. */
    private @Nullable Broker first;

    /** Starts nothing. */
    BuildCluster(Build build, Path directory) {
        super(in(directory)
                .release(Build.joined(build.classPath()))
                .javaOptions(Build.SMALL_FIRST_HEAP)
                .http()
                .settings("""
                    log.dirs=data
                    offsets.topic.replication.factor=1
                    offsets.topic.num.partitions=1
                    transaction.state.log.replication.factor=1
                    transaction.state.log.num.partitions=1
                    transaction.state.log.min.isr=1
                    group.initial.rebalance.delay.ms=0
                    log.index.size.max.bytes=4096
                    log.cleaner.backoff.ms=100
                    log.cleaner.dedupe.buffer.size=4194304
                    metadata.log.max.record.bytes.between.snapshots=1024
                    log.retention.ms=-1
                    offsets.retention.minutes=2147483647
                    transaction.remove.expired.transaction.cleanup.interval.ms=2147483647
                    # No early fencing on a busy machine.
                    highwater.controller.disconnect.grace.ms=-1
                    highwater.step.enabled=true
                    highwater.metrics.dialects=j,ke,c,r,b,rp
                    """, "highwater.cluster.id=" + CLUSTER_ID));
        this.build = build;
    }

    static ConditionFactory eventually() {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .pollDelay(Duration.ZERO)
                .pollInSameThread();
    }

    /** Node 1, the only controller: in this JVM, unless it is of a release. Returns when it serves. */
    NodeProcess startFirst(Map<String, String> moreSettings) throws IOException {
        if (!build.isCurrent()) {
            return startFirstAsProcess(moreSettings);
        }
        NodeProcess node = node(1);
        node.addSettings(moreSettings);
        BrokerConfig config = BrokerConfig.load(
                node.settingsFile(), Map.of("log.dirs", node.data().toString()));
        first = Broker.start(config, "a test", new StopRequest());
        return node;
    }

    NodeProcess startFirstAsProcess(Map<String, String> moreSettings) {
        return serving(node(1), moreSettings);
    }

    void stopFirst() {
        if (first == null) {
            node(1).stop();
        } else {
            first.stop();
            first = null;
        }
    }

    /** Does nothing if it does not run. */
    void killFirst() {
        if (first == null) {
            node(1).close();
        } else {
            first.kill();
            first = null;
        }
    }

    /** Returns when it serves. */
    NodeProcess startBroker(Map<String, String> moreSettings) {
        return serving(addBroker(), moreSettings);
    }

    @Override
    public void close() {
        super.close();
        killFirst();
    }

    private static NodeProcess serving(NodeProcess node, Map<String, String> moreSettings) {
        node.addSettings(moreSettings);
        node.start();
        node.awaitServing();
        return node;
    }
}
