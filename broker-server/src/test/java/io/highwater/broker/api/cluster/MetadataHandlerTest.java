package io.highwater.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.FakeControlPlane;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.Requests;
import io.highwater.broker.api.RetryWait;
import io.highwater.broker.api.SteppedDelays;
import io.highwater.broker.api.TestCluster;
import io.highwater.broker.api.groups.OneStatePartition;
import io.highwater.broker.inspection.journal.KnownCauses;
import io.highwater.broker.inspection.journal.TopicChanges;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.AuthorizedOperations;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.group.ShareGroupServices;
import io.highwater.scheduling.Clock;
import io.highwater.wire.frame.PreEncodedMessage;
import io.vertx.core.Future;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MetadataHandlerTest {
    private static final TopicView ORDERS = TestCluster.topic("orders", 2, 1, 2, 3);

    private final SteppedDelays later = new SteppedDelays();

    /** Broker 3 is fenced; broker 2 does not listen on INTERNAL. */
    private final FakeControlPlane controlPlane = new FakeControlPlane(new ImageBuilder()
            .broker(TestCluster.broker(1, false, "PLAINTEXT", "INTERNAL"))
            .broker(TestCluster.broker(2, false, "PLAINTEXT"))
            .broker(TestCluster.broker(3, true, "PLAINTEXT", "INTERNAL"))
            .topic(ORDERS)
            .topic(TestCluster.topic("headless", 1, -1, 2))
            .topic(TestCluster.topic("elsewhere", 1, 2))
            .build());

    @Test
    void allTopicsAndAliveBrokersAreTold() {
        MetadataResponseData answer = ask(13, new MetadataRequestData().setTopics(null));

        assertThat(answer.brokers()).extracting(MetadataResponseBroker::nodeId).containsExactlyInAnyOrder(1, 2);
        assertThat(answer.brokers().find(1).host()).isEqualTo("h1");
        assertThat(answer.brokers().find(1).rack()).isEqualTo("r1");
        assertThat(answer.controllerId()).isIn(1, 2);
        assertThat(answer.clusterId()).isEqualTo("cluster");
        assertThat(answer.topics())
                .extracting(MetadataResponseTopic::name)
                .containsExactlyInAnyOrder("orders", "headless", "elsewhere");
    }

    @Test
    void aResponseWithManyPartitionsIsNotMadeOnTheEventLoop() {
        controlPlane.image = new ImageBuilder()
                .broker(TestCluster.broker(1, false, "PLAINTEXT"))
                .topic(TestCluster.topic("wide", 1_000, 1))
                .build();

        for (MetadataRequestData body : List.of(named("wide"), new MetadataRequestData().setTopics(null))) {
            var response = handler(Map.of()).handle(Requests.request(ApiKeys.METADATA, 13, body), body);

            assertThat(response.toCompletionStage())
                    .succeedsWithin(Duration.ofMinutes(1))
                    .isInstanceOf(PreEncodedMessage.class);
        }
    }

    @Test
    void anEarlyClientWaitsForTheFirstUnfencedBroker() {
        ClusterImage unfenced = controlPlane.image;
        controlPlane.image = new ImageBuilder()
                .broker(TestCluster.broker(1, true, "PLAINTEXT"))
                .build();

        MetadataRequestData body = new MetadataRequestData();
        var response = handler(Map.of(), partition -> true).handle(Requests.request(ApiKeys.METADATA, 13, body), body);

        controlPlane.image = unfenced;
        later.advance(50);

        assertThat(((MetadataResponseData) response.result()).brokers()).hasSize(2);
    }

    @Test
    void aPartitionIsToldWithItsReplicasAndThoseThatDoNotServe() {
        MetadataResponseTopic topic = onlyTopic(ask(13, named("orders")));

        assertThat(topic.topicId()).isEqualTo(ORDERS.id());
        assertThat(topic.partitions())
                .extracting(MetadataResponsePartition::partitionIndex)
                .containsExactly(0, 1);
        MetadataResponsePartition first = topic.partitions().get(0);
        assertThat(first.errorCode()).isEqualTo(Errors.NONE.code());
        assertThat(first.leaderId()).isEqualTo(1);
        assertThat(first.leaderEpoch()).isEqualTo(5);
        assertThat(first.replicaNodes()).containsExactly(1, 2, 3);
        assertThat(first.isrNodes()).containsExactly(1, 2, 3);
        assertThat(first.offlineReplicas()).containsExactly(3);
    }

    @Test
    void versionZeroHasNoReplicasThatItsClientCannotReach() {
        MetadataResponseData answer = (MetadataResponseData) handler(Map.of())
                .handle(Requests.request(ApiKeys.METADATA, 0, named("orders"), "INTERNAL"), named("orders"))
                .result();

        MetadataResponsePartition partition = onlyTopic(answer).partitions().get(0);
        assertThat(partition.errorCode()).isEqualTo(Errors.REPLICA_NOT_AVAILABLE.code());
        assertThat(partition.replicaNodes()).containsExactly(1);
    }

    @Test
    void anEmptyListMeansAllInVersionZeroAndNoneLater() {
        assertThat(ask(0, new MetadataRequestData()).topics()).hasSize(3);
        assertThat(ask(1, new MetadataRequestData()).topics()).isEmpty();
    }

    @Test
    void aPartitionWithoutLeaderSaysSo() {
        MetadataResponsePartition partition =
                onlyTopic(ask(13, named("headless"))).partitions().get(0);

        assertThat(partition.errorCode()).isEqualTo(Errors.LEADER_NOT_AVAILABLE.code());
        assertThat(partition.leaderId()).isEqualTo(-1);
    }

    @Test
    void aLeaderThatLacksTheClientsListenerIsNamedAsSuchSinceVersionSix() {
        for (int version : new int[] {5, 6}) {
            MetadataResponseData answer = (MetadataResponseData) handler(Map.of())
                    .handle(
                            Requests.request(ApiKeys.METADATA, version, named("elsewhere"), "INTERNAL"),
                            named("elsewhere"))
                    .result();

            assertThat(Errors.forCode(onlyTopic(answer).partitions().get(0).errorCode()))
                    .isEqualTo(version < 6 ? Errors.LEADER_NOT_AVAILABLE : Errors.LISTENER_NOT_FOUND);
        }
    }

    @Test
    void theAnswerAboutATopicWaitsUntilAllItsLeadersHereServe() {
        Set<Integer> serving = new HashSet<>(Set.of(0));

        MetadataHandler handler = handler(Map.of(), partition -> serving.contains(partition.index()));

        Future<@Nullable ApiMessage> answer =
                handler.handle(Requests.request(ApiKeys.METADATA, 13, named("orders")), named("orders"));

        assertThat(answer.isComplete()).isFalse();
        later.advance(50);
        assertThat(answer.isComplete()).isFalse();
        serving.add(1);
        later.advance(50);
        assertThat(onlyTopic((MetadataResponseData) answer.result()).partitions())
                .extracting(MetadataResponsePartition::leaderId)
                .containsExactly(1, 1);
    }

    @Test
    void aPartitionThatCouldNotBeOpenedIsNotWaitedFor() {
        LeadersServing oneFailed = new LeadersServing() {
            @Override
            public boolean isServing(PartitionView partition) {
                return partition.index() == 0;
            }

            @Override
            public boolean hasFailed(PartitionView partition) {
                return partition.index() == 1;
            }
        };

        Future<@Nullable ApiMessage> answer = handler(Map.of(), oneFailed)
                .handle(Requests.request(ApiKeys.METADATA, 13, named("orders")), named("orders"));

        assertThat(onlyTopic((MetadataResponseData) answer.result()).partitions())
                .extracting(MetadataResponsePartition::leaderId)
                .containsExactly(1, -1);
    }

    @Test
    void aLeaderHereThatDoesNotServeInTimeIsNotNamed() {
        MetadataHandler handler = handler(Map.of(), partition -> partition.index() == 0);

        Future<MetadataResponseTopic> answer = use(handler, "orders");

        assertThat(later.msUntil(answer)).isEqualTo(RetryWait.MAX_MS);
        assertThat(later.msUntil(use(handler, "orders"))).isEqualTo(RetryWait.WHILE_SLOW_MS);
        MetadataResponseTopic topic = answer.result();

        assertThat(topic.partitions())
                .extracting(MetadataResponsePartition::leaderId)
                .containsExactly(1, -1);
        assertThat(topic.partitions())
                .extracting(partition -> Errors.forCode(partition.errorCode()))
                .containsExactly(Errors.NONE, Errors.LEADER_NOT_AVAILABLE);
    }

    @Test
    void aListOfAllTopicsHasNoErrorForALogThatIsBeingOpened() {
        MetadataHandler handler = handler(Map.of(), partition -> false);
        MetadataRequestData all = new MetadataRequestData().setTopics(null);

        for (int version = 1; version <= ApiKeys.METADATA.latestVersion(); version++) {
            var answer = (MetadataResponseData) handler.handle(Requests.request(ApiKeys.METADATA, version, all), all)
                    .result();

            assertThat(answer.topics().find("orders").partitions())
                    .hasSize(2)
                    .allMatch(partition -> partition.errorCode() == 0 && partition.leaderId() == 1);
        }
    }

    @Test
    void topicsAreFoundByTheirIds() {
        Uuid unknown = Uuid.randomUuid();
        MetadataRequestData body = new MetadataRequestData()
                .setTopics(List.of(
                        new MetadataRequestTopic().setTopicId(ORDERS.id()).setName(null),
                        new MetadataRequestTopic().setTopicId(unknown).setName(null)));

        MetadataResponseData answer = ask(12, body);

        assertThat(answer.topics()).hasSize(2);
        assertThat(answer.topics()).anySatisfy(topic -> {
            assertThat(topic.name()).isEqualTo("orders");
            assertThat(topic.errorCode()).isEqualTo(Errors.NONE.code());
        });
        assertThat(answer.topics()).anySatisfy(topic -> {
            assertThat(topic.topicId()).isEqualTo(unknown);
            assertThat(topic.name()).isNull();
            assertThat(topic.errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_ID.code());
        });
    }

    @Test
    void anIdBeforeVersionTwelveIsAnInvalidRequest() {
        MetadataRequestData body = new MetadataRequestData()
                .setTopics(List.of(
                        new MetadataRequestTopic().setTopicId(ORDERS.id()).setName("orders")));

        assertThat(onlyTopic(ask(11, body)).errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
    }

    @Test
    void aFleetThatCreatesATopicGetsItInItsFirstAnswers() {
        MetadataHandler handler = handler(Map.of());
        var answers = IntStream.range(0, 1_000)
                .mapToObj(client -> use(handler, "new"))
                .toList();

        controlPlane.image = new ImageBuilder()
                .broker(TestCluster.broker(1, false, "PLAINTEXT"))
                .topic(TestCluster.topic("new", 1, 1))
                .build();
        controlPlane.answer.complete(new CreateTopicsResponseData());

        assertThat(controlPlane.forwarded).hasSize(1);
        assertThat(answers)
                .allMatch(answer -> answer.result().partitions().get(0).leaderId() == 1);
    }

    @Test
    void aTopicThatWasRefusedIsNotWaitedForAgain() {
        MetadataHandler handler = handler(Map.of());
        var refusal = new CreateTopicsResponseData();
        refusal.topics().add(new CreatableTopicResult().setName("new").setErrorCode(Errors.POLICY_VIOLATION.code()));
        var first = use(handler, "new");
        controlPlane.answer.complete(refusal);
        controlPlane.answer = new CompletableFuture<>();

        var second = use(handler, "new");

        assertThat(List.of(first, second))
                .allMatch(answer -> answer.result().errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    private Future<MetadataResponseTopic> use(MetadataHandler handler, String topic) {
        return handler.handle(later.request(named(topic)), named(topic))
                .map(answer -> onlyTopic((MetadataResponseData) answer));
    }

    @Test
    void aSilentControllerIsAskedOnceAndDelaysOnlyTheFirstUse() {
        MetadataHandler handler = handler(Map.of("num.partitions", "4"));

        for (long waitMs : List.of(RetryWait.MAX_MS, 0L)) {
            Future<MetadataResponseTopic> topic = use(handler, "new");

            assertThat(later.msUntil(topic)).isEqualTo(waitMs);
            assertThat(topic.result().errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        }

        CreatableTopic created = onlyCreated();
        assertThat(created.name()).isEqualTo("new");
        assertThat(created.numPartitions()).isEqualTo(4);
        assertThat(created.replicationFactor()).as("as the controller has it").isEqualTo((short) -1);
        assertThat(controlPlane.callers.get(0).listenerName()).isEqualTo("PLAINTEXT");
    }

    @Test
    void aTopicThatCouldNotBeCreatedIsTriedAgainWhenItIsUsedAgain() {
        MetadataHandler handler = handler(Map.of());
        controlPlane.answer = CompletableFuture.completedFuture(new CreateTopicsResponseData());

        handler.handle(Requests.request(ApiKeys.METADATA, 13, named("new")), named("new"));
        handler.handle(Requests.request(ApiKeys.METADATA, 13, named("new")), named("new"));

        assertThat(controlPlane.forwarded).hasSize(2);
    }

    @Test
    void nothingIsCreatedWhenClientOrConfigurationForbidIt() {
        MetadataRequestData forbidding = named("new").setAllowAutoTopicCreation(false);

        assertThat(onlyTopic(ask(13, forbidding)).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        handler(Map.of("auto.create.topics.enable", "false"))
                .handle(Requests.request(ApiKeys.METADATA, 13, named("new")), named("new"));

        assertThat(controlPlane.forwarded).isEmpty();
    }

    @Test
    void aNameThatNoTopicCanHaveIsToldSo() {
        assertThat(onlyTopic(ask(13, named("not/a/name"))).errorCode())
                .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
        assertThat(onlyTopic(ask(13, named("not/a/name").setAllowAutoTopicCreation(false)))
                        .errorCode())
                .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION.code());
        assertThat(controlPlane.forwarded).isEmpty();
    }

    @Test
    void theTopicOfCommittedOffsetsIsCreatedAsTheBrokerNeedsIt() {
        ask(13, named("__consumer_offsets"));

        CreatableTopic created = onlyCreated();
        assertThat(created.numPartitions()).isEqualTo(50);
        assertThat(created.replicationFactor()).isEqualTo((short) 3);
        assertThat(created.configs().find("cleanup.policy").value()).isEqualTo("compact");
        assertThat(created.configs().find("segment.bytes").value()).isEqualTo("104857600");
    }

    @Test
    void withoutAnAuthorizerEverythingIsAuthorized() {
        MetadataRequestData body =
                named("orders").setIncludeTopicAuthorizedOperations(true).setIncludeClusterAuthorizedOperations(true);

        assertThat(onlyTopic(ask(8, body)).topicAuthorizedOperations()).isEqualTo(3576);
        assertThat(ask(8, body).clusterAuthorizedOperations()).isEqualTo(8096);
        assertThat(ask(11, body).clusterAuthorizedOperations()).isEqualTo(AuthorizedOperations.NOT_ASKED);
    }

    private CreatableTopic onlyCreated() {
        assertThat(controlPlane.forwarded).hasSize(1);
        return ((CreateTopicsRequestData) controlPlane.forwarded.get(0))
                .topics()
                .iterator()
                .next();
    }

    private MetadataResponseData ask(int version, MetadataRequestData body) {
        return (MetadataResponseData) handler(Map.of())
                .handle(Requests.request(ApiKeys.METADATA, version, body), body)
                .result();
    }

    private MetadataHandler handler(Map<String, String> settings) {
        return handler(settings, partition -> true);
    }

    private MetadataHandler handler(Map<String, String> settings, LeadersServing leaders) {
        ClusterServices needs = new ClusterServices(
                "cluster",
                TestCluster.config(settings),
                controlPlane,
                leaders,
                later,
                new LongWork(MemoryBudget.ofProcess(Clock.SYSTEM)));
        try (GroupCoordination groups = new GroupCoordination(
                1, Map.of(), new OneStatePartition(), (member, described) -> true, ShareGroupServices.NONE)) {
            return new MetadataHandler(
                    needs,
                    new TopicAutoCreation(
                            controlPlane,
                            needs.config(),
                            List.of(groups.stateTopic()),
                            new PartitionAdmission(new StateLimit(1, () -> 0), controlPlane::image, needs.config()),
                            new ChangeVisibility(1, controlPlane, id -> Future.succeededFuture(0L), later),
                            later,
                            new KnownCauses(() -> 0),
                            new TopicChanges()),
                    new LeaderWait(needs));
        }
    }

    private static MetadataRequestData named(String name) {
        return new MetadataRequestData().setTopics(List.of(new MetadataRequestTopic().setName(name)));
    }

    private static MetadataResponseTopic onlyTopic(MetadataResponseData answer) {
        assertThat(answer.topics()).hasSize(1);
        return answer.topics().iterator().next();
    }
}
