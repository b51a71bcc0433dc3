package io.highwater.itests.lifecycle;

import io.highwater.harness.OwnThread;
import io.highwater.testkit.TestBroker;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;

/** Steps that stop, kill, pause or slow down brokers. */
final class BrokerSteps {
    private BrokerSteps() {}

    record Restart(int broker) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.stop(broker);
            tested.startAll();
            tested.check();
        }
    }

    record Kill(int broker) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.kill(broker);
            tested.startAll();
            tested.check();
        }
    }

    /** Kills the broker during another step. The clients retry until it is back or another one leads. */
    record KillDuring(Step step, int broker, int afterMs) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            CompletableFuture<Void> killed = CompletableFuture.runAsync(
                    () -> {
                        tested.cluster().broker(broker).kill();
                        DiskSteps.startUnlessRefused(tested.cluster().broker(broker));
                    },
                    CompletableFuture.delayedExecutor(afterMs, TimeUnit.MILLISECONDS, OwnThread.EXECUTOR));
            try {
                step.run(tested);
            } finally {
                killed.join();
            }
            tested.onKilled();
            tested.startAll();
            tested.check();
        }
    }

    /** Pauses the broker during another step, possibly for longer than its session. */
    record PauseDuring(Step step, int broker, int forMs) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.startAll();
            TestBroker frozen = tested.cluster().broker(broker);
            frozen.pause();
            CompletableFuture<Void> resumed = CompletableFuture.runAsync(
                    frozen::resume,
                    CompletableFuture.delayedExecutor(forMs, TimeUnit.MILLISECONDS, OwnThread.EXECUTOR));
            try {
                step.run(tested);
            } finally {
                resumed.join();
            }
            tested.check();
        }
    }

    /** Stops a broker during the following steps, until {@link Return}. At most one broker is stopped at a time. */
    record Leave(int broker, boolean clean) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.awaitAllReplicas();
            if (clean) {
                tested.stop(broker);
            } else {
                tested.kill(broker);
            }
        }
    }

    record Return() implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.startAll();
            tested.check();
        }
    }

    /**
     * Kills all brokers. One is then started without its disks, which it may refuse, and one later than the others. In
     * the end the disks are back.
     */
    record PowerCut(int withoutDisks, int late) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            new PowerCutWithMissingDisks(tested, withoutDisks, late).run();
            tested.check();
        }
    }

    /** Runs a fault while no client writes and all replicas are equal, so that none of them misses a record. */
    record AtRest(Step fault) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.awaitAllReplicas();
            fault.run(tested);
            tested.awaitAllReplicas();
        }
    }

    /** Makes a broker leader, and reads its replicas. */
    record Elect(int broker) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.startAll();
            new Leaders(tested).elect(broker);
            tested.check();
        }
    }

    /** With a low limit, a pass over a small log takes as long as one over a large log. */
    record ThrottleCleaner(long bytesPerSecond) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ConfigEntry limit = new ConfigEntry("log.cleaner.io.max.bytes.per.second", Long.toString(bytesPerSecond));
            ClientFutures.of(tested.admin()
                    .incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, ""),
                            List.of(new AlterConfigOp(limit, AlterConfigOp.OpType.SET))))
                    .all());
        }
    }

    /**
     * A broker is away until the others have deleted the metadata that it lacks, so that it needs their snapshot. The quorum
     * applies its retention once a minute.
     */
    record MissMetadata(int broker, Step meanwhile) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            new Leave(broker, false).run(tested);
            long lastSegment = tested.disks().metadataSegments(broker).getMax();
            for (TestBroker other : tested.cluster().brokers()) {
                if (other.isRunning()) {
                    Awaitility.await("retention of the metadata log")
                            .pollInSameThread()
                            .atMost(Duration.ofMinutes(3))
                            .until(() -> {
                                meanwhile.run(tested);
                                return tested.disks()
                                                .metadataSegments(other.id())
                                                .getMin()
                                        > lastSegment;
                            });
                }
            }
            new Return().run(tested);
            tested.coverage().add(Coverage.Event.METADATA_DELETED);
        }
    }
}
