package io.highwater.controlplane.session;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.InSyncReplicasAnswer;
import io.highwater.controlplane.IsrChangeRequest;
import io.highwater.controlplane.quorum.ControlExecutor;
import io.highwater.controlplane.quorum.ControllerChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the leaders' proposals of new in-sync replicas to the controller: one request at a time, with the waiting
 * proposals, repeated until there is a response. Owned by the thread of {@link ControlExecutor}.
 */
public final class IsrProposals {
    /**
     * The delay after a refusal. The leader may propose the same again at once, and it may be refused again.
     */
    public static final long RESEND_MS = 50;

    /** So that a controller with a small heap accepts the request. */
    private static final int MAX_PER_REQUEST = 2_000;

    private static final Logger LOG = LoggerFactory.getLogger(IsrProposals.class);

    /** Leader recovery state: the leader has recovered from an unclean election. It never proposes anything before. */
    private static final byte RECOVERED = 0;

    private final int brokerId;
    private final LongSupplier brokerEpoch;
    private final ControllerChannel channel;
    private final ControlExecutor executor;
    private final Map<Key, Pending> waiting = new LinkedHashMap<>();

    /** Refused by the controller. Their leaders get the result after the delay. */
    private final Set<Pending> refused = new HashSet<>();

    private boolean inFlight;
    private boolean closed;

    private record Key(Uuid topicId, int partition) {}

    private record Pending(IsrChangeRequest proposal, CompletableFuture<InSyncReplicasAnswer> answer) {}

    public IsrProposals(int brokerId, LongSupplier brokerEpoch, ControllerChannel channel, ControlExecutor executor) {
        this.brokerId = brokerId;
        this.brokerEpoch = brokerEpoch;
        this.channel = channel;
        this.executor = executor;
    }

    public CompletableFuture<InSyncReplicasAnswer> propose(IsrChangeRequest proposal) {
        CompletableFuture<InSyncReplicasAnswer> answer = new CompletableFuture<>();
        executor.run(() -> {
            if (closed) {
                answer.completeExceptionally(closedException());
                return;
            }
            Key key = new Key(proposal.topicId(), proposal.partition());
            if (waiting.putIfAbsent(key, new Pending(proposal, answer)) != null) {
                answer.complete(InSyncReplicasAnswer.refused(Errors.OPERATION_NOT_ATTEMPTED));
                return;
            }
            send();
        });
        return answer;
    }

    private void send() {
        if (inFlight || waiting.isEmpty() || closed) {
            return;
        }
        inFlight = true;
        Map<Key, Pending> sent = new LinkedHashMap<>();
        waiting.entrySet().stream().limit(MAX_PER_REQUEST).forEach(one -> sent.put(one.getKey(), one.getValue()));
        channel.ask(request(sent.values()), ControllerChannel.NO_DEADLINE_MS)
                .whenComplete((response, failure) -> executor.run(() -> onAnswer(sent, response, failure)));
    }

    private AlterPartitionRequestData request(Iterable<Pending> pending) {
        Map<Uuid, AlterPartitionRequestData.TopicData> topics = new LinkedHashMap<>();
        for (Pending one : pending) {
            IsrChangeRequest proposal = one.proposal;
            topics.computeIfAbsent(proposal.topicId(), id -> new AlterPartitionRequestData.TopicData().setTopicId(id))
                    .partitions()
                    .add(new AlterPartitionRequestData.PartitionData()
                            .setPartitionIndex(proposal.partition())
                            .setLeaderEpoch(proposal.leaderEpoch())
                            .setPartitionEpoch(proposal.partitionEpoch())
                            .setLeaderRecoveryState(RECOVERED)
                            .setNewIsrWithEpochs(proposal.members().stream()
                                    .map(member -> new AlterPartitionRequestData.BrokerState()
                                            .setBrokerId(member.brokerId())
                                            .setBrokerEpoch(member.brokerEpoch()))
                                    .collect(Collectors.toList())));
        }
        return new AlterPartitionRequestData()
                .setBrokerId(brokerId)
                .setBrokerEpoch(brokerEpoch.getAsLong())
                .setTopics(new ArrayList<>(topics.values()));
    }

    private void onAnswer(Map<Key, Pending> sent, @Nullable AbstractResponse response, @Nullable Throwable failure) {
        inFlight = false;
        if (closed || failure instanceof ControlPlaneException) {
            return; // the control plane stops, and close() fails all proposals
        }
        Errors error = response == null
                ? Errors.forException(failure)
                : Errors.forCode(((AlterPartitionResponseData) response.data()).errorCode());
        if (response == null || error != Errors.NONE) {
            LOG.warn("the controller refuses {} ISR proposals: {}; sending them again", sent.size(), error);
            executor.after(RESEND_MS, this::send);
            return;
        }
        ((AlterPartitionResponseData) response.data())
                .topics()
                .forEach(topic -> topic.partitions().forEach(partition -> finish(topic.topicId(), partition)));
        boolean incomplete = sent.keySet().stream().anyMatch(waiting::containsKey);
        if (incomplete) {
            LOG.warn("the controller left some of {} ISR proposals unanswered; sending them again", sent.size());
            executor.after(RESEND_MS, this::send);
        } else {
            send();
        }
    }

    private void finish(Uuid topicId, AlterPartitionResponseData.PartitionData partition) {
        Pending pending = waiting.remove(new Key(topicId, partition.partitionIndex()));
        if (pending == null) {
            return;
        }
        Errors error = Errors.forCode(partition.errorCode());
        if (error != Errors.NONE) {
            refused.add(pending);
            executor.after(RESEND_MS, () -> {
                refused.remove(pending);
                pending.answer.complete(InSyncReplicasAnswer.refused(error));
            });
            return;
        }
        pending.answer.complete(new InSyncReplicasAnswer(
                Errors.NONE,
                partition.leaderId(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                partition.isr(),
                partition.leaderRecoveryState() != RECOVERED));
    }

    /** All waiting and later proposals fail. */
    public void close() {
        closed = true;
        List<Pending> rest = new ArrayList<>(waiting.values());
        rest.addAll(refused);
        waiting.clear();
        refused.clear();
        rest.forEach(pending -> pending.answer.completeExceptionally(closedException()));
    }

    private static ControlPlaneException closedException() {
        return new ControlPlaneException(ControlPlaneException.Reason.NOT_RUNNING, "the control plane is closed");
    }
}
