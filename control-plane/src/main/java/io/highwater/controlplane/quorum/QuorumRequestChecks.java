package io.highwater.controlplane.quorum;

import java.util.Collection;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.AddRaftVoterRequestData;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.DescribeQuorumRequestData;
import org.apache.kafka.common.message.EndQuorumEpochRequestData;
import org.apache.kafka.common.message.FetchSnapshotRequestData;
import org.apache.kafka.common.message.UpdateRaftVoterRequestData;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.raft.LeaderAndEpoch;

/**
 * Refuses requests with impossible values. The library would throw an exception on the quorum's thread, and the process
 * would have to end. Any thread.
 */
final class QuorumRequestChecks {
    /**
     * By how much a request may increase the epoch. Each election increases it by one, so this is more than enough. A
     * request with the highest possible epoch would make further elections impossible.
     */
    static final int MAX_EPOCH_STEP = 1_000_000;

    /** The library answers each unknown partition with a sentence, many times the size of the question. */
    private static final int MAX_DESCRIBED = 100;

    private final int nodeId;
    private final ListenerName listener;
    private final Quorum quorum;

    /** The state of the quorum, as far as the checks need it. */
    interface Quorum {
        LeaderAndEpoch leader();

        /** Whether this node is a voter whose address on the controllers' listener is known. */
        boolean isReachableVoter(int nodeId);
    }

    /** @param listener the listener on which controllers send requests to each other */
    QuorumRequestChecks(int nodeId, ListenerName listener, Quorum quorum) {
        this.nodeId = nodeId;
        this.listener = listener;
        this.quorum = quorum;
    }

    /** @throws InvalidRequestException if the request is invalid */
    void check(ApiMessage request) {
        if (request instanceof AddRaftVoterRequestData add) {
            names(add.listeners().stream()
                    .map(AddRaftVoterRequestData.Listener::name)
                    .toList());
        } else if (request instanceof UpdateRaftVoterRequestData update) {
            names(update.listeners().stream()
                    .map(UpdateRaftVoterRequestData.Listener::name)
                    .toList());
        } else if (request instanceof VoteRequestData vote) {
            vote.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .forEach(partition -> epoch(partition.replicaEpoch()));
        } else if (request instanceof BeginQuorumEpochRequestData begin) {
            List<ListenerName> endpoints = names(begin.leaderEndpoints().stream()
                    .map(BeginQuorumEpochRequestData.LeaderEndpoint::name)
                    .toList());
            begin.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .forEach(partition -> leader(partition.leaderId(), partition.leaderEpoch(), endpoints));
        } else if (request instanceof EndQuorumEpochRequestData end) {
            List<ListenerName> endpoints = names(end.leaderEndpoints().stream()
                    .map(EndQuorumEpochRequestData.LeaderEndpoint::name)
                    .toList());
            end.topics().stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .forEach(partition -> leader(partition.leaderId(), partition.leaderEpoch(), endpoints));
        } else if (request instanceof DescribeQuorumRequestData describe
                && describe.topics().stream()
                                .mapToLong(topic -> topic.partitions().size())
                                .sum()
                        > MAX_DESCRIBED) {
            throw new InvalidRequestException(
                    "the quorum has one partition, and a request may name at most " + MAX_DESCRIBED);
        } else if (request instanceof FetchSnapshotRequestData snapshot && snapshot.maxBytes() < 0) {
            throw new InvalidRequestException("a part of a snapshot cannot have " + snapshot.maxBytes() + " bytes");
        }
    }

    private static List<ListenerName> names(Collection<String> listeners) {
        if (listeners.stream().anyMatch(String::isBlank)) {
            throw new InvalidRequestException("a listener has no name");
        }
        return listeners.stream().map(ListenerName::normalised).toList();
    }

    private void epoch(int epoch) {
        int current = quorum.leader().epoch();
        if ((long) epoch - current > MAX_EPOCH_STEP) {
            throw new InvalidRequestException("epoch " + epoch + " is too far from this controller's, " + current);
        }
    }

    private void leader(int leaderId, int epoch, List<ListenerName> endpoints) {
        LeaderAndEpoch current = quorum.leader();
        if (epoch < current.epoch() || leaderId < 0) {
            return; // the library refuses it, and the response contains the current epoch
        }
        epoch(epoch);
        boolean isKnown = epoch == current.epoch() && current.isLeader(leaderId);
        if (isKnown) {
            return;
        }
        if (leaderId == nodeId) {
            throw new InvalidRequestException("this controller does not lead in epoch " + epoch);
        }
        if (epoch == current.epoch() && current.leaderId().isPresent()) {
            throw new InvalidRequestException(
                    "controller " + current.leaderId().getAsInt() + " leads in epoch " + epoch + ", not " + leaderId);
        }
        if (endpoints.isEmpty() ? !quorum.isReachableVoter(leaderId) : !endpoints.contains(listener)) {
            throw new InvalidRequestException("no address of controller " + leaderId + " on the listener " + listener);
        }
    }
}
