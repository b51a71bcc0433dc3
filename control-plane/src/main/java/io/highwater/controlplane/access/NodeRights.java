package io.highwater.controlplane.access;

import java.util.regex.Pattern;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;

/** Which requests come from nodes, and which right a node lacks if one of them is denied. */
public final class NodeRights {
    /** The client ids with which nodes send each other the requests of ordinary clients. */
    public static final Pattern CLIENT_IDS = Pattern.compile("(broker|highwater)-\\d+-.*");

    private NodeRights() {}

    /** Whether the error means that a right is missing. */
    public static boolean isDenial(Errors error) {
        return error.exception() instanceof AuthorizationException;
    }

    /** A sentence about the other node, without its subject. Only that node knows which user a login stands for. */
    public static String denialOf(ApiMessage request) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        return "refuses " + api.name + ", because this node's user lacks " + neededFor(api, request)
                + "; that node's log names the user. Add it to super.users, or grant the right";
    }

    private static String neededFor(ApiKeys api, ApiMessage request) {
        String clusterAction = "CLUSTER_ACTION on the cluster";
        return switch (api) {
            case FETCH ->
                FetchRequest.isValidBrokerId(FetchRequest.replicaId((FetchRequestData) request))
                        ? clusterAction
                        : "READ on the topic";
            case FETCH_SNAPSHOT,
                    CONTROLLER_REGISTRATION,
                    UPDATE_RAFT_VOTER,
                    ASSIGN_REPLICAS_TO_DIRS,
                    ADD_PARTITIONS_TO_TXN,
                    OFFSET_FOR_LEADER_EPOCH,
                    DESCRIBE_LOG_DIRS,
                    DESCRIBE_TRANSACTIONS -> clusterAction;
            case DESCRIBE_QUORUM -> "DESCRIBE on the cluster";
            case ADD_RAFT_VOTER, REMOVE_RAFT_VOTER -> "ALTER on the cluster";
            case LIST_OFFSETS -> "DESCRIBE on the topic";
            case PRODUCE -> "WRITE on the topic";
            case CREATE_TOPICS -> "CREATE on the topic";
            default -> api.clusterAction ? clusterAction : "the right to that request";
        };
    }
}
