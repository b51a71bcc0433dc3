package io.highwater.broker.cluster.balance;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.cluster.balance.BalanceCommand.Kind;
import io.highwater.broker.cluster.balance.plan.BalanceRequests;
import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.cluster.balance.plan.ClusterState;
import io.highwater.broker.cluster.balance.plan.PlanPreview;
import io.highwater.broker.cluster.balance.plan.StopCheck;
import io.highwater.broker.cluster.balance.state.FactorRequest;
import io.highwater.broker.cluster.balance.state.MoveJson;
import io.highwater.broker.cluster.balance.state.StoredMoves;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.QuorumState;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.scheduling.ThreadPool;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Answers each {@link BalanceCommand}. Waits for the other brokers and the controller, on threads of its own. An answer
 * is JSON, cut into the values of several settings.
 */
public final class BalanceApi implements AutoCloseable {
    /** Characters in one value. The protocol allows 32,767 bytes. */
    private static final int PART_CHARS = 8_000;

    private static final int MAX_WAITING = 16;

    private final ControlPlane controlPlane;
    private final ClusterReader reader;
    private final ControllerCalls controller;

    /** Users that may only describe the cluster cannot hold up those that may alter it. */
    private final Map<AclOperation, ThreadPool> threads = Map.of(
            AclOperation.DESCRIBE,
            ThreadPool.single("highwater-balance-questions", MAX_WAITING),
            AclOperation.ALTER,
            ThreadPool.single("highwater-balance-commands", MAX_WAITING));

    BalanceApi(ControlPlane controlPlane, ClusterReader reader, ControllerCalls controller) {
        this.controlPlane = controlPlane;
        this.reader = reader;
        this.controller = controller;
    }

    private record Answer(Errors error, String text) {}

    /** Takes the commands out of the requests about settings, whose handlers the router must have already. */
    public void addTo(RequestRouter.Builder routes) {
        routes.divert(
                ApiKeys.DESCRIBE_CONFIGS,
                DescribeConfigsRequestData.class,
                body -> question(body) != null,
                AccessRule.all(body -> needs(question(body))),
                (request, body) ->
                        later(request, Objects.requireNonNull(question(body))).map(BalanceApi::describeResponse));
        routes.divert(
                ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                IncrementalAlterConfigsRequestData.class,
                body -> order(body) != null,
                AccessRule.all(body -> needs(order(body))),
                (request, body) ->
                        later(request, Objects.requireNonNull(order(body))).map(BalanceApi::alterResponse));
    }

    @Override
    public void close() {
        threads.values().forEach(ThreadPool::shutdownNow);
    }

    private static @Nullable BalanceCommand question(DescribeConfigsRequestData body) {
        var resource = body.resources().size() == 1 ? body.resources().get(0) : null;
        return resource == null
                        || resource.configurationKeys() == null
                        || resource.configurationKeys().size() != 1
                ? null
                : command(
                        resource.resourceType(),
                        resource.resourceName(),
                        resource.configurationKeys().get(0),
                        false);
    }

    private static @Nullable BalanceCommand order(IncrementalAlterConfigsRequestData body) {
        var resource =
                body.resources().size() == 1 ? body.resources().iterator().next() : null;
        return resource == null || resource.configs().size() != 1 || body.validateOnly()
                ? null
                : command(
                        resource.resourceType(),
                        resource.resourceName(),
                        resource.configs().iterator().next().name(),
                        true);
    }

    private static @Nullable BalanceCommand command(byte type, String resource, String name, boolean changes) {
        BalanceCommand command =
                type == StoredMoves.RESOURCE.type().id() && resource.isEmpty() ? BalanceCommand.parse(name) : null;
        return command != null && command.kind().changes() == changes ? command : null;
    }

    private static List<Access> needs(@Nullable BalanceCommand command) {
        return List.of(Access.toCluster(Objects.requireNonNull(command).kind().needs()));
    }

    private Future<Answer> later(ApiRequest request, BalanceCommand command) {
        Promise<Answer> answer = Promise.promise();
        request.whenAbandoned()
                .accept(() -> answer.tryComplete(new Answer(Errors.REQUEST_TIMED_OUT, "The client has gone.")));
        try {
            Objects.requireNonNull(threads.get(command.kind().needs())).execute(() -> {
                try {
                    if (!answer.future().isComplete()) {
                        answer.tryComplete(answer(command, request));
                    }
                } catch (BalanceException e) {
                    answer.tryComplete(new Answer(
                            Errors.REQUEST_TIMED_OUT,
                            "The request may not be stored, because " + e.getMessage() + "."));
                } catch (InterruptedException e) {
                    answer.tryComplete(new Answer(Errors.BROKER_NOT_AVAILABLE, "The broker is stopping."));
                } catch (RuntimeException e) {
                    answer.tryFail(e);
                }
            });
        } catch (RejectedExecutionException e) {
            answer.tryComplete(new Answer(
                    Errors.BROKER_NOT_AVAILABLE, "More than " + MAX_WAITING + " commands wait on this broker."));
        }
        return answer.future();
    }

    private Answer answer(BalanceCommand command, ApiRequest request) throws BalanceException, InterruptedException {
        int node = command.node();
        return switch (command.kind()) {
            case STATUS -> json(report());
            case CAN_STOP -> canStop(node);
            case PLAN_DRAIN, PLAN_BALANCE -> json(preview(command));
            case PLAN_FACTOR, FACTOR -> {
                if (node < 1 || node > Short.MAX_VALUE) {
                    yield refused(node + " is no replication factor.");
                }
                yield command.kind() == Kind.FACTOR ? storeFactor(command, request) : json(previewFactor(command));
            }
            case DRAIN, BALANCE -> {
                String refusal = preview(command).refusal();
                if (refusal != null) {
                    yield refused(refusal);
                }
                yield command.kind() == Kind.DRAIN
                        ? store(StoredMoves.drain(node), MoveJson.write(withStoredOptions(command)), request)
                        : store(StoredMoves.BALANCE, StoredMoves.ASKED, request);
            }
            case CANCEL_DRAIN ->
                StoredMoves.isDrained(controlPlane.image(), node)
                        ? store(StoredMoves.drain(node), null, request)
                        : refused("Broker " + node + " is not being drained.");
            case CANCEL_BALANCE ->
                StoredMoves.of(controlPlane.image()).requests().balance()
                        ? store(StoredMoves.BALANCE, null, request)
                        : refused("No request to balance stands."
                                + (reader.settings().automatic()
                                        ? " Replicas move unasked while highwater.balance.auto.enable is true."
                                        : ""));
        };
    }

    private Drain withStoredOptions(BalanceCommand command) {
        BalanceRequests requests = StoredMoves.of(controlPlane.image()).requests();
        return Objects.requireNonNull(
                requests.withDrain(command.node(), command.drain()).drains().get(command.node()));
    }

    private Answer store(String name, @Nullable String value, ApiRequest request)
            throws BalanceException, InterruptedException {
        controller.store(Collections.singletonMap(name, value));
        Balancer.LOG.info("{} has {} {}", request.caller(), value == null ? "cancelled" : "requested", name);
        return new Answer(Errors.NONE, "");
    }

    /** Replaces the earlier requests for these topics. It refuses nothing, because other changes have come before it. */
    private Answer storeFactor(BalanceCommand command, ApiRequest request)
            throws BalanceException, InterruptedException {
        Set<Uuid> topics = Set.copyOf(command.topics());
        Map<String, @Nullable String> changes = new HashMap<>();
        StoredMoves.of(controlPlane.image()).factorRequests().stream()
                .filter(earlier -> topics.contains(earlier.topicId()))
                .forEach(earlier -> changes.put(earlier.name(), null));
        topics.forEach(topic -> changes.put(new FactorRequest(topic, command.node()).name(), StoredMoves.ASKED));
        controller.store(changes);
        Balancer.LOG.info(
                "{} has requested the replication factor {} for {} topics",
                request.caller(),
                command.node(),
                topics.size());
        return new Answer(Errors.NONE, "");
    }

    private PlanPreview previewFactor(BalanceCommand command) throws InterruptedException {
        ClusterState cluster = reader.read();
        ClusterImage image = controlPlane.image();
        Map<String, Integer> factors = new HashMap<>();
        command.topics().stream()
                .map(image::topic)
                .filter(Objects::nonNull)
                .forEach(topic -> factors.put(topic.name(), command.node()));
        return PlanPreview.ofFactors(factors, cluster, StoredMoves.of(image).requests(), reader.settings());
    }

    private PlanPreview preview(BalanceCommand command) throws InterruptedException {
        ClusterState cluster = reader.read();
        BalanceRequests requests = StoredMoves.of(controlPlane.image()).requests();
        return command.kind() == Kind.DRAIN || command.kind() == Kind.PLAN_DRAIN
                ? PlanPreview.ofDrain(command.node(), command.drain(), cluster, requests, reader.settings())
                : PlanPreview.ofBalance(cluster, requests, reader.settings());
    }

    private BalanceReport report() {
        ClusterImage image = controlPlane.image();
        StoredMoves stored = StoredMoves.of(image);
        Map<Integer, Integer> replicas = new HashMap<>();
        image.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> partition.replicas().forEach(id -> replicas.merge(id, 1, Integer::sum))));
        List<BalanceReport.Draining> drains = new ArrayList<>();
        stored.drains().forEach((id, drain) -> {
            BrokerView broker = image.broker(id);
            drains.add(new BalanceReport.Draining(
                    id, replicas.getOrDefault(id, 0), broker != null && broker.active(), drain.unregister()));
        });
        return new BalanceReport(
                drains,
                stored.balance(),
                stored.factors(),
                reader.settings().automatic(),
                controlPlane.activeController() != QuorumState.NONE,
                Stream.concat(image.brokers().stream().map(BrokerView::id), replicas.keySet().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                image.brokers().stream()
                        .map(BrokerView::id)
                        .filter(image::isCordoned)
                        .sorted()
                        .toList(),
                stored.status());
    }

    private Answer canStop(int node) throws InterruptedException {
        CompletableFuture<QuorumState> asked = controlPlane.quorumState().toCompletableFuture();
        Map<Integer, StopCheck.Said> brokers = reader.health();
        QuorumState quorum = asked.join();
        Set<Integer> voters =
                quorum.voters().stream().map(QuorumState.Voter::id).collect(Collectors.toSet());
        Set<Integer> answeringVoters = new HashSet<>(voters);
        quorum.silentVoters().forEach(answeringVoters::remove);
        ClusterImage image = controlPlane.image();
        SortedSet<Integer> nodes = new TreeSet<>(voters);
        image.brokers().forEach(broker -> nodes.add(broker.id()));
        if (!nodes.contains(node)) {
            return refused("There is no broker or voter " + node + "; the nodes are " + nodes + ".");
        }
        return json(StopCheck.of(
                node,
                reader.partitions(image),
                brokers,
                new StopCheck.Quorum(quorum.hasActiveController(), voters, answeringVoters, quorum.refusingVoters())));
    }

    private static Answer json(Object value) {
        return new Answer(Errors.NONE, MoveJson.write(value));
    }

    private static Answer refused(String sentence) {
        return new Answer(Errors.POLICY_VIOLATION, sentence);
    }

    private static @Nullable ApiMessage describeResponse(Answer answer) {
        DescribeConfigsResult result = new DescribeConfigsResult()
                .setResourceType(StoredMoves.RESOURCE.type().id())
                .setResourceName("")
                .setErrorCode(answer.error.code());
        String text = answer.text;
        if (answer.error != Errors.NONE) {
            result.setErrorMessage(text);
        }
        for (int from = 0; answer.error == Errors.NONE && from < text.length(); from += PART_CHARS) {
            result.configs()
                    .add(new DescribeConfigsResourceResult()
                            .setName("part." + result.configs().size())
                            .setValue(text.substring(from, Math.min(text.length(), from + PART_CHARS)))
                            .setReadOnly(true));
        }
        return new DescribeConfigsResponseData().setResults(List.of(result));
    }

    private static @Nullable ApiMessage alterResponse(Answer answer) {
        return new IncrementalAlterConfigsResponseData()
                .setResponses(List.of(new AlterConfigsResourceResponse()
                        .setResourceType(StoredMoves.RESOURCE.type().id())
                        .setResourceName("")
                        .setErrorCode(answer.error.code())
                        .setErrorMessage(answer.text)));
    }
}
