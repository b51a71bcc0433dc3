package io.highwater.broker.boot;

import io.highwater.broker.api.groups.GroupApi;
import io.highwater.broker.api.groups.StateTopicCreation;
import io.highwater.broker.api.groups.StateTopics;
import io.highwater.broker.api.records.ProducerIds;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.coordinator.Coordinators;
import io.highwater.broker.coordinator.LocalStateTopic;
import io.highwater.broker.coordinator.txn.ClearingVerifier;
import io.highwater.broker.coordinator.txn.CoordinatorClient;
import io.highwater.broker.coordinator.txn.CoordinatorSurvey;
import io.highwater.broker.coordinator.txn.MarkerRouter;
import io.highwater.broker.coordinator.txn.MarkerWriter;
import io.highwater.broker.coordinator.txn.MeasuredVerifier;
import io.highwater.broker.coordinator.txn.OrphanOutcomes;
import io.highwater.broker.coordinator.txn.OrphanSweeper;
import io.highwater.broker.coordinator.txn.TransactionVerifier;
import io.highwater.broker.inspection.journal.KnownCauses;
import io.highwater.broker.metrics.GroupMetrics;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.format.RestoredCluster;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.txn.FencingListener;
import io.highwater.coordination.txn.TransactionCoordination;
import io.highwater.scheduling.Retry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;

/** Creates a broker's coordinators of groups, share groups and transactions, which keep their state in its partitions. */
final class CoordinatorAssembly {
    private final NodeParts node;
    private final ReplicaAssembly replicas;
    private final Partitions partitions;
    private final TransactionVerifier verifier;
    private final ShareAssembly shares;
    private final GroupCoordination groups;
    private final MarkerWriter markers;
    private final ProducerIds producerIds;
    private final TransactionCoordination transactions;

    /** Adds each coordinator to {@code coordinators}. */
    CoordinatorAssembly(
            NodeParts node,
            ReplicaAssembly replicas,
            Coordinators coordinators,
            StatusAssembly status,
            StartSteps steps) {
        this.node = node;
        this.replicas = replicas;
        partitions = replicas.partitions();
        BrokerConfig atStart = node.config();
        ControlPlane controlPlane = node.controlPlane();

        PeerRequests questions = replicas.peerRequests("txn-partitions");
        steps.done("questions to transaction coordinators", questions::close);
        PeerRequests outcomes = replicas.peerRequests("txn-markers");
        steps.done("transaction markers", outcomes::close);
        TransactionVerifier asking = new MeasuredVerifier(
                new CoordinatorClient(
                        atStart.nodeId(),
                        controlPlane::image,
                        this::transactions,
                        questions,
                        Retry.every(
                                atStart.getInt("add.partitions.to.txn.retry.backoff.ms"),
                                atStart.getInt("add.partitions.to.txn.retry.backoff.max.ms"),
                                node.timers())),
                node.metrics().transactions());
        verifier = new ClearingVerifier(asking, this::markers);

        shares = new ShareAssembly(
                node,
                partitions,
                new LocalStateTopic(partitions, Topic.SHARE_GROUP_STATE_TOPIC_NAME, verifier),
                replicas.disk(),
                replicas.deadlines(),
                () -> replicas.peerRequests("share-groups"),
                steps);
        coordinators.add(shares.coordinator());
        groups = new GroupCoordination(
                atStart.nodeId(),
                atStart.raw(),
                new LocalStateTopic(partitions, Topic.GROUP_METADATA_TOPIC_NAME, verifier),
                GroupApi.mayDescribe(controlPlane.authorizer()),
                shares.forGroups());
        groups.listOffsetsOf(name -> {
            TopicView topic = controlPlane.image().topic(name);
            return topic == null ? null : topic.id();
        });
        groups.suspendExpiryWhile(() -> controlPlane
                .image()
                .config(new ConfigResource(ConfigResource.Type.BROKER, ""))
                .containsKey(RestoredCluster.UNFINISHED_SETTING));
        coordinators.add(groups);
        steps.done("groups", groups::close);

        PeerRequests surveys = replicas.peerRequests("txn-orphans");
        steps.done("questions about old transactions", surveys::close);
        CoordinatorSurvey survey =
                new CoordinatorSurvey(atStart.nodeId(), controlPlane::image, this::transactions, surveys);
        markers = new MarkerWriter(
                partitions,
                groups,
                new OrphanOutcomes(survey::outcomesOf, replicas.disk()),
                atStart.getInt("request.timeout.ms"));
        producerIds =
                new ProducerIds(controlPlane::allocateProducerIds, node.host().producerIdOffset());
        transactions = new TransactionCoordination(
                atStart.raw(),
                new LocalStateTopic(partitions, Topic.TRANSACTION_STATE_TOPIC_NAME, verifier),
                new MarkerRouter(atStart.nodeId(), controlPlane::image, markers, outcomes),
                producerIds::nextNow,
                () -> controlPlane.image().finalizedFeature("transaction.version"));
        KnownCauses causes = node.network().refusals().counts().causes();
        transactions.reportFencingTo(
                new FencingListener(causes::onTimedOut, causes::onReplaced, causes::onCommittedAgain));
        coordinators.add(transactions);
        steps.done("transactions", transactions::close);
        sweepOrphans(survey, steps);
        node.metrics().transactions().watch(transactions::metrics, transactions::retried);
        node.live().onChange(now -> groups.onBrokerSettings(DynamicGroupSettings.live(now)));
        node.metrics().add(new GroupMetrics(status.groupWatch(groups, partitions)));
    }

    void onRoleChanged(Partition partition) {
        shares.partitions().onRoleChanged(partition);
        TopicPartition name = partition.topicPartition();
        if (name.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)
                && partition.role().leading()
                && partitions.recoveries().takePossibleLoss(partition)) {
            transactions.onStateInDoubt(name.partition());
        }
    }

    StateTopics newStateTopics() {
        int timeoutMs = node.config().getInt("request.timeout.ms");
        return new StateTopics(
                new StateTopicCreation(groups::stateTopic, node.controlPlane()::ask, timeoutMs, node.clock()),
                new StateTopicCreation(transactions::stateTopic, node.controlPlane()::ask, timeoutMs, node.clock()),
                shares.stateTopic());
    }

    TransactionVerifier verifier() {
        return verifier;
    }

    ShareAssembly shares() {
        return shares;
    }

    GroupCoordination groups() {
        return groups;
    }

    MarkerWriter markers() {
        return markers;
    }

    ProducerIds producerIds() {
        return producerIds;
    }

    TransactionCoordination transactions() {
        return transactions;
    }

    private void sweepOrphans(CoordinatorSurvey survey, StartSteps steps) {
        OrphanSweeper sweeper = new OrphanSweeper(
                partitions::hosted,
                () -> replicas.health().mayBeReplaced(node.clock().monotonicMs()),
                survey,
                markers);
        int everyMs = node.config().getInt("transaction.abort.timed.out.transaction.cleanup.interval.ms");
        Runnable end = replicas.disk()
                .every(everyMs, everyMs, "look for transactions that no coordinator knows", sweeper::look);
        steps.done("the look for such transactions", end::run);
    }
}
