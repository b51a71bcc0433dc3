package io.highwater.itests.released;

import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Nodes of a {@link Build}. Their files are small, contain no absolute path, and do not expire. */
final class BuildCluster extends ProcessCluster {
    private final Build build;

    private final InJvmNode firstInJvm = new InJvmNode(node(1));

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
    NodeProcess startFirst(Map<String, String> moreSettings) {
        if (!build.isCurrent()) {
            return startFirstAsProcess(moreSettings);
        }
        NodeProcess node = node(1);
        node.addSettings(moreSettings);
        firstInJvm.start(Map.of("log.dirs", node.data().toString()));
        firstInJvm.awaitServing();
        return node;
    }

    NodeProcess startFirstAsProcess(Map<String, String> moreSettings) {
        return serving(node(1), moreSettings);
    }

    void stopFirst() {
        if (firstInJvm.isRunning()) {
            firstInJvm.stop();
        } else {
            node(1).stop();
        }
    }

    /** Does nothing if it does not run. */
    void killFirst() {
        firstInJvm.close();
        node(1).close();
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
