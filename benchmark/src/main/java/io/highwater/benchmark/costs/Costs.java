package io.highwater.benchmark.costs;

import static org.apache.kafka.common.protocol.ApiKeys.ADD_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.ALLOCATE_PRODUCER_IDS;
import static org.apache.kafka.common.protocol.ApiKeys.ALTER_PARTITION;
import static org.apache.kafka.common.protocol.ApiKeys.ASSIGN_REPLICAS_TO_DIRS;
import static org.apache.kafka.common.protocol.ApiKeys.BEGIN_QUORUM_EPOCH;
import static org.apache.kafka.common.protocol.ApiKeys.BROKER_HEARTBEAT;
import static org.apache.kafka.common.protocol.ApiKeys.BROKER_REGISTRATION;
import static org.apache.kafka.common.protocol.ApiKeys.CONTROLLER_REGISTRATION;
import static org.apache.kafka.common.protocol.ApiKeys.DELETE_SHARE_GROUP_STATE;
import static org.apache.kafka.common.protocol.ApiKeys.END_QUORUM_EPOCH;
import static org.apache.kafka.common.protocol.ApiKeys.ENVELOPE;
import static org.apache.kafka.common.protocol.ApiKeys.FETCH_SNAPSHOT;
import static org.apache.kafka.common.protocol.ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS;
import static org.apache.kafka.common.protocol.ApiKeys.INITIALIZE_SHARE_GROUP_STATE;
import static org.apache.kafka.common.protocol.ApiKeys.PUSH_TELEMETRY;
import static org.apache.kafka.common.protocol.ApiKeys.READ_SHARE_GROUP_STATE;
import static org.apache.kafka.common.protocol.ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY;
import static org.apache.kafka.common.protocol.ApiKeys.REMOVE_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE;
import static org.apache.kafka.common.protocol.ApiKeys.UNREGISTER_BROKER;
import static org.apache.kafka.common.protocol.ApiKeys.UNREGISTER_CONTROLLER;
import static org.apache.kafka.common.protocol.ApiKeys.UPDATE_FEATURES;
import static org.apache.kafka.common.protocol.ApiKeys.UPDATE_RAFT_VOTER;
import static org.apache.kafka.common.protocol.ApiKeys.VOTE;
import static org.apache.kafka.common.protocol.ApiKeys.WRITE_SHARE_GROUP_STATE;
import static org.apache.kafka.common.protocol.ApiKeys.WRITE_TXN_MARKERS;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;

/** All rows, and the reason for each API that has none. */
public final class Costs {
    public static final List<Cost> ALL = Stream.of(
                    PartitionCosts.ROWS, LogCosts.ROWS, GroupCosts.ROWS, TransactionCosts.ROWS, SecurityCosts.ROWS)
            .flatMap(List::stream)
            .toList();

    static final Map<String, List<ApiKeys>> WITHOUT_ROW = Map.of(
            "nodes send it to each other, in the rows of transactions and share groups",
            List.of(
                    WRITE_TXN_MARKERS,
                    INITIALIZE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE,
                    WRITE_SHARE_GROUP_STATE,
                    DELETE_SHARE_GROUP_STATE,
                    READ_SHARE_GROUP_STATE_SUMMARY),
            "nodes send it to a controller, here and in the sections start, failover and large-cluster",
            List.of(
                    VOTE,
                    BEGIN_QUORUM_EPOCH,
                    END_QUORUM_EPOCH,
                    FETCH_SNAPSHOT,
                    UPDATE_RAFT_VOTER,
                    ALTER_PARTITION,
                    ENVELOPE,
                    BROKER_REGISTRATION,
                    BROKER_HEARTBEAT,
                    CONTROLLER_REGISTRATION,
                    ALLOCATE_PRODUCER_IDS,
                    ASSIGN_REPLICAS_TO_DIRS),
            "an operator sends it once for an upgrade or a node, and it cannot be repeated",
            List.of(UPDATE_FEATURES, UNREGISTER_BROKER, UNREGISTER_CONTROLLER, ADD_RAFT_VOTER, REMOVE_RAFT_VOTER),
            "Kafka serves it only with a plugin",
            List.of(GET_TELEMETRY_SUBSCRIPTIONS, PUSH_TELEMETRY, STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE));

    private Costs() {}
}
