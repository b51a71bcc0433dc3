package io.highwater.itests.lifecycle;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.inspection.ReplicaState;
import io.highwater.testkit.DamagedBatch;
import io.highwater.testkit.TestBroker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.TopicPartitionReplica;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.ReplicaNotAvailableException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.awaitility.Awaitility;

/** Steps that damage replicas, move them between log directories, or start a broker without some of them. */
final class DiskSteps {
    /** Much longer than a start with all disks. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

    private DiskSteps() {}

    /** Does not wait for the end of the move. */
    record MoveToDisk(String topic, int partition, int broker, int disk) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            ExpectedLog log = tested.log(topic, partition);
            if (log != null && tested.cluster().broker(broker).isRunning()) {
                TopicPartitionReplica replica =
                        new TopicPartitionReplica(topic, log.name().partition(), broker);
                String wanted = tested.disks().path(broker, disk).toString();
                try {
                    ClientFutures.of(tested.admin()
                            .alterReplicaLogDirs(Map.of(replica, wanted))
                            .all());
                } catch (ExecutionException e) {
                    if (!(e.getCause() instanceof ReplicaNotAvailableException
                            || e.getCause() instanceof UnknownTopicOrPartitionException
                            || (e.getCause() instanceof KafkaStorageException
                                    && tested.disks().isMissingAny(broker)))) {
                        throw e;
                    }
                    // The broker has no replica of the partition, or lacks the disk.
                }
            }
        }
    }

    /**
     * Starts a broker without one of its disks, which it may refuse. The disk is missing until all brokers have to be
     * complete again.
     */
    record StartWithoutDisk(int broker, int disk) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.awaitAllReplicas();
            tested.stop(broker);
            tested.disks().takeAway(broker, disk);
            startUnlessRefused(tested.cluster().broker(broker));
        }
    }

    /** Starts a broker with its disks in another order, which it may refuse, and then in the right order. */
    record StartWithSwappedDisks(int broker) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.startAll();
            tested.stop(broker);
            tested.disks().swap(broker);
            startUnlessRefused(tested.cluster().broker(broker));
            tested.stop(broker);
            tested.disks().swap(broker);
            tested.startAll();
            tested.check();
        }
    }

    /**
     * Damages the first batch of one of three replicas, and waits for its repair. Of a tiered topic it takes the last
     * batch, which must stay on the disk.
     */
    record DamageReplica(String topic, int broker) implements Step {
        @Override
        public void run(TestedCluster tested) throws Exception {
            tested.awaitAllReplicas();
            ExpectedLog log = tested.log(topic, 0);
            ReplicaState replica =
                    log == null || tested.state(log).assignedReplicas().size() < 3
                            ? null
                            : tested.state(log).replica(broker);
            if (log != null && replica != null && replica.logStartOffset() < replica.logEndOffset()) {
                long offset = tested.isTiered(log) ? replica.logEndOffset() - 1 : replica.logStartOffset();
                DamagedBatch batch = tested.cluster().broker(broker).damage(topic, 0, offset);
                Awaitility.await(toString()).atMost(Duration.ofMinutes(1)).until(batch::isRepaired);
                tested.awaitAllReplicas();
                tested.check();
            }
        }

        /** Whether a logged finding is about this replica. */
        boolean explains(String message) {
            return message.startsWith("[" + topic + "-0] Found damaged records")
                    && message.contains("/broker-" + broker + "/");
        }
    }

    /** Starts a broker that may refuse, because a disk is missing. */
    static void startUnlessRefused(TestBroker broker) {
        try {
            broker.start(START_TIMEOUT);
        } catch (StartRefusedException e) {
            // allowed
        }
    }
}
